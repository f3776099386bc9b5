/**
 * Consistency levels: each read and write specifies how many replicas must respond, out of three in each of two data centers.
 *
 * ONE is any replica, LOCAL_QUORUM is a majority in the client's data center, QUORUM is a majority of all replicas, and ALL is
 * every replica. A write is sent to every replica, and its level only determines when it is acknowledged. The guarantees depend
 * on both levels and on read repair, which makes every replica that a read queried hold the value that it returns.
 *
 * Source:     The levels are those of Apache Cassandra, documentation, "Dynamo", section "Tunable Consistency"; Terry et al.,
 *             "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994; Herlihy and Wing, ACM TOPLAS 12(3), 1990.
 * Simplified: A client in one data center writes once and then reads, and a client in the other reads twice. These scripts give
 *             short counterexamples, but a guarantee that holds for them need not hold in general. With the constant `writes`,
 *             the checker chooses what any number of clients do (consistency-levels-open.ts). A read queries and repairs its
 *             replicas in one step. A client stays in its data center.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { linearizable, monotonicReads, readYourWrites } from "../../histories/consistency.ts";
import { planOf } from "../../histories/plan.ts";
import { register } from "../../histories/register.ts";
import { registerHistory } from "../../histories/register-history.ts";
import { ghost, type Id, ids, mapOf, oneOf, type Read, record, spec, subsets } from "../../language/index.ts";
import { type OpenConsistencyLevels, openConsistencyLevels } from "./consistency-levels-open.ts";
import { isCounted, LEVELS, type Level, quorumSize } from "./levels.ts";

export type { Level };

export interface ConsistencyLevels {
  readonly write: Level;
  readonly read: Level;
  /** Enables read repair: before a read returns, it writes its result to the replicas that it queried. */
  readonly repair?: boolean;
  /** The number of replicas in each data center (default: 3). */
  readonly replicas?: number;
  /** Adds a third client, which reads once in the writer's data center. */
  readonly neighbor?: boolean;
}

/** The clients follow scripts, unless the constants have `writes`. */
export function consistencyLevels(constants: OpenConsistencyLevels): ReturnType<typeof openConsistencyLevels>;
export function consistencyLevels(constants: ConsistencyLevels): ReturnType<typeof withScripts>;
export function consistencyLevels(constants: ConsistencyLevels | OpenConsistencyLevels) {
  return "writes" in constants ? openConsistencyLevels(constants) : withScripts(constants);
}

const withScripts = (constants: ConsistencyLevels) => {
  expectOneOf("write", constants.write, LEVELS);
  expectOneOf("read", constants.read, LEVELS);
  const neighbors = constants.neighbor ? [["read"]] : [];
  const { Client, Operation, clientOf, kindOf, before } = planOf([["write", "read"], ["read", "read"], ...neighbors]);
  type Op = Id<"operation">;
  const [write] = Operation.values;
  const Reads = { of: Operation, from: () => Operation.values.filter((op) => kindOf(op) === "read") };
  const { replicas = 3 } = constants;
  const Replica = ids("replica", 2 * replicas);
  /** The second client and the second half of the replicas are in the west. */
  const centerOfClient = (op: Op) => (clientOf(op) === Client.values[1] ? "west" : "east");
  const centerOfReplica = (r: Id<"replica">) => (Replica.values.indexOf(r) < replicas ? "east" : "west");

  /** Returns whether responses from these replicas satisfy the level. */
  const satisfies = (level: Level, op: Op, answered: readonly Id<"replica">[]): boolean =>
    answered.filter((r) => isCounted(level, centerOfClient(op), centerOfReplica(r))).length >= quorumSize(level, replicas);
  /** Sets of replicas. `enough` lists the smallest ones that satisfy the read level for each operation. */
  const Asked = subsets(Replica);
  const smallest = Asked.values.filter((asked) => asked.length === quorumSize(constants.read, replicas));
  const enough = new Map(Operation.values.map((op) => [op, smallest.filter((asked) => satisfies(constants.read, op, asked))]));

  const Value = oneOf("old", "new");
  const observed = registerHistory({ of: Operation, by: Client, value: Value });

  const state = {
    replica: mapOf(Replica, record({ value: Value })),
    operation: mapOf(Operation, record({ phase: oneOf("waiting", "storing", "done") })),
    history: ghost({ observed: observed.type }),
  };
  type State = Read<typeof state>;

  const isNext = (s: Omit<State, "history">, op: Op) =>
    s.operation[op].phase === "waiting" && before(op).every((other) => s.operation[other].phase === "done");
  const isNew = (s: State, op: Op) => {
    const { result } = s.history.observed[op];
    return result.type === "Value" && result.value === "new";
  };
  const operations = (s: State) => observed.operations(s.history.observed);
  const object = register<"old" | "new">("old");
  const updates = { isUpdate: ({ id }: { id: Op }) => id === write, precedes: () => false };

  return spec({
    name: "consistency-levels",

    state,

    init: {
      replica: { value: "old" },
      operation: { phase: "waiting" },
      history: { observed: observed.empty },
    },

    actions: {
      clientWrites: {
        guard: (s) => isNext(s, write),
        effect: (s) => {
          s.operation[write].phase = "storing";
          observed.invoke(s.history.observed, write, clientOf(write), { type: "Write", value: "new" });
        },
      },

      /** A replica stores the write. Every replica is sent the write, but may store it late or never. */
      replicaStores: {
        params: { r: Replica },
        by: "r",
        guard: (s, { r }) => s.operation[write].phase !== "waiting" && s.replica[r].value === "old",
        effect: (s, { r }) => {
          s.replica[r].value = "new";
        },
      },

      clientIsAcknowledged: {
        guard: {
          storing: (s) => s.operation[write].phase === "storing",
          enough: (s) =>
            satisfies(
              constants.write,
              write,
              Replica.filter((r) => s.replica[r].value === "new"),
            ),
        },
        effect: (s) => {
          s.operation[write].phase = "done";
          observed.respond(s.history.observed, write, { type: "Written" });
        },
      },

      clientReads: {
        params: { op: Reads, asked: { of: Asked, from: (_s, { op }) => enough.get(op)! } },
        guard: (s, { op }) => isNext(s, op),
        effect: (s, { op, asked }) => {
          s.operation[op].phase = "done";
          const value = asked.some((r) => s.replica[r].value === "new") ? "new" : "old";
          observed.invoke(s.history.observed, op, clientOf(op), { type: "Read" });
          observed.respond(s.history.observed, op, { type: "Value", value });
          if (constants.repair) for (const r of asked) s.replica[r].value = value;
        },
      },
    },

    invariants: {
      /** A client that has written does not read an older value afterwards. */
      readYourWrites: (s) => readYourWrites(operations(s), object, updates),
      /** A client never reads an older value after a newer one. */
      monotonicReads: (s) => monotonicReads(operations(s), object, updates),
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => linearizable(operations(s), object),
    },

    witnesses: {
      /** A client in the other data center reads the write. */
      seen: (s) => Operation.some((op) => centerOfClient(op) === "west" && isNew(s, op)),
    },

    terminal: (s) => Operation.every((op) => s.operation[op].phase === "done"),
  });
};
