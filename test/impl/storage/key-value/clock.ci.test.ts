// Keys expire by the time that nodes write into the log, so one wrong clock must not expire them
// early or keep them forever.
//
// `createCluster` runs real nodes in this process. `testedLogs` names replication protocols such as
// Raft, and `logOf` returns what a node printed. `run(id, machine)` starts or restarts a node.

import { expect, onTestFinished, test, vi } from "vitest";
import { PeerClocks } from "../../../../impl/kit/supervisor/peer-clocks.ts";
import { systemEnvironment } from "../../../../impl/kit/system-environment.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { createCluster, eventually, testedLogs } from "../../kit/machine/clusters.ts";

const DAY_MS = 86_400_000;

const shiftClock = (ms: number) => {
  const now = Date.now;
  const spy = vi.spyOn(Date, "now").mockImplementation(() => now() + ms);
  onTestFinished(() => spy.mockRestore());
  return () => spy.mockRestore();
};

test.for(testedLogs)(
  "%s expires keys again after a clock that was ahead is corrected",
  async (log) => {
    const { run, logOf } = await createCluster(log, ["a"]);
    let node = await run("a", keyValue);
    const restore = shiftClock(DAY_MS);
    await node.put({ key: "any", value: "1" });
    restore();
    const { expires } = await node.put({ key: "lock", value: "me", ttl: 20 });
    expect(expires).toBeLessThan(Date.now() + 1_000);
    expect(logOf("a")).toMatch(/WARNING: the store's time is 86\d\d\d s ahead of the clock/);
    node = await run("a", keyValue);
    await eventually(async () => expect((await node.get({ key: "lock" })).value).toBeNull());
    // Only a node may set the store's time back, and not a client.
    expect(await awaitRefusal(node.put({ key: "k", value: "", rewind: true }))).toMatch(
      /only a node/,
    );
  },
);

test("a node whose clock jumps does not put that time into the log", async () => {
  const { nodes, runAll } = await createCluster("raft");
  await runAll(keyValue);
  await nodes.a.put({ key: "session", value: "s", ttl: 3_600_000 });
  // The request gets its timestamp during the call, so only this node sees the wrong clock.
  await eventually(async () => {
    const restore = shiftClock(DAY_MS);
    const read = nodes.b.get({ key: "session" });
    restore();
    expect((await read).value).toBe("s");
  });
  const restore = shiftClock(DAY_MS);
  const write = nodes.b.put({ key: "lock", value: "me", ttl: 500 });
  restore();
  expect((await write).expires).toBeLessThan(Date.now() + 10_000);
  expect((await nodes.c.get({ key: "session" })).value).toBe("s");
});

test.for([
  // The peers' clock offsets, the offset to adopt, whether the own clock is confirmed, the warning.
  [{ b: 0, c: DAY_MS }, 0, true, undefined],
  [{ b: -DAY_MS, c: -DAY_MS }, -DAY_MS, false, /86400 s ahead of those of the majority/],
  [{ b: DAY_MS }, 0, false, /86400 s behind another node's, and no majority/],
] as const)(
  "PeerClocks follows the majority, and warns if needed, for the skews %j",
  ([skews, used, isConfirmed, warning]) => {
    const warnings: string[] = [];
    const clocks = new PeerClocks((text) => warnings.push(text), systemEnvironment.clock);
    for (const [peer, skew] of Object.entries(skews))
      clocks.record(peer, Date.now() + skew, performance.now());
    for (const _ of [1, 2]) clocks.update(Object.keys(skews));
    expect(Math.abs(clocks.now() - Date.now() - used)).toBeLessThan(1_000);
    expect(clocks.isConfirmed).toBe(isConfirmed);
    expect(warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
  },
);
