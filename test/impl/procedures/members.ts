// The procedures that change a cluster's members, addresses or leader, or move data between them.
import assert from "node:assert/strict";
import {
  acceptNonMember,
  ask,
  expectMembers,
  ignoring,
  NODES,
  type Procedure,
  removeMember,
  type Script,
  type Step,
  startEach,
  step,
  stopEach,
} from "./procedure.ts";
import type { Site } from "./site.ts";

const MEMBERS_PAGE = "how-to/operations.md#add-remove-or-replace-a-node";
const ADDRESSES_PAGE = "how-to/operations.md#move-to-new-addresses";

/** Installs a further node, and returns the step that starts it. */
const prepareJoiner = async (site: Site, id: string): Promise<Step> => {
  await site.install([id], { peers: site.flags.a.peers });
  return step(
    `start ${id} with --join`,
    () => id in site.nodes || site.start(id, {}, { join: true }),
  );
};

export const addMember = (site: Site, id: string, fields: object = {}): Step =>
  ask(site, "a", "add-member", { id, address: site.addressOf(id), ...fields });

/** `choose` returns the new addresses of a, b and c, given their old ones and an unused one. */
const moveCluster =
  (choose: (old: Record<string, string>, unused: string) => Record<string, string>): Script =>
  async ({ site, service, begin }) => {
    const recordsAddresses = service === "raft" || service === "database";
    await begin({}, recordsAddresses ? ["a", "b"] : NODES);
    if (recordsAddresses) {
      await (await prepareJoiner(site, "c")).run();
      await site.until(addMember(site, "c").run);
      site.members = NODES;
    }
    const peers = choose(site.flags.c.peers, await site.world.createAddress());
    const [startA, startB, startC] = startEach(site, NODES, { peers });
    const move = [
      ...stopEach(site),
      startA,
      startB,
      step("wait for c's machine", () => site.world.sleep(6_000)),
      startC,
    ];
    if (!recordsAddresses) return move;
    const record = (id: string, address = peers[id]) => addMember(site, id, { address });
    const isSwap = peers.c === site.addressOf("b");
    const first = isSwap ? [record("c", await site.world.createAddress())] : [record("c")];
    return [...move, ...first, record("b"), record("c"), expectMembers(site, NODES)];
  };

export const memberProcedures: readonly Procedure[] = [
  {
    name: "Add a node",
    page: MEMBERS_PAGE,
    assumes: "It first starts with `--join`, on an empty folder.",
    services: ["raft", "database", "gossip-membership"],
    script: async ({ site, begin }) => {
      await begin();
      const join = await prepareJoiner(site, "d");
      return [join, addMember(site, "d"), expectMembers(site, [...NODES, "d"])];
    },
  },
  {
    name: "Give a learner a vote",
    page: MEMBERS_PAGE,
    assumes: "The change is not forced.",
    services: ["raft"],
    script: async ({ site, begin }) => {
      await begin();
      await (await prepareJoiner(site, "d")).run();
      await site.until(addMember(site, "d", { learner: true }).run);
      return [
        addMember(site, "d", { learner: false }),
        step("stop c, so that a majority needs d", () => {
          site.members = ["a", "b", "d"];
          return site.stop("c");
        }),
      ];
    },
  },
  {
    name: "Remove a node",
    page: MEMBERS_PAGE,
    assumes: "The change is not forced.",
    services: ["database", "raft", "gossip-membership"],
    script: {
      "a full member": async ({ site, begin }) => {
        await begin();
        return [
          removeMember(site, "a", "c"),
          ...stopEach(site, ["c"]),
          expectMembers(site, ["a", "b"]),
        ];
      },
      "one whose addition was interrupted": async ({ site, begin }) => {
        await begin();
        await prepareJoiner(site, "d");
        void Promise.allSettled([addMember(site, "d").run()]);
        await site.until(async () => (await site.nodes.b.members()).members.length === 4);
        await site.start("a");
        return [removeMember(site, "a", "d"), expectMembers(site, NODES)];
      },
    },
  },
  {
    name: "Replace a node by another",
    page: MEMBERS_PAGE,
    assumes: "The new node has a new name, and first starts with `--join`.",
    services: ["raft"],
    script: async ({ site, begin }) => {
      await begin();
      return [
        await prepareJoiner(site, "d"),
        acceptNonMember(
          ask(site, "a", "replace-member", { id: "c", by: "d", address: site.addressOf("d") }),
        ),
        ...stopEach(site, ["c"]),
        expectMembers(site, ["a", "b", "d"]),
      ];
    },
  },
  {
    name: "Move one node",
    page: ADDRESSES_PAGE,
    assumes: "It keeps its name and folder, and the others are a majority.",
    services: ["raft", "database", "gossip-membership"],
    script: async ({ site, begin }) => {
      await begin();
      const address = await site.world.createAddress();
      return [
        ...startEach(site, ["c"], { peers: { ...site.flags.c.peers, c: address } }),
        addMember(site, "c", { address }),
        expectMembers(site, NODES),
      ];
    },
  },
  {
    name: "Move a cluster",
    page: ADDRESSES_PAGE,
    assumes: "Each node keeps its name and folder.",
    services: ["raft", "database", "quorum-store"],
    script: {
      "b gets the address of c": moveCluster(({ a, c }, unused) => ({ a, b: c, c: unused })),
      "b and c swap addresses": moveCluster(({ a, b, c }) => ({ a, b: c, c: b })),
    },
  },
  {
    name: "Transfer leadership",
    page: MEMBERS_PAGE,
    assumes: "Nothing more than an election does.",
    services: ["raft"],
    script: async ({ site, begin }) => {
      await begin();
      return NODES.map((to) => ask(site, "a", "transfer-leadership", { to }));
    },
  },
  {
    name: "Promote a follower",
    page: "reference/services/replication.md#failover",
    assumes: "All nodes have the same `--mode`.",
    loses: "with `async`, writes that the new leader lacks",
    services: ["leader-follower"],
    script: async ({ site, begin }) => {
      await begin();
      return [
        step("lose the leader", () => site.crash("a")),
        ask(site, "c", "promote"),
        ...startEach(site, ["a"]),
      ];
    },
  },
  {
    name: "Split, move and merge ranges",
    page: "reference/services/database.md#key-ranges",
    assumes: "An interrupted move is repeated.",
    services: ["database"],
    script: async ({ site, begin }) => {
      await begin();
      const call = (name: string, ...args: unknown[]): Step => ({
        name: `${name} ${args}`,
        isCommand: true,
        run: () => site.nodes.a[name](...args).catch(ignoring(/no two ranges meet/)),
      });
      return [
        call("split", "aw2"),
        call("move", "aw2", 1),
        call("move", "", 1),
        call("merge", "aw2"),
        step("see the new ranges", () =>
          site.until(async () => {
            const [first, second] = await site.nodes.a.ranges();
            assert.deepEqual(first, { from: "", shard: 1, isMoving: false });
            assert.notEqual(second.from, "aw2");
          }),
        ),
      ];
    },
  },
  {
    name: "Move slots",
    page: "reference/services/hash-partitioning.md#move-slots",
    assumes: "Both nodes keep their disks.",
    services: ["hash-partitioning"],
    script: async ({ site, begin }) => {
      await begin();
      await site.world.sleep(3_000);
      return [
        ask(site, "a", "move", { first: 0, last: 40, to: "c" }),
        step("see the new owner", () =>
          site.until(async () =>
            assert.deepEqual((await site.nodes.c.slots()).ranges[0], {
              first: 0,
              last: 40,
              owner: "c",
            }),
          ),
        ),
      ];
    },
  },
];
