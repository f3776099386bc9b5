// How Raft's log is compacted while a follower is down, in virtual time.
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { withCluster } from "./cluster.ts";
import { eventually } from "./virtual-clock.ts";

test.each([
  ["small", 10],
  ["streamed", 20_000],
])("a new leader takes no %s snapshot for a follower until it responds", (_, size) =>
  withCluster("raft", async (cluster) => {
    for (const id of "abc") cluster.install(id, [..."abc"], keyValue);
    for (const id of "ab") await cluster.start(id);
    await cluster.nodes.a.put({ key: "first", value: "x".repeat(size) });
    const leader = cluster.stateOf("a").role === "leader" ? "b" : "a";
    await cluster.nodes[leader]["transfer-leadership"]({ to: leader });

    // By the first heartbeat, the entries that c lacks are gone. A snapshot for c would pin the rest.
    for (let i = 0; i < 100; i++) await cluster.nodes[leader].put({ key: "last", value: `${i}` });
    const { log, commitIndex } = cluster.stateOf(leader);
    expect(commitIndex - log.base.index).toBeLessThanOrEqual(8);

    await cluster.start("c");
    await eventually(() =>
      expect(cluster.stateOf("c").commitIndex).toBeGreaterThanOrEqual(commitIndex),
    );
  }),
);
