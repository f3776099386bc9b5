/**
 * Primary-backup replication: a primary answers the clients, a backup copies what it does, and a view server assigns the roles.
 *
 * The view server numbers its views. If the primary fails, the next view promotes the backup and makes a spare server the new
 * backup. The primary of a new view copies its state to the backup, and then acknowledges the view. The view server waits for
 * this before it changes the view again, or it could promote a backup that has no state. The primary answers an operation, even
 * a read, only after its backup has accepted it. A deposed primary therefore cannot answer: its backup is in a later view and
 * rejects the request. A server recognizes a retry of an operation that it already has, and does not execute it again.
 *
 * Source:     Budhiraja, Marzullo, Schneider and Toueg, "The Primary-Backup Approach", in Mullender (ed.), "Distributed
 *             Systems", 2nd edition, 1993, for the approach. The view server and its rules are those of the primary/backup
 *             lab of MIT's course 6.824.
 * Simplified: A request and its reply are one step. The view server may suspect any server, so a crashed server is simply one
 *            that takes no more steps. primary-backup-faults.ts adds crashes, and shows when clients still get replies.
 *            Unless `startsAlone` is set, the model starts in an acknowledged view with a backup.
 */
import { planOf } from "../../histories/plan.ts";
import { registerClients } from "../../histories/register-clients.ts";
import type { GuardState, Id, Write } from "../../language/index.ts";
import {
  boolean,
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  SpecError,
  spec,
  variants,
} from "../../language/index.ts";

export interface PlainPrimaryBackup {
  readonly servers: number;
  /** The operations of each client, in order. */
  readonly clients: readonly (readonly ("write" | "read")[])[];
  readonly views: number;
  /** View 1 has no backup and is not acknowledged yet, as when the servers first start. */
  readonly startsAlone?: boolean;
}

export const plainPrimaryBackup = ({ servers, clients, views, startsAlone = false }: PlainPrimaryBackup) => {
  if (!(servers >= 2)) throw new SpecError(`servers: expected a primary and a backup at least, got ${servers}`);
  const plan = planOf(clients);
  const { Operation, kindOf, before } = plan;
  const register = registerClients(plan, optional(Operation), null);
  const Server = ids("server", servers);
  const [first, second] = Server.values;
  const Spare = optional(Server);
  const View = variants({ View: { number: range(0, views), primary: Spare, backup: Spare } });

  const Copy = record({
    /** The latest view that the server knows. */
    view: View,
    /** Primary only: whether its backup, if it has one, has received the state. */
    isReady: boolean,
    /** The server's state: the operations it has accepted, in order. */
    log: listOf(Operation, { atMost: Operation.size }),
    /** Primary only: the operation that its backup has accepted. */
    accepted: optional(Operation),
  });
  const state = {
    /** The current view, and whether its primary has acknowledged it. */
    viewServer: record({ view: View, isAcknowledged: boolean }),
    server: mapOf(Server, Copy),
    operation: mapOf(Operation, oneOf("waiting", "pending", "done")),
    ...register.state,
  };
  type State = GuardState<typeof state>;
  type S = Id<"server">;

  const viewOf = (number: number, primary: S | null, backup: S | null) => ({ type: "View", number, primary, backup }) as const;
  const firstBackup = startsAlone ? null : second;
  const firstViewOf = (p: S) => (p === first || p === firstBackup ? viewOf(1, first, firstBackup) : viewOf(0, null, null));
  const isPrimary = (s: State, p: S) => s.server[p].view.primary === p;
  /** The backup of this primary is in the same view. */
  const backupAnswers = ({ server }: State, p: S) =>
    server[p].view.backup !== null && server[server[p].view.backup].view.number === server[p].view.number;
  /** The server can answer a client now. */
  const serves = (s: State, p: S) =>
    isPrimary(s, p) && s.server[p].isReady && (s.server[p].view.backup === null || backupAnswers(s, p));

  const enter = (s: Write<typeof state>, p: S, view: ReturnType<typeof viewOf>) => {
    s.server[p].view = view;
    s.server[p].isReady = view.primary === p && view.backup === null;
    s.server[p].accepted = null;
  };

  return spec({
    name: "primary-backup",
    state,

    init: {
      viewServer: { view: firstViewOf(first), isAcknowledged: !startsAlone },
      server: (p) => ({ view: firstViewOf(p), isReady: p === first, log: [], accepted: null }),
      operation: "waiting",
      ...register.init,
    },

    actions: {
      // Views.

      /** The view server replaces the primary with the backup, or the backup with a spare. */
      changeView: {
        params: { primary: Server, backup: Spare },
        guard: {
          acknowledged: (s) => s.viewServer.isAcknowledged,
          differs: ({ viewServer: { view } }, { primary, backup }) =>
            view.number < views && backup !== primary && (view.primary !== primary || view.backup !== backup),
          /** Only the primary and the backup have the state. */
          hasState: (s, { primary }) => [s.viewServer.view.primary, s.viewServer.view.backup].includes(primary),
        },
        withoutBound: {
          differs: ({ viewServer: { view } }, { primary, backup }) =>
            backup !== primary && (view.primary !== primary || view.backup !== backup),
        },
        effect: (s, { primary, backup }) => {
          s.viewServer.view = viewOf(s.viewServer.view.number + 1, primary, backup);
          s.viewServer.isAcknowledged = false;
        },
      },

      /** A server asks the view server for the current view. A backup gets the view from its primary, with the state. */
      learnView: {
        params: { p: Server },
        by: "p",
        guard: {
          later: (s, { p }) => s.viewServer.view.number > s.server[p].view.number,
          notBackup: (s, { p }) => s.viewServer.view.backup !== p,
        },
        effect: (s, { p }) => enter(s, p, s.viewServer.view),
      },

      giveState: {
        params: { p: Server, backup: Server },
        by: "p",
        guard: {
          primary: (s, { p, backup }) => isPrimary(s, p) && s.server[p].view.backup === backup && !s.server[p].isReady,
          newer: (s, { p, backup }) => s.server[backup].view.number < s.server[p].view.number,
        },
        effect: (s, { p, backup }) => {
          enter(s, backup, s.server[p].view);
          s.server[backup].log = [...s.server[p].log];
          s.server[p].isReady = true;
        },
      },

      acknowledgeView: {
        params: { p: Server },
        by: "p",
        guard: {
          unacknowledged: (s) => !s.viewServer.isAcknowledged,
          current: (s, { p }) => isPrimary(s, p) && s.server[p].view.number === s.viewServer.view.number,
          ready: (s, { p }) => s.server[p].isReady,
        },
        effect: (s) => {
          s.viewServer.isAcknowledged = true;
        },
      },

      // Operations.

      invoke: {
        environment: true,
        params: { op: Operation },
        guard: (s, { op }) => s.operation[op] === "waiting" && before(op).every((other) => s.operation[other] === "done"),
        effect: (s, { op }) => {
          s.operation[op] = "pending";
          register.invoke(s, op, op);
        },
      },

      /** The primary forwards an operation, and its backup accepts it. */
      forward: {
        params: { p: Server, op: Operation },
        by: "p",
        guard: {
          pending: (s, { op }) => s.operation[op] === "pending",
          ready: (s, { p }) => isPrimary(s, p) && s.server[p].isReady && s.server[p].accepted === null,
          answered: (s, { p }) => backupAnswers(s, p),
        },
        effect: (s, { p, op }) => {
          const { backup } = s.server[p].view;
          if (backup !== null && !s.server[backup].log.includes(op)) s.server[backup].log.push(op);
          s.server[p].accepted = op;
        },
      },

      /** The primary executes the operation that its backup accepted, and replies. A read returns the preceding write. */
      answer: {
        params: { p: Server, op: Operation },
        by: "p",
        guard: {
          pending: (s, { op }) => s.operation[op] === "pending",
          ready: (s, { p }) => isPrimary(s, p) && s.server[p].isReady,
          accepted: (s, { p, op }) => s.server[p].view.backup === null || s.server[p].accepted === op,
        },
        effect: (s, { p, op }) => {
          const { log } = s.server[p];
          if (!log.includes(op)) log.push(op);
          s.server[p].accepted = null;
          s.operation[op] = "done";
          register.respond(s, op, log.slice(0, log.indexOf(op)).findLast((other) => kindOf(other) === "write") ?? null);
        },
      },
    },

    /** No state counts as a deadlock. Whether operations are answered is a liveness property. */
    terminal: () => true,

    invariants: {
      /** Linearizability: to the clients, the servers behave like a single register. */
      singleCopy: register.linearizable,

      /** At most one server is able to answer clients. */
      onePrimaryServes: (s) => Server.count((p) => serves(s, p)) <= 1,
    },

    witnesses: {
      /** Every client gets its result. */
      allAnswered: (s) => Operation.every((op) => s.operation[op] === "done"),
    },
  });
};
