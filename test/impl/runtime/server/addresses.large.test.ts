// The address that the log records for a member must win over an outdated one in `peers`.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/services/key-value/key-value.ts";
import { planCluster, startCluster, startNode, stopAll } from "../backup/clusters.ts";

const store = raft(keyValue);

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
