import { expect, test } from "vitest";
import { attemptTimeoutMs, backoffDelayMs } from "../../../../impl/runtime/tcp/dialer.ts";

test("the backoff doubles up to its limit, with jitter of up to a half either way", () => {
  const delaysFor = (random: number) =>
    [1, 2, 3, 6, 7, 1000].map((attempt) => backoffDelayMs(attempt, [50, 2000], () => random));
  expect(delaysFor(0.5)).toEqual([50, 100, 200, 1600, 2000, 2000]);
  expect(delaysFor(0)).toEqual([25, 50, 100, 800, 1000, 1000]);
  expect(delaysFor(1)).toEqual([75, 150, 300, 2400, 3000, 3000]);
});

test("the connection timeout doubles after each failure, up to half of the hello timeout", () => {
  const limits = { beatMs: 1000, helloBeats: 5 };
  expect([0, 1, 2, 3, 4, 100].map((failures) => attemptTimeoutMs(failures, limits))).toEqual([
    250, 500, 1000, 2000, 2500, 2500,
  ]);
});
