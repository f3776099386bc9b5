// The procedures for a disk that is lost, outdated or full, or that holds a wrong state.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { slotOf } from "../../../impl/partitioning/hash-partitioning/schema.ts";
import { diskLimit } from "../services/cluster/virtual-disk.ts";
import { cutLink } from "../services/cluster/virtual-network.ts";
import { journalV1 } from "./journal.ts";
import { addMember } from "./members.ts";
import {
  expectMembers,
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

const REPLACEABLE = ["quorum-store", "cas-paxos", "multi-paxos"] as const;

const startOnEmptyFolder = (site: Site, id: string, flag: "join" | "replace"): Step =>
  step(`start ${id} with --${flag}`, () =>
    site.start(id, { data: site.createPath() }, { [flag]: true }),
  );

const removeAndAdd = (site: Site, id: string): Step[] => [
  removeMember(site, "a", id),
  startOnEmptyFolder(site, id, "join"),
  addMember(site, id),
  expectMembers(site, NODES),
];

/** Replaces c by d, which takes over c's address. */
const replaceUnderNewName = (site: Site): Step[] => {
  const peers = { a: site.addressOf("a"), b: site.addressOf("b"), d: site.addressOf("c") };
  site.flags.d = { ...site.flags.c, id: "d", peers, data: site.createPath() };
  return [
    removeMember(site, "a", "c"),
    step("start d with --join", () => "d" in site.nodes || site.start("d", {}, { join: true })),
    addMember(site, "d"),
    expectMembers(site, ["a", "b", "d"]),
  ];
};

/** Node b never meets c's successor. It misses a write, and is then left alone with the old c. */
const replaceAndReviveOldDisk =
  (successor: string): Script =>
  async ({ site, begin }) => {
    await begin();
    const old = site.flags.c;
    await site.crash("c");
    const endCut = cutLink("b", successor);
    await site.install([successor], { peers: { a: old.peers.a, b: old.peers.b } });
    const current = site.flags[successor];
    await site.until(removeMember(site, "a", "c").run);
    // Only a can reach the successor, so it must lead.
    await site.start("b", { config: { election: [4_000, 5_000] } });
    await site.start(successor, {}, { join: true });
    await site.until(addMember(site, successor).run);

    const endLag = cutLink("a", "b");
    await site.until(() => site.write("a"));
    await site.crash("a", successor);
    endCut();
    endLag();
    site.flags.c = old;
    await site.start("c");
    // Without a majority, b must not answer. A wrong answer is noted as a problem.
    await site.read("b").catch(() => undefined);
    await site.stop("c");
    site.flags[successor] = current;
    return [...startEach(site, ["a", successor]), expectMembers(site, ["a", "b", successor])];
  };

const waitUntilJoined = (site: Site, id: string): Step =>
  step(`wait until ${id} has caught up`, () =>
    site.until(async () => (await site.nodes[id].status()).role !== "joining"),
  );

/** Long enough for a store to ask for its outcomes, and to sweep twice. */
const SETTLING_MS = 10_000;

/** Does what each alarm of c says: commits its work if the other store did, and else aborts it. */
const finishWorkInDoubt = (site: Site): Step =>
  step("finish the work that the alarms name", async () => {
    await site.world.sleep(SETTLING_MS);
    const { b, c } = site.nodes;
    for (const alarm of (await c.status()).alarms ?? []) {
      const [, name] = /the outcome of (\S+)/.exec(alarm) ?? [];
      if (b.resource.done.includes(c.resource.prepared.get(name))) c.resource.commit(name);
      else c.resource.abort(name);
    }
  });

const replaceCoordinator =
  (asksClients: boolean): Script =>
  async ({ site, begin }) => {
    await begin();
    // The client hears of this commit, but the stores do not.
    await site.write("a");
    await site.crash("a");
    const resolveAll = async () => {
      for (const { transaction, id } of (await site.nodes.a.inDoubt()).transactions) {
        const decision =
          asksClients && site.acknowledged.has(id.split("-").at(-1)) ? "commit" : "abort";
        assert.equal((await site.nodes.a.resolve({ transaction, decision })).type, "resolved");
      }
    };
    return [
      startOnEmptyFolder(site, "a", "replace"),
      { name: "resolve what is in doubt", isCommand: true, run: resolveAll },
    ];
  };

export const diskProcedures: readonly Procedure[] = [
  {
    name: "Replace a disk of Raft",
    page: "how-to/replace-a-disk.md#raft",
    assumes: "The new node has a name that no member has had, and first starts with `--join`.",
    services: ["raft", "database"],
    script: {
      "at the old address": async ({ site, begin, lag }) => {
        await begin();
        await lag("b");
        await site.crash("c");
        return replaceUnderNewName(site);
      },
      "on another machine, after which the old one returns": replaceAndReviveOldDisk("d"),
    },
    mistakes: { "the name is reused, and the old disk returns": replaceAndReviveOldDisk("c") },
  },
  {
    name: "Replace a disk of Raft under its old name",
    page: "how-to/replace-a-disk.md#keep-the-old-name",
    assumes:
      "The old folder is destroyed, the removal has finished before the node starts with `--join`, and no former leader was suspended throughout it.",
    services: ["raft", "database"],
    script: async ({ site, begin, lag }) => {
      await begin();
      await lag("b");
      await site.crash("c");
      return removeAndAdd(site, "c");
    },
  },
  {
    name: "Replace a disk with `--replace`",
    page: "how-to/replace-a-disk.md#quorum-store-caspaxos-and-multi-paxos",
    assumes: "The old process has stopped, and all other nodes have their data.",
    loses: "writes with `w: 1` that only this disk had",
    services: REPLACEABLE,
    script: async ({ site, begin, lag }) => {
      await begin();
      await lag("b");
      await site.crash("c");
      return [startOnEmptyFolder(site, "c", "replace"), waitUntilJoined(site, "c")];
    },
  },
  {
    name: "Recover from an outdated folder",
    page: "how-to/replace-a-disk.md#outdated-data-folders",
    assumes: "A peer that saw the longer log answers when the node starts.",
    services: REPLACEABLE,
    script: async ({ site, begin }) => {
      await begin();
      const data = site.createPath();
      await site.stop("c");
      cpSync(site.flags.c.data, data, { recursive: true });
      await site.start("c");
      await site.world.sleep(4_000);
      await site.stop("c");
      return [...startEach(site, ["c"], { data }), waitUntilJoined(site, "c")];
    },
  },
  {
    name: "Replace a store",
    page: "reference/services/two-phase-commit.md#replace-a-store",
    assumes: "The old process has stopped, and its resource manager's data is intact.",
    loses: "the store's accounts",
    services: ["two-phase-commit"],
    script: async ({ site, begin, lag }) => {
      await begin();
      await lag("b");
      await site.crash("c");
      return [startOnEmptyFolder(site, "c", "replace"), finishWorkInDoubt(site)];
    },
  },
  {
    name: "Replace the coordinator",
    page: "reference/services/two-phase-commit.md#replace-the-coordinator",
    assumes: "The old process has stopped, and the operator knows what clients were told.",
    services: ["two-phase-commit"],
    script: replaceCoordinator(true),
    mistakes: { "the operator aborts all that is in doubt": replaceCoordinator(false) },
  },
  {
    name: "Copy the keys to a new cluster",
    page: "how-to/replace-a-disk.md#protocols-that-cannot-replace-a-node",
    assumes: "The writers have stopped, and all survivors return the same value.",
    loses: "writes that reached only the lost node",
    services: ["multi-leader", "gossip", "sloppy-quorum", "paxos", "hash-partitioning"],
    script: async ({ site, service, begin }) => {
      await begin();
      const newNodes = ["x", "y", "z"];
      const { ranges } =
        service === "hash-partitioning" ? await site.nodes.a.slots() : { ranges: null };
      const mayBeLost = ([key, via]: [string, string]) =>
        ranges ? slotOf(key) >= ranges.at(-1).first : site.service.mayBeStale && via === "c";
      await site.crash("c");
      await site.install(newNodes, { cluster: "new" });
      const copy = async () => {
        const keys = [...site.acknowledged.keys()];
        const found = await site.service.read(site.nodes.a, keys);
        assert.deepEqual(await site.service.read(site.nodes.b, keys), found);
        for (const key of found.filter(Boolean))
          assert(await site.service.write(site.nodes.x, key));
        site.members = newNodes;
      };
      return [
        ...startEach(site, newNodes),
        step("stop the writers", () => {
          site.isWriting = false;
          site.acknowledged = new Map([...site.acknowledged].filter((write) => !mayBeLost(write)));
        }),
        { name: "copy the keys", isCommand: true, run: copy },
      ];
    },
  },
  {
    name: "Free a full disk",
    page: "how-to/operations.md#size-the-disk",
    assumes: "No file of the log is deleted.",
    services: ["raft", "quorum-store"],
    script: async ({ site, begin }) => {
      await begin();
      site.expectedFailure = /ENOSPC|free space/;
      diskLimit.freeBytes = () => Number.NEGATIVE_INFINITY;
      await Promise.race(NODES.map((id) => site.nodes[id].ended));
      diskLimit.freeBytes = undefined;
      return startEach(site);
    },
  },
  {
    name: "Replace a replica that diverged",
    page: "how-to/state-machines.md#detect-replicas-that-diverge",
    assumes: "The majority's state is right.",
    services: ["raft"],
    script: async ({ site, begin }) => {
      await begin({ machine: journalV1 });
      site.nodes.c.node.state.state.machine.keys.push("never written");
      await site.until(async () => (await site.nodes.c.status()).role === "diverged");
      // If the operator starts over, d may already have taken c's address.
      const restart = step("start c", () => "d" in site.nodes || site.start("c"));
      return [restart, ...stopEach(site, ["c"]), ...replaceUnderNewName(site)];
    },
  },
];
