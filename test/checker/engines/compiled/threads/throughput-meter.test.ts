// A search runs in time slices. `ThroughputMeter` measures its steady time (elapsed time without
// warm-up), and its rate in states per millisecond: the best of the last four samples of 250 ms.

import { expect, test } from "vitest";
import { ThroughputMeter } from "../../../../../checker/engines/compiled/threads/forecast.ts";

type Slice = readonly [sliceMs: number, totalWarmUpMs: number, totalStates: number];

/** Records each slice, and returns the meter's readings after each. */
const measure = (slices: readonly Slice[]) => {
  const meter = new ThroughputMeter();
  return slices.map((slice) => {
    meter.record(...slice);
    return [meter.elapsedMs, meter.steadyMs, meter.rate];
  });
};

test.each<
  readonly [
    string,
    readonly Slice[],
    readonly (readonly [elapsedMs: number, steadyMs: number, rate: number])[],
  ]
>([
  ["starts at zero", [[0, 0, 0]], [[0, 0, 0]]],
  ["measures a single short slice", [[100, 0, 50]], [[100, 100, 0.5]]],
  [
    "excludes warm-up time",
    [
      [300, 200, 100],
      [900, 1_000, 200],
    ],
    [
      [300, 100, 1],
      [1_200, 200, 1],
    ],
  ],
  [
    "lowers its rate only after a slowdown has lasted a second",
    [
      [250, 0, 250],
      [250, 0, 270],
      [250, 0, 290],
      [250, 0, 310],
      [250, 0, 360],
    ],
    [
      [250, 250, 1],
      [500, 500, 1],
      [750, 750, 1],
      [1_000, 1_000, 1],
      [1_250, 1_250, 0.2],
    ],
  ],
])("ThroughputMeter %s", (_, slices, expected) => expect(measure(slices)).toEqual(expected));
