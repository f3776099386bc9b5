// An operator's change to a member must win against what the nodes say about that member meanwhile.
// A member that is suspected of having crashed refutes that by raising its incarnation number.
import { expect, test } from "vitest";
import { gossipMembership } from "../../../../impl/dissemination/gossip/gossip-membership.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const NODES = ["a", "b", "c"];
const move = (address: string) => ({ type: "add-member", id: "c", address }) as const;
const remove = { type: "remove-member", id: "c" } as const;

/** Returns a cluster in which c has refuted some suspicions of b, and a has not heard of that. */
const clusterAfterRefutations = (refutations: number) => {
  const cluster = timedCluster(gossipMembership, NODES);
  const incarnation = () => cluster.stateOf("b")!.members.c.incarnation;
  const pingAll = () => {
    for (const _ of ["a", "c"]) cluster.fire("b", { type: "period" });
  };
  // The first ping is lost and times out, so b suspects c. The second lets c refute that.
  for (let i = 0; i < refutations; i++) {
    pingAll();
    for (const type of ["patience", "silence"] as const) cluster.fire("b", { type, id: "c" });
    cluster.settle(() => false);
    pingAll();
    cluster.settle(({ from, to }) => from !== "a" && to !== "a");
  }
  expect(incarnation()).toBe(refutations);
  const converge = () => {
    cluster.run(2_000);
    return ["a", "b"].map((node) => cluster.stateOf(node)!.members.c);
  };
  return { ...cluster, converge };
};

test.each([0, 1, 2])("a new address survives %i concurrent refutations", (refutations) => {
  const cluster = clusterAfterRefutations(refutations);
  cluster.request("a", move("new:1"));
  const moved = { address: "new:1", status: "alive" };
  expect(cluster.converge()).toMatchObject([moved, moved]);
});

test.each([0, 1, 2])("a removal survives %i concurrent refutations", (refutations) => {
  const cluster = clusterAfterRefutations(refutations);
  cluster.request("a", remove);
  expect(cluster.converge()).toMatchObject([{ status: "left" }, { status: "left" }]);
});

test.each([
  { name: "another move", other: move("new:2"), expected: { address: "new:2", status: "alive" } },
  { name: "a removal", other: remove, expected: { status: "left" } },
])("all nodes agree after a move that is concurrent with $name", ({ other, expected }) => {
  const cluster = clusterAfterRefutations(0);
  cluster.request("a", move("new:1"));
  cluster.request("b", other);
  expect(cluster.converge()).toMatchObject([expected, expected]);
});

test("a removed member can be added again, also after a restart", () => {
  const cluster = clusterAfterRefutations(2);
  cluster.request("a", remove);
  cluster.converge();
  cluster.crash("b");
  cluster.start("b");
  cluster.request("b", move("new:1"));
  const added = { address: "new:1", status: "alive" };
  expect(cluster.converge()).toMatchObject([added, added]);
});
