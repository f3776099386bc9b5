// The state of primary-backup replication (servers, view server and clients), and helper functions over that state.
import { expectOneOf } from "../expect-one-of.ts";
import { planOf } from "../histories/plan.ts";
import { register } from "../histories/register.ts";
import { registerHistory } from "../histories/register-history.ts";
import {
  boolean,
  type GuardState,
  ghost,
  type Id,
  type Initial,
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  type Read,
  range,
  record,
  SpecError,
  variants,
  type Write,
} from "../language/index.ts";

export interface PrimaryBackup {
  readonly servers: number;
  /** The operations of each client, in order. */
  readonly clients: readonly (readonly ("write" | "read")[])[];
  readonly views: number;
  /** The view server replaces only servers that are down. */
  readonly exact?: boolean;
  /** The maximum number of servers that crash. */
  readonly faults?: number;
  /** The number of view server replicas, and the maximum number of them that crash. */
  readonly viewServers?: number;
  readonly viewFaults?: number;
}

export const primaryBackupState = (constants: PrimaryBackup) => {
  const { servers, clients, views, faults = 0, viewServers = 1, viewFaults = 0 } = constants;
  if (!(servers >= 2)) throw new SpecError(`servers: expected a primary and a backup at least, got ${servers}`);
  for (const kind of clients.flat()) expectOneOf("clients", kind, ["write", "read"]);
  const { Client, Operation, clientOf, kindOf, before } = planOf(clients);
  const Server = ids("server", servers);
  const Spare = optional(Server);
  const Value = optional(Operation);
  type Op = Id<"operation">;
  type S = Id<"server">;

  const view = { View: { number: range(0, views), primary: Spare, backup: Spare } };
  const viewOf = (number: number, primary: S | null, backup: S | null) => ({ type: "View", number, primary, backup }) as const;

  const observed = registerHistory({ of: Operation, by: Client, value: Value });

  const state = {
    viewServer: record({
      replicasUp: range(0, viewServers),
      view: variants(view),
      /** The primary has acknowledged the view. */
      isAcknowledged: boolean,
    }),
    server: mapOf(
      Server,
      record({
        up: boolean,
        /** The latest view that this server knows. */
        view: variants(view),
        /** On a primary, whether the state transfer to its backup, if it has one, is complete. */
        isReady: boolean,
        /** The operations that this server has accepted, in order. They make up its state. */
        log: listOf(Operation, { atMost: Operation.size }),
        /** On a primary, the operation that its backup has accepted. */
        accepted: Value,
      }),
    ),
    operation: mapOf(Operation, oneOf("waiting", "pending", "done")),
    faultsLeft: range(0, faults),
    viewFaultsLeft: range(0, viewFaults),
    history: ghost({ observed: observed.type }),
  };
  type State = Read<typeof state>;
  type Visible = GuardState<typeof state>;
  type Draft = Write<typeof state>;

  const [first, second] = Server.values;
  const init: Initial<typeof state> = {
    viewServer: { replicasUp: viewServers, view: viewOf(1, first, second), isAcknowledged: true },
    server: (p) => ({
      up: true,
      view: p === first || p === second ? viewOf(1, first, second) : viewOf(0, null, null),
      isReady: p === first,
      log: [],
      accepted: null,
    }),
    operation: "waiting",
    faultsLeft: faults,
    viewFaultsLeft: viewFaults,
    history: { observed: observed.empty },
  };

  const isPrimary = (s: Visible, p: S) => s.server[p].up && s.server[p].view.primary === p;

  /** Whether this primary's backup is up and in the same view. */
  const backupAnswers = (s: Visible, p: S) => {
    const { backup, number } = s.server[p].view;
    return backup !== null && s.server[backup].up && s.server[backup].view.number === number;
  };

  return {
    state,
    init,
    Server,
    Spare,
    Operation,
    viewOf,
    neverInvoked: observed.empty,
    isPrimary,
    backupAnswers,

    /** Whether a majority of the view server's replicas are up. */
    hasViewServer: (s: Visible) => s.viewServer.replicasUp * 2 > viewServers,

    /** Whether the current view lacks a live primary or backup, and the new ones are up (the backup only if any can be). */
    isRepair: (s: Visible, primary: S, backup: S | null) => {
      const { view } = s.viewServer;
      const isUp = (p: S | null) => p !== null && s.server[p].up;
      const isBetter = isUp(backup) || !Server.some((p) => p !== primary && isUp(p));
      return isUp(primary) && isBetter && !(isUp(view.primary) && isUp(view.backup));
    },

    somePending: (s: State) => Operation.some((op) => s.operation[op] === "pending"),
    nonePending: (s: State) => Operation.every((op) => s.operation[op] !== "pending"),
    isNext: (s: Visible, op: Op) => s.operation[op] === "waiting" && before(op).every((other) => s.operation[other] === "done"),

    /** Whether the server can currently serve client requests. */
    serves: (s: State, p: S) =>
      isPrimary(s, p) && s.server[p].isReady && (s.server[p].view.backup === null || backupAnswers(s, p)),

    invoke: (s: Draft, op: Op): void => {
      s.operation[op] = "pending";
      const isWrite = kindOf(op) === "write";
      observed.invoke(s.history.observed, op, clientOf(op), isWrite ? { type: "Write", value: op } : { type: "Read" });
    },

    /** A read returns the value of the last write before it in the log. */
    respond: (s: Draft, op: Op, log: readonly Op[]): void => {
      s.operation[op] = "done";
      const value = log.slice(0, log.indexOf(op)).findLast((other) => kindOf(other) === "write") ?? null;
      observed.respond(s.history.observed, op, kindOf(op) === "write" ? { type: "Written" } : { type: "Value", value });
    },

    operations: (s: State) => observed.operations(s.history.observed),
    object: register<Op | null>(null),
  };
};
