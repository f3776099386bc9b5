// A shard is the state machine that holds the rows and locks of some key ranges. A large shard's
// snapshot is logged as SnapshotPart records. With `keep: 2`, Raft retains so little of its log
// that a late node needs one. Nodes also compare digests (hashes) of their states, and print an
// ALARM if they differ.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startDatabase } from "../../../../impl/services/database/embedded.ts";
import { eventually } from "../../kit/machine/clusters.ts";
import { planCluster } from "../../runtime/backup/clusters.ts";

const toValue = (i: number) => String(i).padEnd(50_000, "v");

test.each(["serializable", "snapshot"] as const)(
  "with %s isolation, shards are streamed to disk and to a late node, and their digests agree",
  async (isolation) => {
    const plan = await planCluster("a", "b", "c");
    const lines: string[] = [];
    const run = async (id: string) => {
      const log = (line: string) => lines.push(line);
      const node = await startDatabase({
        ...plan.optionsOf(id),
        isolation,
        shards: 1,
        keep: 2,
        log,
      });
      onTestFinished(node.close);
      return node;
    };
    const [a, b] = await Promise.all([run("a"), run("b")]);
    for (let i = 0; i < 400; i += 10)
      await a.transaction(async (tx) => {
        for (let j = i; j < i + 10; j++) await tx.put(`k${j % 100}`, toValue(j));
      });
    const late = await run("c");
    const hasParts = (id: string) => {
      const { data } = plan.optionsOf(id);
      const segments = readdirSync(data).filter((name) => name.endsWith(".wal"));
      return segments.some((name) => readFileSync(join(data, name)).includes("SnapshotPart"));
    };
    for (const id of ["a", "c"]) await eventually(() => expect(hasParts(id)).toBe(true));
    // Leave time for several rounds of digests.
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    await Promise.all([a.close(), b.close(), late.close()]);
    const [, c] = await Promise.all([run("a"), run("c")]);
    expect((await c.transaction((tx) => tx.get("k99"))) === toValue(399)).toBe(true);
    expect(lines.join("\n")).not.toMatch(/ALARM|WARNING/);
  },
);
