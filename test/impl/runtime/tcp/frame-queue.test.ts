// The queue holds encoded messages (frames) for a peer. `push` returns how many it dropped.
import assert from "node:assert/strict";
import fc from "fast-check";
import { test } from "vitest";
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
          assert.equal(queue.shift(), model.shift());
        } else {
          const frame = Buffer.alloc(step, number);
          const before = model.length + 1;
          model.push(frame);
          while (model.length > MAX_FRAMES || Buffer.concat(model).length > MAX_BYTES)
            model = model.slice(1);
          assert.equal(queue.push(frame), before - model.length);
        }
        assert.equal(queue.length, model.length);
      }
    }),
    { numRuns: 1000 },
  );
});

test("a frame larger than the queue's byte limit is dropped, along with all older frames", () => {
  const queue = createFrameQueue(MAX_FRAMES, MAX_BYTES);
  assert.equal(queue.push(Buffer.alloc(3)), 0);
  assert.equal(queue.push(Buffer.alloc(MAX_BYTES + 1)), 2);
  assert.equal(queue.length, 0);
});
