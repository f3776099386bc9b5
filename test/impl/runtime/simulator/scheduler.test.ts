import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Scheduler } from "../../../../impl/runtime/simulator/scheduler.ts";

test("tasks run in order of time, with ties in insertion order", async () => {
  const times = fc.array(fc.nat(20), { maxLength: 60 });
  await fc.assert(
    fc.property(times, (all) => {
      const scheduler = new Scheduler();
      const fired: (readonly [number, number])[] = [];
      for (const [i, at] of all.entries())
        scheduler.after(at, () => fired.push([scheduler.now, i]));
      while (scheduler.advance(Number.POSITIVE_INFINITY)) {}
      const sorted = all.map((at, i) => [at, i] as const).sort(([a, i], [b, j]) => a - b || i - j);
      expect(fired).toEqual(sorted);
    }),
  );
});

test("advance runs tasks that other tasks schedule, and stops at the time limit", () => {
  const scheduler = new Scheduler();
  const fired: number[] = [];
  const tick = () => {
    fired.push(scheduler.now);
    scheduler.after(10, tick);
  };
  scheduler.after(5, tick);
  while (scheduler.advance(30)) {}
  expect(fired).toEqual([5, 15, 25]);
  expect(scheduler.now).toBe(25);
  expect(scheduler.advance(40)).toBe(true);
});
