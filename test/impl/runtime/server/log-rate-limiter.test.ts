// `limit(kind)` returns undefined if a log line must be suppressed. Otherwise it returns how many
// lines of that kind were suppressed since the last one.
import { expect, test } from "vitest";
import { createLogRateLimiter } from "../../../../impl/runtime/server/run-node.ts";

const LINES_PER_SECOND = 2;

test("the rate limiter caps lines per kind and second, and then reports how many it suppressed", () => {
  let now = 0;
  const limit = createLogRateLimiter(LINES_PER_SECOND, () => now);
  expect([
    limit("closed"),
    limit("closed"),
    limit("closed"),
    limit("closed"),
    limit("rejected"),
  ]).toEqual([0, 0, undefined, undefined, 0]);
  now = 999;
  expect(limit("closed")).toBeUndefined();
  now = 1000;
  expect([limit("closed"), limit("closed"), limit("closed")]).toEqual([3, 0, undefined]);
});
