// The random runs in which the database is checked. database.mapping.ts says what is compared.
import { resolveConfig } from "../../../kit/config.ts";
import {
  type ConformancePlan,
  type ConformanceSetup,
  defineSetup,
  nameNodes,
} from "../../../kit/conformance-plan.mapping.ts";
import { createLiveCore } from "../../../kit/create-core.ts";
import type { Cluster } from "../../../runtime/cluster.ts";
import type { Core } from "../../../runtime/core.ts";
import { SESSION_PREFIX } from "../../../runtime/session.ts";
import { type Chooser, drawOneOf } from "../../../runtime/simulator/tape.ts";
import { database } from "../database.ts";
import { type ClientOptions, createClients } from "./clients.mapping.ts";
import { createDatabaseMapping, DatabaseRun, type DatabaseTypes } from "./database.mapping.ts";
import { commitInstance } from "./transaction.mapping.ts";

const SCENARIOS: Readonly<Record<string, ClientOptions>> = {
  serializable: { isolation: "serializable", shards: 3, moveShare: 0.05 },
  snapshot: { isolation: "snapshot", shards: 3, moveShare: 0.05 },
  "serializable, moving ranges": { isolation: "serializable", shards: 2, moveShare: 0.4 },
  "snapshot, moving ranges": { isolation: "snapshot", shards: 2, moveShare: 0.4 },
};

/** Short logs make replicas load snapshots. */
const RAFT_SETTINGS = { election: [200, 400], heartbeat: [75, 75], keep: 5 };

/** A transaction takes many requests, so under heavier faults few would commit. */
const FAULTS = { loss: 0.1, latency: 8, crashes: 1, crashesOnAppend: 0.01, syncErrors: 0.01 };

/** Creates the plan for the database, or for a mutant of it. */
export const createDatabasePlan = (protocol = database): ConformancePlan => ({
  name: "database",
  swarm: true,
  setups: Object.fromEntries(
    Object.entries(SCENARIOS).map(([name, scenario]) => [
      name,
      (count: number) => createSetup(protocol, scenario, count),
    ]),
  ),
  notChecked: [
    "liveness",
    "the client library, for which simulated clients stand in",
    "Raft's own steps, membership changes and the supervisor, which the plan of raft covers",
    "snapshots that are too old",
    "rows and writes too large for one request",
    "the order of the transactions in a `waits` reply",
    "the `waits` command, which only clients of earlier releases send",
    "the log positions that backups use",
    "lost disks",
  ].join("; "),
});

const createSetup = (
  protocol: typeof database,
  scenario: ClientOptions,
  count: number,
): ConformanceSetup => {
  const nodes = nameNodes(count);
  const { isolation, shards } = scenario;
  const config = resolveConfig(protocol, { nodes, isolation, shards, ...RAFT_SETTINGS });
  const drawNode = (draw: Chooser) => drawOneOf(draw, nodes);
  /** The subjects of a run share its models, which they find by the state of the cluster. */
  const runs = new WeakMap<Cluster<DatabaseTypes>, DatabaseRun>();
  return defineSetup<DatabaseTypes, typeof commitInstance.spec>({
    instance: commitInstance,
    invariants: true,
    simulation: (swarm?: Chooser) => {
      const clients = createClients(scenario);
      // A shard keeps its indexes beside its state, so it needs the core that a server runs.
      const core = createLiveCore(protocol, { slack: 100, gathers: swarm?.chance(0.5) ?? false });
      return {
        core: core as unknown as Core<DatabaseTypes>,
        nodes: Object.fromEntries(nodes.map((node) => [node, config])),
        workload: {
          clients: 5,
          requests: Number.MAX_SAFE_INTEGER,
          patience: 400,
          think: 20,
          impatient: swarm?.chance(0.5) ? "gives up" : "asks again",
          elsewhere: drawNode,
          sessionPrefix: SESSION_PREFIX,
          next: (draw, client) => ({ to: drawNode(draw), command: clients.next(draw, client) }),
          onReply: clients.onReply,
        },
        faults: FAULTS,
        faulty: 5_000,
      };
    },
    subjects: (step, before, after) => {
      const run = runs.get(before) ?? new DatabaseRun(shards);
      runs.set(after, run);
      return run.follow(step, after);
    },
    mapping: (subject) => createDatabaseMapping(subject, (after) => runs.get(after) as DatabaseRun),
  });
};
