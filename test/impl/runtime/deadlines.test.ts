// createDeadlines watches a collection of pending requests. `after(ms)` returns a deadline, and a
// request's `late` callback runs if it is still in the collection by then.
import { expect, onTestFinished, test, vi } from "vitest";
import { createDeadlines, type HasDeadline } from "../../../impl/runtime/deadlines.ts";

test("each pending request times out at its own deadline, and a settled one does not", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [pending, late, start] = [
    new Map<string, HasDeadline>(),
    [] as string[],
    performance.now(),
  ];
  const clock = createDeadlines(() => pending.values());
  for (const [name, milliseconds] of Object.entries({
    slow: 300,
    settled: 50,
    quick: 100,
    last: 900,
  })) {
    const fail = () => {
      pending.delete(name);
      late.push(`${name} ${performance.now() - start}`);
    };
    pending.set(name, { deadline: clock.after(milliseconds), late: fail });
  }
  pending.delete("settled");
  vi.advanceTimersByTime(500);
  expect(late).toEqual(["quick 100", "slow 300"]);
  clock.cancel();
  expect(vi.getTimerCount()).toBe(0);
});
