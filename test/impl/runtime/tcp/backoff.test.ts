import { expect, test } from "vitest";
import { attemptTimeoutMs, backoffDelayMs } from "../../../../impl/runtime/tcp/dialer.ts";

const MIN_AND_MAX_MS = [50, 2000] as const;

test("the backoff doubles up to its limit, with jitter of up to a half either way", () => {
  const attempts = [1, 2, 3, 6, 7, 1000];
  const delaysFor = (random: number) =>
    attempts.map((attempt) => backoffDelayMs(attempt, MIN_AND_MAX_MS, () => random));

  // A random number of 0.5 adds no jitter, 0 halves the delay, and 1 adds half.
  expect(delaysFor(0.5)).toEqual([50, 100, 200, 1600, 2000, 2000]);
  expect(delaysFor(0)).toEqual([25, 50, 100, 800, 1000, 1000]);
  expect(delaysFor(1)).toEqual([75, 150, 300, 2400, 3000, 3000]);
});

test("the connection timeout doubles after each failure, up to half of the hello timeout", () => {
  // The hello, a connection's handshake, may take 5 heartbeats of 1,000 ms.
  const limits = { beatMs: 1000, helloBeats: 5 };
  const failureCounts = [0, 1, 2, 3, 4, 100];
  const timeoutsMs = failureCounts.map((failures) => attemptTimeoutMs(failures, limits));
  expect(timeoutsMs).toEqual([250, 500, 1000, 2000, 2500, 2500]);
});
