// A shard is the state machine that holds the rows and locks of some key ranges. With `keep: 2`,
// Raft retains so little of its log that a late node needs a snapshot, which it logs as
// SnapshotPart records.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../../impl/services/database/database.ts";
import { connectDatabase } from "../../../../impl/services/database/embedded.ts";
import type { Shard } from "../../../../impl/services/database/shard-tables.ts";
import { planCluster, startNode } from "../../runtime/backup/clusters.ts";

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 120_000, interval: 20 });

test("a shard of 2.4 MB is streamed to a node that lags, and survives its restart", async () => {
  const { optionsOf, at } = await planCluster("a", "b", "c");
  const run = (id: string, options = {}) =>
    startNode(database, {
      ...optionsOf(id),
      ...options,
      config: { shards: 1, keep: 2, isolation: "snapshot" },
    });
  const getShard = ({ node }: Awaited<ReturnType<typeof run>>) =>
    node.state.state.shard[0].machine as Shard;
  const [a, b] = await Promise.all(["a", "b"].map((id) => run(id, { initialise: true })));
  const db = connectDatabase({ at: at[0], timeoutMs: 60_000 });
  onTestFinished(db.close);
  // Half of the values are history, which must arrive too.
  for (let i = 0; i < 40; i += 5)
    await db.transaction(async (tx) => {
      for (let j = i; j < i + 5; j++) await tx.put(`k${j % 20}`, String(j).padEnd(60_000, "v"));
    });

  // Writes to another key make both nodes drop the entries above.
  const getRaft = ({ node }: typeof a) => node.state.state.shard[0];
  const lastWrite = Math.max(getRaft(a).commitIndex, getRaft(b).commitIndex);
  await eventually(async () => {
    await db.transaction((tx) => tx.put("other", ""));
    for (const one of [a, b]) expect(getRaft(one).log.base.index).toBeGreaterThan(lastWrite);
  });

  const expectCaughtUp = (late: typeof a) =>
    eventually(() => {
      const rows = getShard(late).rows.filter(({ key }) => key !== "other");
      expect(rows.flatMap(({ versions }) => versions)).toHaveLength(40);
      expect(getShard(late)).toEqual(getShard(a));
    });
  const late = await run("c");
  await expectCaughtUp(late);
  await late.close();
  // The log is too short for a checkpoint, so these parts came from the leader.
  const { data } = optionsOf("c");
  const segments = readdirSync(data).filter((name) => name.endsWith(".wal"));
  expect(segments.some((name) => readFileSync(join(data, name)).includes("SnapshotPart"))).toBe(
    true,
  );
  await expectCaughtUp(await run("c"));
});
