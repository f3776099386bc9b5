// The protocols declared with the kit that run as processes. Each is loaded only when it is called.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Command } from "commander";
import { SpecError } from "../../specs/language/spec-error.ts";
import { findProtocols } from "../kit/protocol.ts";
import type { AnyStateMachine } from "../kit/state-machine.ts";
import type { LoadModule } from "./command-table.ts";
import type { FixedSettings, Service } from "./kit-commands.ts";

interface ProtocolRow {
  readonly description: string;
  /** The protocols of the catalogue that it implements, if not the one of the same name. `quorate list` shows it beside them. */
  readonly of?: readonly string[];
  /** A replicated log calls `loadMachine` for the state machine that it carries. */
  readonly load: (loadMachine: () => Promise<AnyStateMachine>) => Promise<unknown>;
  /** How it is asked, if not by the protocol's own commands. */
  readonly service?: () => Promise<Service>;
  readonly fixed?: FixedSettings;
}

/** Loads the state machine that `--machine` names, or else the key-value store. */
const loadStateMachine = async (
  path: string | undefined,
  loadModule: LoadModule,
): Promise<AnyStateMachine> => {
  if (path === undefined) return (await import("../services/key-value/key-value.ts")).keyValue;
  const machines = Object.values(await loadModule(resolve(path), process.cwd())).filter(
    isStateMachine,
  );
  if (machines.length === 1) return machines[0];
  throw new SpecError(
    `--machine: ${path} exports ${machines.length} state machines, made by replicated(); expected one`,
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
    description: "registers that are changed by compare-and-set, without a leader",
    load: async () => (await import("../consensus/cas-paxos.ts")).casPaxos,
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
    of: ["leader-follower", "read-concerns"],
    load: async (loadMachine) =>
      (await import("../replication/leader-follower/leader-follower.ts")).leaderFollower(
        await loadMachine(),
      ),
  },
  "primary-backup": {
    description:
      "a state machine on a primary and its backup, which spares replace, with --machine as for raft",
    load: async (loadMachine) =>
      (await import("../consensus/primary-backup/primary-backup.ts")).primaryBackup(
        await loadMachine(),
      ),
  },
  "sloppy-quorum": {
    description:
      "a key-value store over data centres, in which other nodes stand in for replicas that are down",
    of: ["sloppy-quorum", "consistency-levels"],
    load: async () => (await import("../replication/sloppy-quorum/sloppy-quorum.ts")).sloppyQuorum,
  },
  "multi-leader": {
    description: "a key-value store whose nodes all take writes, and keep those that conflict",
    load: async () => (await import("../replication/multi-leader.ts")).multiLeader,
  },
  "lock-service": {
    description: "locks with leases and fencing tokens, replicated by Raft",
    load: async () => {
      const { lockService } = await import("../transactions/lock-service.ts");
      return (await import("../consensus/raft/raft.ts")).raft(lockService);
    },
  },
  "paxos-commit": {
    description: "sites that commit a transaction together, or all abort it, though some crash",
    load: async () => (await import("../commit/paxos-commit.ts")).paxosCommit,
  },
  "three-phase-commit": {
    description:
      "sites that commit a transaction together; no crash blocks them, but a partition can split them",
    load: async () =>
      (await import("../commit/three-phase-commit/three-phase-commit.ts")).threePhaseCommit,
  },
  "byzantine-broadcast": {
    description: "reliable broadcast, though fewer than a third of the nodes lie",
    load: async () => (await import("../consensus/byzantine-broadcast.ts")).byzantineBroadcast,
  },
  "bully-election": {
    description: "nodes that elect a leader: the highest that reaches a majority",
    of: ["leader-election"],
    load: async () => (await import("../consensus/leader-election/bully.ts")).bullyElection,
  },
  "ring-election": {
    description: "nodes on a ring that elect the highest of them",
    of: ["leader-election"],
    load: async () => (await import("../consensus/leader-election/ring.ts")).ringElection,
  },
  "gossip-membership": {
    description: "nodes that learn from each other who belongs to the cluster, and who has crashed",
    load: async () => (await import("../dissemination/gossip-membership.ts")).gossipMembership,
  },
  "failure-detector": {
    description: "nodes that say which of the others they suspect to have crashed",
    load: async () => (await import("../dissemination/failure-detector.ts")).failureDetector,
  },
  gossip: {
    description: "items that spread by rumours and by anti-entropy",
    load: async () => (await import("../dissemination/gossip.ts")).gossip,
  },
  paxos: {
    description: "one value for each name, chosen once and for all",
    of: ["paxos", "paxos-roles"],
    load: async () => (await import("../consensus/paxos.ts")).paxos,
  },
  "lamport-mutex": {
    description: "one lock that no node is in charge of, granted in the order of the requests",
    load: async () => (await import("../clocks/lamport-mutex.ts")).lamportMutex,
  },
  "deadlock-detection": {
    description: "lock managers that find deadlocks across their nodes",
    load: async () => (await import("../transactions/deadlock-detection.ts")).deadlockDetection,
  },
  "hash-partitioning": {
    description: "a store whose keys are spread over the nodes by hash, in slots that move",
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
      isolation: "The isolation of a database is decided when it is first started.",
      shards: "The number of shards is decided when the database is first started.",
    },
  },
};

/** Protocols that are run by commands of their own. */
const askOnlyServices: Readonly<
  Record<string, { readonly description: string; readonly load: () => Promise<Service> }>
> = {
  "quorum-store": {
    description: "a replicated key-value store with quorums of your choice",
    load: async () => ({
      name: "quorum-store",
      commands: (await import("../replication/quorum-store/schema.ts")).quorumStoreSchema.commands,
      connect: (await import("../replication/quorum-store/embedded.ts")).connectStore as never,
    }),
  },
};

/** `quorate run ./vote.ts` */
const createUserProtocolRow = (
  path: string,
  loadModule: LoadModule,
): Readonly<Record<string, ProtocolRow>> => {
  const load = async (): Promise<unknown> => {
    const found = findProtocols(await loadModule(resolve(path), process.cwd()));
    if (found.length === 1) return found[0];
    throw new SpecError(
      `${path} exports ${found.length} protocols, made by protocol(); expected one`,
    );
  };
  return /^[^\s-]\S*\.[cm]?[jt]s$/.test(path)
    ? { [path]: { description: "a protocol of your own", load } }
    : {};
};

/** The arguments that decide which schema is loaded. Commander parses the rest once that schema has given it the flags. */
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
  readonly running: Command;
  readonly asking: Command;
  readonly loadModule: LoadModule;
}

/** Adds the protocol that is called, with its options; of the others the names alone. */
export const installKit = async (
  { running, asking, loadModule }: KitHost,
  argv: readonly string[],
  done: (status: number) => void,
): Promise<void> => {
  const { verb, called, machine } = parseSelection(argv);
  for (const [name, { description, load }] of Object.entries(askOnlyServices)) {
    if (called === name && verb === "ask")
      (await import("./kit-commands.ts")).installAsk(asking, name, await load(), done);
    else asking.command(name).description(description);
  }
  for (const [name, { description, load, service, fixed }] of Object.entries({
    ...kitProtocols,
    ...createUserProtocolRow(called, loadModule),
  })) {
    if (called === name && (verb === "run" || verb === "ask")) {
      const {
        installAsk,
        installRun,
        createService: serviceOf,
      } = await import("./kit-commands.ts");
      const protocol = (await load(() => loadStateMachine(machine, loadModule))) as Parameters<
        typeof installRun
      >[2];
      if (verb === "run") installRun(running, name, protocol, done, fixed);
      else installAsk(asking, name, service ? await service() : serviceOf(protocol), done);
    } else {
      running.command(name).description(description);
      asking.command(name).description(description);
    }
  }
};
