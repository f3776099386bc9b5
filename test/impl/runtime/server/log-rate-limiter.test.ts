import { expect, test } from "vitest";
import { createLogRateLimiter } from "../../../../impl/runtime/server/run-node.ts";

test("the rate limiter caps lines per kind and second, and then reports how many it suppressed", () => {
  let now = 0;
  const limit = createLogRateLimiter(2, () => now);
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
