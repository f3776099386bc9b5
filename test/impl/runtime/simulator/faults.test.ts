// Each simulated run draws its own rate for each kind of fault, up to a maximum such as
// `usualFaults`. A `Tape` is a seeded source of random choices. It records them in `entries`.
import { expect, test } from "vitest";
import {
  drawRates,
  noFaults,
  resolveFaults,
  usualFaults,
} from "../../../../impl/runtime/simulator/faults.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";

test("drawRates varies each fault's rate between none and its maximum", () => {
  const runs = Array.from({ length: 200 }, (_, seed) => drawRates(new Tape({ seed }), usualFaults));
  for (const kind of Object.keys(usualFaults) as (keyof typeof usualFaults)[]) {
    const rates = runs.map((rates) => rates[kind]);
    expect(Math.max(...rates)).toBe(usualFaults[kind]);
    expect(Math.min(...rates)).toBe(noFaults[kind]);
    expect(new Set(rates).size).toBeGreaterThan(3);
  }
  expect(new Set(runs.map((rates) => JSON.stringify(rates))).size).toBeGreaterThan(190);
});

test("drawRates draws nothing for disabled faults", () => {
  const tape = new Tape({ seed: 1 });
  expect(drawRates(tape, noFaults)).toEqual(noFaults);
  expect(tape.entries).toEqual([]);
});

test.each([
  [{ loss: 1.5 }, 'The fault "loss" is 1.5; it must be from 0 to 1.'],
  [{ skew: 0 }, 'The fault "skew" is 0; it must be from 1 to'],
  [{ crashes: Number.NaN }, 'The fault "crashes" is NaN; it must be from 0 to 1000.'],
  [{ loss: 0.5, duplication: 0.5 }, "their sum must be at most 1"],
  [{ rain: 1 }, 'Unknown fault "rain"; the faults are loss, duplication, delay'],
])("resolveFaults rejects %o", (faults: object, message) => {
  expect(() => resolveFaults(faults)).toThrow(message);
});
