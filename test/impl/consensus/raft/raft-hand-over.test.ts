// A leader that hands over must leave a successor behind, without an election timeout.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const NODES = ["a", "b", "c", "d"];
const put = { type: "put", key: "k", value: "v" } as const;

/** The voters a, b and c, led by a, and a node d that can join. No election timer fires again. */
const startCluster = () => {
  const config = { nodes: ["a", "b", "c"], addresses: {}, election: [60_000, 60_000] };
  const cluster = timedCluster(raft(keyValue), NODES, config);
  for (const [i, node] of NODES.entries()) cluster.links[node].delayMs = 2 + i;
  cluster.fire("a", { type: "election" });
  cluster.run(100);
  return {
    ...cluster,
    submit: (node: string, command: object) => cluster.request(node, command as never),
    listLeaders: () => NODES.filter((node) => cluster.stateOf(node)?.role === "leader"),
  };
};

test("a leader that is removed under writes hands over before the others disconnect from it", () => {
  const { submit, run, stateOf, listLeaders } = startCluster();
  // A real node closes its connections to a member soon after it has committed the removal.
  const isConnected = ({ from, to }: { from: string; to: string }) =>
    stateOf(to)?.log.configurations[0].members.some(({ id }) => id === from) === true;
  const removal = submit("b", { type: "remove-member", id: "a" });
  const writes = Array.from({ length: 40 }, () => {
    run(1, isConnected);
    return submit("c", put);
  });
  run(100, isConnected);
  expect(listLeaders()).toEqual(["b"]);
  expect(removal).toMatchObject([{ type: "members" }]);
  expect(writes.flat()).toHaveLength(40);
});

test("a change of members during a transfer is left to the successor", () => {
  const { submit, run, listLeaders } = startCluster();
  submit("a", { type: "transfer-leadership", to: "b" });
  const removal = submit("a", { type: "remove-member", id: "c", force: true });
  run(100);
  expect(listLeaders()).toEqual(["b"]);
  expect(removal).toMatchObject([{ leader: "b", members: [{ id: "a" }, { id: "b" }] }]);
});

test("a transfer succeeds at any moment of a new member's catch-up and promotion", () => {
  for (let delayMs = 0; delayMs < 60; delayMs += 2) {
    const { submit, run, listLeaders } = startCluster();
    const addition = submit("a", { type: "add-member", id: "d", address: "127.0.0.1:7004" });
    run(delayMs);
    submit("a", { type: "transfer-leadership", to: "c" });
    run(200);
    expect(listLeaders(), `after ${delayMs} ms`).toEqual(["c"]);
    expect(addition).toMatchObject([{ type: "members" }]);
  }
});

test("a leader that is removed during a transfer chooses no second successor", () => {
  const { submit, run, listLeaders } = startCluster();
  submit("a", { type: "remove-member", id: "a", force: true });
  submit("a", { type: "transfer-leadership", to: "c" });
  run(100);
  expect(listLeaders()).toEqual(["c"]);
});
