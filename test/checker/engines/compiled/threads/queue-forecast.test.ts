// `QueueForecast` estimates how many states a search has left, to decide whether more threads will
// pay off. Each sample gives it the states expanded so far and those waiting in the queue, followed
// by the expected estimate.

import { expect, test } from "vitest";
import { QueueForecast } from "../../../../../checker/engines/compiled/threads/forecast.ts";

type Sample = readonly [expanded: number, waiting: number, remaining: number];

test.each<readonly [string, readonly Sample[]]>([
  ["predicts no remaining states at the start", [[0, 0, 0]]],
  [
    "predicts the waiting plus the expanded states while the queue grows",
    [
      [100, 300, 400],
      [200, 500, 700],
      [300, 700, 1_000],
    ],
  ],
  [
    "predicts only the waiting states once the queue stops growing",
    [
      [1_000, 3_000, 4_000],
      [2_000, 3_050, 3_050],
      [3_000, 3_100, 3_100],
      [4_000, 2_500, 2_500],
    ],
  ],
  [
    "ignores a brief pause in growth",
    [
      [1_000, 1_000, 2_000],
      [2_000, 2_000, 4_000],
      [2_100, 2_000, 4_100],
      [2_200, 2_100, 4_300],
    ],
  ],
])("QueueForecast %s", (_, samples) => {
  const forecast = new QueueForecast();
  const actual = samples.map(([expanded, waiting]) => {
    forecast.record(expanded, waiting);
    return [expanded, waiting, forecast.remaining];
  });
  expect(actual).toEqual(samples);
});
