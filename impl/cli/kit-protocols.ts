// The table of protocols for `quorate run` and `quorate ask`. Only the one that is called is
// loaded.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Command } from "commander";
import { SpecError } from "../../specs/language/spec-error.ts";
import { findExports, findProtocols } from "../kit/protocol.ts";
import type { AnyStateMachine } from "../kit/state-machine.ts";
import type { LoadModule } from "./command-table.ts";
import type { FixedSettingReasons, Service } from "./kit-commands.ts";

interface ProtocolRow {
  readonly description: string;
  /** The catalogue specs that it implements, if their names differ. `quorate list` shows this. */
  readonly of?: readonly string[];
  /** Loads the protocol. A replicated log calls `loadMachine` to get its state machine. */
  readonly load: (loadMachine: () => Promise<AnyStateMachine>) => Promise<unknown>;
  /** Loads a custom client for `quorate ask`. The default sends the protocol's own commands. */
  readonly service?: () => Promise<Service | undefined>;
  readonly fixed?: FixedSettingReasons;
}

/** Loads the state machine that `--machine` names, or else the key-value store. */
export const loadStateMachine = async (
  path: string | undefined,
  loadModule: LoadModule,
): Promise<AnyStateMachine> => {
  if (path === undefined) return (await import("../storage/key-value/key-value.ts")).keyValue;
  const module = await loadModule(resolve(path), process.cwd());
  const machines = findExports(module, isStateMachine);
  if (machines.length === 1) return machines[0];
  throw new SpecError(
    `--machine: ${path} exports ${machines.length} state machines; export exactly one, created with replicated()`,
  );
};

const isStateMachine = (value: unknown): value is AnyStateMachine => {
  const { commands, results, initial, apply } = (value ?? {}) as Partial<AnyStateMachine>;
  return (
    [commands, results, apply].every((part) => typeof part === "object") &&
    typeof initial === "function"
  );
};

export const kitProtocols: Readonly<Record<string, ProtocolRow>> = {
  "cas-paxos": {
    description: "leaderless compare-and-set registers",
    load: async () => (await import("../consensus/cas-paxos/cas-paxos.ts")).casPaxos,
  },
  raft: {
    description:
      "a state machine replicated by Raft: a key-value store, or your own, given as --machine ./file.ts",
    load: async (loadMachine) =>
      (await import("../consensus/raft/raft.ts")).raft(await loadMachine()),
  },
  "multi-paxos": {
    description: "a state machine replicated by Multi-Paxos, with --machine as for raft",
    load: async (loadMachine) =>
      (await import("../consensus/multi-paxos/multi-paxos.ts")).multiPaxos(await loadMachine()),
  },
  zab: {
    description: "a state machine replicated by Zab, with --machine as for raft",
    load: async (loadMachine) => (await import("../consensus/zab/zab.ts")).zab(await loadMachine()),
  },
  "leader-follower": {
    description: "a state machine on a leader and its followers, with --machine as for raft",
    of: ["leader-follower", "leader-follower-epochs", "read-concerns"],
    load: async (loadMachine) =>
      (await import("../replication/leader-follower/leader-follower.ts")).leaderFollower(
        await loadMachine(),
      ),
  },
  "primary-backup": {
    description:
      "a state machine on a primary and a backup, with spares, and --machine as for raft",
    load: async (loadMachine) =>
      (await import("../consensus/primary-backup/primary-backup.ts")).primaryBackup(
        await loadMachine(),
      ),
  },
  "sloppy-quorum": {
    description: "a key-value store across data centres, with sloppy quorums and hinted handoff",
    of: ["sloppy-quorum", "hinted-handoff", "consistency-levels"],
    load: async () => (await import("../replication/sloppy-quorum/sloppy-quorum.ts")).sloppyQuorum,
  },
  "multi-leader": {
    description: "a key-value store in which every node accepts writes, and conflicts are kept",
    load: async () => (await import("../replication/multi-leader/multi-leader.ts")).multiLeader,
  },
  "lock-service": {
    description: "locks with leases and fencing tokens, replicated by Raft",
    load: async () => {
      const { lockService } = await import("../transactions/lock-service/lock-service.ts");
      return (await import("../consensus/raft/raft.ts")).raft(lockService);
    },
  },
  "paxos-commit": {
    description: "atomic commit that tolerates crashes, using Paxos",
    load: async () => (await import("../commit/paxos-commit/paxos-commit.ts")).paxosCommit,
  },
  "three-phase-commit": {
    description:
      "atomic commit that a crashed coordinator cannot block, but that is unsafe under network partitions",
    load: async () =>
      (await import("../commit/three-phase-commit/three-phase-commit.ts")).threePhaseCommit,
  },
  "byzantine-broadcast": {
    description: "reliable broadcast, provided that fewer than a third of the nodes are Byzantine",
    load: async () =>
      (await import("../consensus/byzantine-broadcast/byzantine-broadcast.ts")).byzantineBroadcast,
  },
  "bully-election": {
    description: "leader election: the highest node that can reach a majority wins",
    of: ["leader-election"],
    load: async () => (await import("../consensus/leader-election/bully.ts")).bullyElection,
  },
  "ring-election": {
    description: "leader election on a ring: the highest node wins",
    of: ["leader-election"],
    load: async () => (await import("../consensus/leader-election/ring.ts")).ringElection,
  },
  "gossip-membership": {
    description: "cluster membership and crash detection by gossip",
    load: async () =>
      (await import("../dissemination/gossip/gossip-membership.ts")).gossipMembership,
  },
  "failure-detector": {
    description: "a failure detector: each node reports which peers it suspects have crashed",
    load: async () => (await import("../dissemination/failure-detector.ts")).failureDetector,
  },
  gossip: {
    description: "dissemination of items by rumour mongering and anti-entropy",
    load: async () => (await import("../dissemination/gossip/gossip.ts")).gossip,
  },
  paxos: {
    description: "single-decree Paxos: chooses one permanent value for each name",
    of: ["paxos", "paxos-roles"],
    load: async () => (await import("../consensus/paxos/paxos.ts")).paxos,
  },
  "lamport-mutex": {
    description: "a decentralised lock that is granted in timestamp order",
    load: async () => (await import("../clocks/lamport-mutex/lamport-mutex.ts")).lamportMutex,
  },
  "deadlock-detection": {
    description: "lock managers that detect deadlocks across nodes",
    load: async () =>
      (await import("../transactions/deadlock-detection/deadlock-detection.ts")).deadlockDetection,
  },
  "hash-partitioning": {
    description: "a key-value store partitioned into hash slots, which can move between nodes",
    service: async () => (await import("./router-service.ts")).routerService,
    load: async () =>
      (await import("../partitioning/hash-partitioning/hash-partitioning.ts")).hashPartitioning,
  },
  "commit-coordinator": {
    description: "a coordinator of two-phase commit, replicated by Raft",
    of: ["two-phase-commit"],
    load: async () => {
      const { coordinator } = await import("../commit/replicated-coordinator/coordinator.ts");
      return (await import("../consensus/raft/raft.ts")).raft(coordinator);
    },
  },
  database: {
    description: "a transactional key-value store over several shards, each replicated by Raft",
    of: ["deadlock-detection", "distributed-locking", "range-partitioning", "snapshot-isolation"],
    load: async () => (await import("../services/database/database.ts")).database,
    service: async () => (await import("./database-service.ts")).databaseService,
    fixed: {
      isolation: "The isolation level of a database is fixed at its first start.",
      shards: "The number of shards is fixed at the database's first start.",
    },
  },
};

/** Protocols whose `run` command is declared in `node-commands.ts`. */
const askOnlyServices: Readonly<
  Record<string, { readonly description: string; readonly load: () => Promise<Service> }>
> = {
  "quorum-store": {
    description: "a replicated key-value store with configurable quorums",
    load: async () => ({
      name: "quorum-store",
      commands: (await import("../replication/quorum-store/schema.ts")).quorumStoreSchema.commands,
      connect: (await import("../replication/quorum-store/embedded.ts")).connectStore as never,
    }),
  },
};

/** Supports `quorate run ./vote.ts#three`. The result is empty unless `target` names a module. */
const createUserProtocolRow = (
  target: string,
  loadModule: LoadModule,
): Readonly<Record<string, ProtocolRow>> => {
  const [, path, exportName] = /^([^\s-]\S*\.[cm]?[jt]s)(?:#([\w$]+))?$/.exec(target) ?? [];
  if (path === undefined) return {};
  let loading: ReturnType<typeof loadFile> | undefined;
  const loadFile = async (): Promise<{ protocol(): unknown; service?(): Service }> => {
    const module = await loadModule(resolve(path), process.cwd());
    const chosen = exportName === undefined ? module : { chosen: Reflect.get(module, exportName) };
    const found = findProtocols(chosen);
    if (found.length === 1) return { protocol: () => found[0] };
    if (found.length === 0)
      return (await import("./system-commands.ts")).readSystemFile(path, module, exportName);
    throw new SpecError(
      `${path} exports ${found.length} protocols; export exactly one, created with protocol()`,
    );
  };
  const load = async () => (await (loading ??= loadFile())).protocol();
  const service = async () => (await (loading ??= loadFile())).service?.();
  return { [target]: { description: "a system or a protocol of your own", load, service } };
};

/**
 * The arguments that decide which schema is loaded. Commander parses the rest once that schema has
 * given it the flags.
 */
const parseSelection = (
  argv: readonly string[],
): { verb: string; called: string; machine: string | undefined } => {
  const { positionals, values } = parseArgs({
    args: [...argv],
    options: { machine: { type: "string" } },
    strict: false,
  });
  const [verb = "", called = ""] = positionals;
  return { verb, called, machine: typeof values.machine === "string" ? values.machine : undefined };
};

interface KitHost {
  /** The `quorate run` command. */
  readonly running: Command;
  /** The `quorate ask` command. */
  readonly asking: Command;
  readonly loadModule: LoadModule;
}

/** Adds the protocol that is called with all its options, and only the names of the others. */
export const installKit = async (
  { running, asking, loadModule }: KitHost,
  argv: readonly string[],
  onExit: (status: number) => void,
): Promise<void> => {
  const { verb, called, machine } = parseSelection(argv);
  for (const [name, { description, load }] of Object.entries(askOnlyServices)) {
    if (called === name && verb === "ask")
      (await import("./kit-commands.ts")).installAsk(asking, name, await load(), onExit);
    else asking.command(name).description(description);
  }
  for (const [name, { description, load, service, fixed }] of Object.entries({
    ...kitProtocols,
    ...createUserProtocolRow(called, loadModule),
  })) {
    if (called === name && (verb === "run" || verb === "ask")) {
      const { installAsk, installRun, createService } = await import("./kit-commands.ts");
      const protocol = (await load(() => loadStateMachine(machine, loadModule))) as Parameters<
        typeof installRun
      >[2];
      if (verb === "run") installRun(running, name, protocol, onExit, fixed);
      else installAsk(asking, name, (await service?.()) ?? createService(protocol), onExit);
    } else {
      running.command(name).description(description);
      asking.command(name).description(description);
    }
  }
};
