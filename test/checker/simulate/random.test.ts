import { expect, test } from "vitest";
import { createRandom } from "../../../checker/simulate/random.ts";

const stream = (seed: number, run: number, length = 8) => {
  const random = createRandom(seed, run);
  return Array.from({ length }, () => random.below(1_000_000));
};

test("createRandom gives a distinct, repeatable stream for each seed and run", () => {
  const streams = [
    [0, 1],
    [0, 2],
    [1, 1],
    [1, 2],
    [2 ** 32, 1],
    [2 ** 32 + 1, 1],
    [2 ** 53 - 1, 1],
    [1, 2 ** 33],
  ].map(([seed, run]) => stream(seed, run).join());
  expect(new Set(streams).size).toBe(streams.length);
  expect(stream(1, 2).join()).toBe(streams[3]);
});

test("random.below(n) is uniform, both within a run and across the first draws of many runs", () => {
  const [sides, draws] = [6, 60_000];
  const oneRun = createRandom(3, 1);
  for (const draw of [(i: number) => createRandom(7, i).below(sides), () => oneRun.below(sides)]) {
    const counts = Array<number>(sides).fill(0);
    for (let i = 0; i < draws; i++) counts[draw(i)]++;
    // Chi-squared with five degrees of freedom exceeds 20.5 once in a thousand times.
    const expected = draws / sides;
    expect(counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0)).toBeLessThan(
      20.5,
    );
  }
});

test("fractions are at least 0 and below 1", () => {
  const random = createRandom(5, 5);
  const fractions = Array.from({ length: 10_000 }, () => random.fraction());
  expect(Math.min(...fractions)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...fractions)).toBeLessThan(1);
  expect(fractions.reduce((sum, fraction) => sum + fraction, 0) / fractions.length).toBeCloseTo(
    0.5,
    1,
  );
});
