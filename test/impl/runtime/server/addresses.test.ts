// After a membership change the log holds addresses too. Either they or `peers` may be outdated.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { planCluster, startCluster, startNode, stopAll } from "../backup/clusters.ts";

const store = raft(keyValue);

test("a cluster moves to new addresses, or swaps them, after a membership change", async () => {
  const plan = await planCluster("a", "b", "c");
  const nodes = await startCluster(store, plan);
  await nodes[0].put({ key: "k", value: "v" });
  expect(await nodes[0]["remove-member"]({ id: "c", force: true })).toMatchObject({
    type: "members",
  });
  await stopAll(nodes);
  const swapped = { a: plan.peers.b, b: plan.peers.a };
  for (const peers of [(await planCluster("a", "b")).peers, swapped]) {
    const lines: string[] = [];
    const log = (line: string) => void lines.push(line);
    const moved = await startCluster(
      store,
      { ...plan, ids: ["a", "b"] },
      { peers, log, timeoutMs: 20_000 },
    );
    expect(await moved[0].get({ key: "k" })).toMatchObject({ value: "v" });
    expect(lines.join("\n")).toContain(
      `b is listed at ${peers.b}, but the cluster recorded ${plan.peers.b}`,
    );
    await stopAll(moved);
  }
});

test("an address from add-member still holds when a node restarts with its old peers", async () => {
  const plan = await planCluster("a", "b");
  const [a, b] = await startCluster(store, plan);
  const { b: address } = (await planCluster("b")).peers;
  await a["add-member"]({ id: "b", address, force: true });
  await stopAll([a, b]);
  await startNode(store, { ...plan.optionsOf("b"), listen: address });
  const restarted = await startNode(store, plan.optionsOf("a"));
  expect(await restarted.put({ key: "k", value: "v" })).toMatchObject({ type: "value" });
});
