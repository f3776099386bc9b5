// The symbolic engine distinguishes waiting for a clock from a deadlock as the reference engine does.
//
// A `clock` action models passing time, which a protocol may wait for. Each random spec is a set of
// lookup tables, indexed by the time `at`. `compareEngines` asserts that the symbolic engine and an
// explicit one agree, and returns the result.

import fc from "fast-check";
import { expect, test } from "vitest";
import { boolean, instance, range, spec } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { compareEngines } from "./compare.ts";

/** A table has an entry for each value of the state. A tick to 8 leaves the type. */
const table = <T>(entry: fc.Arbitrary<T>) => fc.array(entry, { minLength: 8, maxLength: 8 });
const rarely = fc.nat(7).map((n) => n === 0);
/** For each time, the time after a tick, or null (about once in `freq`) if the tick is disabled. */
const moves = (max: number, freq: number) => table(fc.option(fc.nat(max), { freq }));
const plans = fc.record({
  ticks: fc.tuple(moves(8, 9), moves(7, 2)),
  works: table(rarely),
  isTerminal: table(rarely),
  isBeyond: table(rarely),
  jump: fc.nat(7),
});

test("the engines agree on deadlocks of random clocks whose ticks can go out of range", async () => {
  const verdicts = new Set<string>();
  const property = fc.asyncProperty(plans, async ({ ticks, works, isTerminal, isBeyond, jump }) => {
    const timer = spec({
      name: "timer",
      state: { at: range(0, 7), flag: boolean },
      init: { at: 0, flag: false },
      actions: {
        tick: {
          clock: true,
          params: { i: range(0, 1) },
          guard: (s, { i }) => ticks[i][s.at] !== null,
          effect: (s, { i }) => void (s.at = ticks[i][s.at]!),
        },
        jump: { environment: true, effect: (s) => void (s.at = jump) },
        work: { guard: (s) => works[s.at] && !s.flag, effect: (s) => void (s.flag = true) },
      },
      terminal: (s) => isTerminal[s.at],
    });
    const within = ({ at }: { at: number }) => at === 0 || (at < 8 && !isBeyond[at]);
    const one = instance(() => timer, {}, { within });
    verdicts.add((await compareEngines(one, { engine: "reference" })).verdict);
  });
  await fc.assert(property, { numRuns: isLarge ? 100 : 10, seed: 1, endOnFailure: true });
  expect([...verdicts].sort()).toEqual(["deadlocked", "verified"]);
});
