// Gives every service the same interface: start a node, write a key, and find out which keys exist.
import assert from "node:assert/strict";
import * as casPaxos from "../../../impl/entries/cas-paxos.ts";
import * as database from "../../../impl/entries/database.ts";
import * as gossip from "../../../impl/entries/gossip.ts";
import * as gossipMembership from "../../../impl/entries/gossip-membership.ts";
import * as hashPartitioning from "../../../impl/entries/hash-partitioning.ts";
import * as leaderFollower from "../../../impl/entries/leader-follower.ts";
import * as multiLeader from "../../../impl/entries/multi-leader.ts";
import * as multiPaxos from "../../../impl/entries/multi-paxos.ts";
import * as paxos from "../../../impl/entries/paxos.ts";
import * as primaryBackup from "../../../impl/entries/primary-backup.ts";
import * as quorumStore from "../../../impl/entries/quorum-store.ts";
import * as raft from "../../../impl/entries/raft.ts";
import * as sloppyQuorum from "../../../impl/entries/sloppy-quorum.ts";
import * as twoPhaseCommit from "../../../impl/entries/two-phase-commit.ts";
import * as zab from "../../../impl/entries/zab.ts";
import { database as databaseProtocol } from "../../../impl/services/database/database.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { COORDINATION_SERVICES } from "./coordination-services.ts";
import { createCoordinatorService } from "./coordinator-service.ts";
import { createRaidService } from "./raid-service.ts";
import { createResourceManager } from "./resource-manager.ts";
import type { Service } from "./service.ts";

const TIMING = { election: [600, 1_200], heartbeat: [200, 200] };

const put = async (node: Untyped, key: string) =>
  ["value", "values", "written"].includes((await node.put({ key, value: key })).type);

const list = async (node: Untyped) => {
  const { type, keys } = await node.list({ most: 1_000 });
  assert.equal(type, "keys");
  return keys;
};

const getEach = (node: Untyped, keys: readonly string[]) =>
  Promise.all(
    keys.map(async (key) => {
      const { type, value, values } = await node.get({ key });
      assert.match(type, /^values?$/);
      return value ?? values?.[0];
    }),
  );

const defineLog = (entry: Untyped, name: string, defaults: object): Service => {
  const protocols = new Map<object, Untyped>();
  const getProtocol = (own?: object, release = entry) => {
    const machine: object = own ?? release.keyValue;
    if (!protocols.has(machine)) protocols.set(machine, release[name](machine));
    return protocols.get(machine);
  };
  return {
    start: ({ release = entry, machine, config, ...flags }) =>
      release.start(getProtocol(machine, release), {
        ...flags,
        config: { ...defaults, ...config },
      }),
    write: put,
    read: list,
    getProtocol,
  };
};

const defineStore = (entry: Untyped, name: string, others: Partial<Service> = {}): Service => ({
  start: ({ release = entry, ...flags }) => release.start(release[name], flags),
  write: put,
  read: getEach,
  ...others,
});

/** Each write is a transaction across both shards, and counts only if both have it. */
const databaseService: Service = {
  start: async ({ release = database, machine: _, config, ...flags }) => {
    const node = await release.startDatabase({ ...flags, ...TIMING, shards: 2, ...config });
    return {
      ...node,
      members: async () => ({ members: await node.members() }),
      "add-member": ({ id, address }: Untyped) => node.addMember(id, address),
      "remove-member": ({ id }: Untyped) => node.removeMember(id),
    };
  },
  write: (node, key) =>
    node.transaction(async (tx: database.Transaction) => {
      await tx.put(`a${key}`, key);
      await tx.put(`z${key}`, key);
      return true;
    }),
  read: async (node) => {
    const rows = await node.transaction((tx: database.Transaction) => tx.list({ most: 2_000 }));
    const listHalf = (prefix: string) =>
      rows.flatMap(({ key, value }: Untyped) => (key.startsWith(prefix) ? [value] : []));
    assert.deepEqual(listHalf("a"), listHalf("z"), "a transaction is half done");
    return listHalf("a");
  },
  getProtocol: () => databaseProtocol,
};

/** Node a coordinates. The stores b and c have resource managers, which outlive their disks. */
const createCommitService = (): Service => {
  const managers = new Map(["b", "c"].map((id) => [id, createResourceManager()]));
  let coordinator: Untyped;
  return {
    start: async ({ release = twoPhaseCommit, ...flags }) => {
      const resource = managers.get(flags.id);
      const node = await release.startCommitNode({ ...flags, coordinator: "a", resource });
      if (flags.id === "a") coordinator = node;
      return { ...node, resource };
    },
    write: async (_, key) => {
      const { prefix = "" } = await coordinator.inDoubt();
      const work = [...managers.keys()].map((store) => ({ store, work: key }));
      return (await coordinator.transaction({ id: prefix + key, work })).type === "committed";
    },
    read: async () => {
      const [b, c] = managers.values();
      assert.deepEqual([...b.recover(), ...c.recover()], [], "work is still prepared");
      assert.deepEqual(b.done.toSorted(), c.done.toSorted(), "a transaction is half done");
      return b.done;
    },
    mayBeStale: true,
  };
};

/** A service with state of its own is a function, which each run calls with its running nodes. */
type ServiceFactory = (nodes: Record<string, Untyped>) => Service;

const SERVICES = {
  raft: defineLog(raft, "raft", TIMING),
  "multi-paxos": defineLog(multiPaxos, "multiPaxos", { ...TIMING, keep: 4 }),
  zab: defineLog(zab, "zab", { ...TIMING, keep: 4 }),
  "primary-backup": defineLog(primaryBackup, "primaryBackup", { ...TIMING, watch: [300, 300] }),
  "leader-follower": defineLog(leaderFollower, "leaderFollower", {
    heartbeat: TIMING.heartbeat,
    keep: 4,
  }),
  database: databaseService,
  "two-phase-commit": createCommitService,
  "quorum-store": {
    start: ({ release = quorumStore, ...flags }) => release.startStore(flags),
    write: put,
    // A `get` would repair the replicas, and so hide what a procedure has left undone.
    read: list,
  },
  "cas-paxos": defineStore(casPaxos, "casPaxos"),
  "multi-leader": defineStore(multiLeader, "multiLeader", { mayBeStale: true }),
  gossip: defineStore(gossip, "gossip", { mayBeStale: true }),
  "sloppy-quorum": defineStore(sloppyQuorum, "sloppyQuorum"),
  paxos: defineStore(paxos, "paxos", {
    write: async (node, name) => (await node.propose({ name, value: name })).type === "chosen",
    read: (node, names) =>
      Promise.all(names.map(async (name) => (await node.learn({ name })).value)),
  }),
  "hash-partitioning": {
    start: async ({ release = hashPartitioning, ...flags }) => {
      const node = await release.start(release.hashPartitioning, flags);
      const router = release.connectRouter({ at: flags.peers[flags.id], cluster: flags.cluster });
      return { ...node, ...router, close: () => Promise.all([router.close(), node.close()]) };
    },
    write: put,
    read: getEach,
  },
  // It stores only its members, which the procedures check themselves.
  "gossip-membership": defineStore(gossipMembership, "gossipMembership", {
    write: async (node) => (await node.members()).type === "members",
    read: async (_, keys) => keys,
  }),
  "commit-coordinator": () => createCoordinatorService(TIMING),
  createRaid: createRaidService,
  ...COORDINATION_SERVICES,
} satisfies Record<string, Service | ServiceFactory>;

export type ServiceName = keyof typeof SERVICES;

export const LOGS = ["raft", "multi-paxos", "zab", "primary-backup", "leader-follower"] as const;

export const createService = (name: ServiceName, nodes: Record<string, Untyped>): Service => {
  const service: Service | ServiceFactory = SERVICES[name];
  return typeof service === "function" ? service(nodes) : service;
};
