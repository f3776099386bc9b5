// A tape lists the random choices of a simulated run. `shrink(tape, fails)` searches for a shorter
// tape with smaller entries for which `fails` still holds.
import { expect, test } from "vitest";
import { shrink } from "../../../../impl/runtime/simulator/shrink.ts";

// 200 scrambled entries from 0 to 99.
const long = Array.from({ length: 200 }, (_, i) => (i * 7919) % 100);

test.each<[what: string, fails: (tape: readonly number[]) => boolean, shrunk: number[]]>([
  ["nothing", () => true, []],
  ["one large entry", (tape) => tape.some((entry) => entry >= 40), [40]],
  ["two large entries", (tape) => tape.filter((entry) => entry >= 10).length >= 2, [10, 10]],
  ["an entry at a fixed index", (tape) => (tape[3] ?? 0) > 0, [0, 0, 0, 1]],
  ["a length", (tape) => tape.length >= 5 && tape[4] !== 0, [0, 0, 0, 0, 1]],
  ["a sum", (tape) => tape.reduce((a, b) => a + b, 0) >= 150, [19, 57, 74]],
])("shrink minimizes a tape whose failure needs %s", (_, fails, shrunk) => {
  expect(shrink(long, fails)).toEqual(shrunk);
});

test("shrink can remove any number of consecutive zeros", () => {
  const zeros = (count: number) => Array.from({ length: count }, () => 0);
  // The failure remains only if exactly 11 or 22 zeros are removed at once.
  const fails = (tape: readonly number[]) => tape.length % 11 === 5 && tape.at(-1) === 1;
  expect(shrink([...zeros(26), 1], fails)).toEqual([...zeros(4), 1]);
});

test("shrink stops after `attempts` tries, and returns a tape that still fails", () => {
  let tried = 0;
  const fails = (tape: readonly number[]) => {
    tried++;
    return tape.filter((entry) => entry >= 10).length >= 50;
  };
  const shrunk = shrink(long, fails, { attempts: 20 });
  expect(tried).toBe(20);
  expect(fails(shrunk)).toBe(true);
});

test("shrink returns the tape unchanged if no simpler one fails", () => {
  const tape = [3, 1, 2];
  expect(shrink(tape, (other) => other.join() === "3,1,2")).toEqual(tape);
});
