// The queue holds encoded messages (frames) for a peer. `push` returns how many it dropped.
import fc from "fast-check";
import { expect, test } from "vitest";
import { createFrameQueue } from "../../../../impl/runtime/tcp/peer-link.ts";

const MAX_FRAMES = 5;
const MAX_BYTES = 20;

test("the frame queue keeps the newest frames that fit, and counts those it drops", () => {
  // A number stands for pushing a frame of that size.
  const step = fc.oneof(fc.constant("shift" as const), fc.nat(12));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const queue = createFrameQueue(MAX_FRAMES, MAX_BYTES);
      let model: Buffer[] = [];
      for (const [number, step] of steps.entries()) {
        if (step === "shift") {
          expect(queue.shift()).toBe(model.shift());
        } else {
          const frame = Buffer.alloc(step, number);
          const before = model.length + 1;
          model.push(frame);
          while (model.length > MAX_FRAMES || Buffer.concat(model).length > MAX_BYTES)
            model = model.slice(1);
          expect(queue.push(frame)).toBe(before - model.length);
        }
        expect(queue.length).toBe(model.length);
      }
    }),
    { numRuns: 1000 },
  );
});

test("a frame larger than the queue's byte limit is dropped, along with all older frames", () => {
  const queue = createFrameQueue(MAX_FRAMES, MAX_BYTES);
  expect(queue.push(Buffer.alloc(3))).toBe(0);
  expect(queue.push(Buffer.alloc(MAX_BYTES + 1))).toBe(2);
  expect(queue.length).toBe(0);
});
