// A program for small-heap.large.test.ts. It fills a store until that refuses, and then overwrites
// its keys until a checkpoint is nearly complete, which leaves the longest log. There it is killed.
import assert from "node:assert/strict";
import { keyValue, raft, start } from "../../../impl/entries/raft.ts";

const [phase, data, kind] = process.argv.slice(2);

const { length, letter, concurrency } = {
  large: { length: 16_000, letter: "x", concurrency: 16 },
  small: { length: 20, letter: "x", concurrency: 500 },
  zeros: { length: 4_000, letter: "\0", concurrency: 16 },
  /** One wide character makes a whole batch take two bytes for each character. */
  mixed: { length: 2_000, letter: "x", concurrency: 16 },
  burst: { length: 400_000, letter: "x", concurrency: 100 },
}[kind] as { length: number; letter: string; concurrency: number };

const node = await start(raft(keyValue), { data, timeoutMs: 300_000 });

/** Returns for each put whether the store had room for it. */
const putBatch = (first: number) =>
  Promise.all(
    Array.from({ length: concurrency }, (_, i) => {
      const value = `${kind === "mixed" && i === 0 ? "€" : ""}`.padEnd(length, letter);
      return node.put({ key: `k${first + i}`, value }).then(
        () => true,
        (error) => {
          assert.match(error.refusal ?? error.stack, /^the store is full/);
          return false;
        },
      );
    }),
  );

let count = 0;
if (phase === "fill") {
  while ((await putBatch(count)).every(Boolean)) count += concurrency;
  const surplus = Array.from({ length: 2 * concurrency }, (_, i) => `k${count - concurrency + i}`);
  if (count > 0) await node.run({ calls: [["DEL", ...surplus]] });
  count -= concurrency;
} else assert.equal((await node.get({ key: "k1" })).type, "value");

if (count <= 0) await node.close();
else
  for (let at = 0, checkpoints = new Set(); ; at = (at + concurrency) % count) {
    await putBatch(at);
    const { streaming, bytes } = node.node.state;
    if (streaming === undefined) continue;
    // The first checkpoint may have begun before the store was full.
    if (checkpoints.add(streaming).size > 1 && streaming.size > 0.85 * (bytes?.checkpoint ?? 0))
      process.kill(process.pid, "SIGKILL");
  }
