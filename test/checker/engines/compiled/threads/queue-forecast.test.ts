import { expect, test } from "vitest";
import { QueueForecast } from "../../../../../checker/engines/compiled/threads/forecast.ts";

type Moment = readonly [expanded: number, waiting: number, toCome: number];

test.each<readonly [string, readonly Moment[]]>([
  ["nothing yet", [[0, 0, 0]]],
  [
    "a queue that grows: as many again as were expanded",
    [
      [100, 300, 400],
      [200, 500, 700],
      [300, 700, 1_000],
    ],
  ],
  [
    "one that grows no more: those that wait",
    [
      [1_000, 3_000, 4_000],
      [2_000, 3_050, 3_050],
      [3_000, 3_100, 3_100],
      [4_000, 2_500, 2_500],
    ],
  ],
  [
    "a moment's pause is not taken for the end",
    [
      [1_000, 1_000, 2_000],
      [2_000, 2_000, 4_000],
      [2_100, 2_000, 4_100],
      [2_200, 2_100, 4_300],
    ],
  ],
])("%s", (_, moments) => {
  const outlook = new QueueForecast();
  const told = moments.map(([expanded, waiting]) => {
    outlook.record(expanded, waiting);
    return [expanded, waiting, outlook.remaining];
  });
  expect(told).toEqual(moments);
});
