// A tape records the random draws of a simulation, so that the run can be replayed and shrunk.
// `choose(n)` draws an integer below n, `pick(weights)` an index, and `chance(p)` a boolean.

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Chooser, createRandom, Tape } from "../../../../impl/runtime/simulator/tape.ts";

const drawEachKind = (draw: Chooser) => [
  draw.choose(10),
  draw.pick([1, 2, 3]),
  draw.chance(0.5),
  draw.between(5, 9),
  draw.choose(1),
  draw.between(3, 3),
];
const drawMany = (tape: Tape) => Array.from({ length: 50 }, () => drawEachKind(tape));

test("a seed determines all draws, and the recorded tape replays them", () => {
  const tape = new Tape({ seed: 42 });
  const drawn = drawMany(tape);
  expect(drawMany(new Tape({ seed: 42 }))).toEqual(drawn);
  expect(drawMany(new Tape({ seed: 43 }))).not.toEqual(drawn);
  const replayed = new Tape({ tape: tape.entries });
  expect(drawMany(replayed)).toEqual(drawn);
  expect(replayed.entries).toEqual(tape.entries);
});

test("a draw records one entry, unless it has only one option", () => {
  const tape = new Tape({ seed: 1 });
  drawEachKind(tape);

  // The last two of the six draws have only one option.
  expect(tape.entries).toHaveLength(4);
});

test("an exhausted tape draws the first option", () => {
  expect(drawEachKind(new Tape({ tape: [] }))).toEqual([0, 0, false, 5, 0, 3]);
});

test("any list of natural numbers replays with draws in range", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat()), (entries) => {
      const tape = new Tape({ tape: entries });
      for (const [chosen, picked, , between] of drawMany(tape)) {
        const isInRange = {
          choose: Number(chosen) < 10,
          pick: Number(picked) < 3,
          between: Number(between) >= 5 && Number(between) <= 9,
        };
        expect(isInRange).toEqual({ choose: true, pick: true, between: true });
      }

      // What the replay recorded gives the same draws again.
      expect(drawMany(new Tape({ tape: tape.entries }))).toEqual(
        drawMany(new Tape({ tape: entries })),
      );
    }),
  );
});

test("a replay follows the tape even for an option of probability 0", () => {
  expect(new Tape({ tape: [1] }).chance(0)).toBe(true);
  expect(new Tape({ tape: [1] }).pick([1, 0])).toBe(1);
});

describe("draws have their stated probabilities", () => {
  const frequencyOf = (predicate: (draw: Chooser) => boolean) => {
    const tape = new Tape({ seed: 7 });
    const outcomes = Array.from({ length: 20_000 }, () => predicate(tape));
    return outcomes.filter(Boolean).length / outcomes.length;
  };

  test.each<[string, number, (draw: Chooser) => boolean]>([
    ["chance(0.2)", 0.2, (draw) => draw.chance(0.2)],
    ["chance(0)", 0, (draw) => draw.chance(0)],
    ["chance(1)", 1, (draw) => draw.chance(1)],
    ["pick([3, 1]) is 1", 0.25, (draw) => draw.pick([3, 1]) === 1],
    ["pick([1, 0, 1]) is 1", 0, (draw) => draw.pick([1, 0, 1]) === 1],
    ["choose(5) is 4", 0.2, (draw) => draw.choose(5) === 4],
    ["between(1, 4) is 4", 0.25, (draw) => draw.between(1, 4) === 4],
  ])("%s", (_, probability, predicate) => {
    // A precision of 1.7 digits allows an error of about 0.01.
    expect(frequencyOf(predicate)).toBeCloseTo(probability, 1.7);
  });

  test("choose(0) throws", () => {
    expect(() => new Tape({ seed: 1 }).choose(0)).toThrow(
      "Cannot choose among 0 possibilities; at least one is needed.",
    );
  });
});

test("createRandom gives 32 evenly distributed bits, and different numbers for nearby seeds", () => {
  const numbers = (seed: number) => Array.from({ length: 1_000 }, createRandom(seed));
  const seeds = [0, 1, 2, 2 ** 32, 2 ** 40 + 1];
  for (const seed of seeds) {
    const drawn = numbers(seed);
    expect(drawn.every((n) => Number.isInteger(n) && n >= 0 && n < 2 ** 32)).toBe(true);
    for (let bit = 0; bit < 32; bit++) {
      const withBitSet = drawn.filter((n) => (n >>> bit) & 1);
      // A precision of 0.9 digits allows an error of about 0.06.
      expect(withBitSet.length / drawn.length).toBeCloseTo(0.5, 0.9);
    }
  }
  const firstNumbers = seeds.map((seed) => numbers(seed)[0]);
  expect(new Set(firstNumbers).size).toBe(seeds.length);
});
