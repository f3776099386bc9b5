/**
 * Primary-backup replication as impl/consensus/primary-backup/ runs it: servers restart, a primary forwards several operations
 * at a time, and the view server does not wait for a view to be acknowledged.
 *
 * Instead, the view server remembers the servers of the last acknowledged view, and only those can become the primary. A primary
 * serves only in an acknowledged view. After a restart it has forgotten what it forwarded, so it needs a new view. Entering a
 * view or executing an operation happens when it reaches the disk, because the server tells nobody before. There is no network:
 * `view` holds all that has been said in each view, and a server may act on it at any time, or never.
 *
 * With `stateLoss`, a server may also lose all that it knows, as one without a disk does in a crash. It may then not act as a
 * primary until it has been given the state in a view whose transfer it had not yet received.
 *
 * Source:     As for primary-backup.ts.
 * Simplified: The view server is one state machine that never fails, and may suspect any server. A server's state is the list of
 *            operations that it has executed. Reads are operations too, so clients see a single copy if all answers come from one
 *            list. With `requests`, a primary ignores a retry of an operation that it has executed or forwarded.
 * Added:      The view server remembers the servers of the last acknowledged view, instead of waiting for an acknowledgement.
 */
import { given } from "../../commit/given.ts";
import type { Id, Read } from "../../language/index.ts";
import { boolean, ids, listOf, mapOf, optional, range, record, setOf, spec, when } from "../../language/index.ts";
import { observeClients } from "../../observe-clients.ts";
import { agree, isPrefix } from "../../prefixes.ts";
import { isSubmitted } from "../log-clients.ts";
import { refinesLog, serveRequests } from "../log-refinement.ts";

export interface PrimaryBackupOnDisk {
  readonly servers: number;
  readonly views: number;
  /** The maximum number of operations that a server executes. */
  readonly operations: number;
  /** The number of different operations. */
  readonly values: number;
  /** Servers may lose their state. */
  readonly stateLoss?: boolean;
  /** Records the answers, and also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Clients submit the `values` operations, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
}

export const primaryBackupOnDisk = (constants: PrimaryBackupOnDisk) => {
  const { servers, views, operations, values, stateLoss = false, requests = false, refines = requests } = constants;
  const Server = ids("server", servers);
  const View = range(1, views);
  const ViewOrNone = range(0, views);
  const Length = range(0, operations);
  const Operation = range(0, values - 1);
  const Log = listOf(Operation, { atMost: operations });

  const ServerState = record({
    // On disk.
    view: ViewOrNone,
    log: Log,

    // In memory.
    /** The number of the last operation that a primary has forwarded. It is null for other servers, and after a restart. */
    forwarded: optional(Length),
  });

  const ViewState = record({
    primary: optional(Server),
    backup: optional(Server),
    isAcknowledged: boolean,
    /** The length of the primary's log when it entered the view. That much is the state that it gives the backup. */
    start: optional(Length),
    /** That state, followed by the operations that the primary has forwarded. */
    log: Log,
    /** How much of this log the backup has acknowledged. It is null until the backup has the state. */
    stored: optional(Length),
  });

  const state = {
    /** The number of the latest view, and the servers of the last acknowledged one. */
    viewServer: record({ latest: ViewOrNone, holders: setOf(Server) }),
    view: mapOf(View, ViewState),
    server: mapOf(Server, ServerState),
    /** The longest log from which a primary has answered clients. */
    answered: Log,
    /** For a server that has lost its state, the view that was then the latest. For the others, 0. */
    ...given(stateLoss, () => ({ lostIn: mapOf(Server, ViewOrNone) })),
  };
  type State = Read<typeof state>;
  type S = Id<"server">;

  const viewOf = (s: State, p: S) => s.view[s.server[p].view];
  const isPrimary = (s: State, { p }: { p: S }) => s.server[p].view > 0 && viewOf(s, p).primary === p;
  const isAcknowledged = (s: State, { p }: { p: S }) => viewOf(s, p).isAcknowledged;
  const isLater = (s: State, { p, v }: { p: S; v: number }) => v > s.server[p].view && v <= s.viewServer.latest;
  const isNext = (s: State, { p, op }: { p: S; op: number }) => viewOf(s, p).log[s.server[p].log.length] === op;
  const hasExecuted = (s: State, p: S, op: number) => s.server[p].log.lastIndexOf(op) >= 0;
  const lacksState = (s: Pick<State, "lostIn">, p: S) => stateLoss && s.lostIn[p] > 0;

  /**
   * A backup that has lost its state may receive a duplicate of its view's transfer, and cannot tell that it has missed
   * operations. It then accepts any of the view's operations. That is safe only because it does not become the primary.
   */
  const isNextOrLacksState = (s: State, step: { p: S; op: number }) =>
    lacksState(s, step.p)
      ? viewOf(s, step.p).log.includes(step.op) && !s.server[step.p].log.includes(step.op)
      : isNext(s, step);

  const protocol = spec({
    name: "primary-backup-on-disk",

    state,

    symmetric: [Server],

    init: {
      viewServer: { latest: 0, holders: [] },
      view: { primary: null, backup: null, isAcknowledged: false, start: null, log: [], stored: null },
      server: { view: 0, log: [], forwarded: null },
      answered: [],
      ...given(stateLoss, () => ({ lostIn: 0 })),
    },

    boundConditions: ["room"],

    actions: {
      // The view server.

      /** The new view may have the same servers as the last one, which is how a restarted primary continues. */
      changeView: {
        params: { primary: Server, backup: optional(Server) },
        guard: {
          room: (s) => s.viewServer.latest < views,
          distinct: (_, { primary, backup }) => primary !== backup,
          /** Before the first acknowledged view there is no state to lose. */
          hasState: ({ viewServer: { holders } }, { primary }) => holders.size === 0 || holders.has(primary),
        },
        effect: (s, { primary, backup }) => {
          s.viewServer.latest++;
          s.view[s.viewServer.latest].primary = primary;
          s.view[s.viewServer.latest].backup = backup;
        },
      },

      acknowledgeView: {
        params: { v: View },
        guard: {
          latest: (s, { v }) => v === s.viewServer.latest && !s.view[v].isAcknowledged,
          backupHasState: (s, { v }) => s.view[v].backup === null || s.view[v].stored !== null,
        },
        effect: (s, { v }) => {
          const { primary, backup } = s.view[v];
          s.view[v].isAcknowledged = true;
          s.viewServer.holders.clear();
          for (const p of [primary, backup]) if (p !== null) s.viewServer.holders.add(p);
        },
      },

      // View changes.

      /** A primary or a spare enters a view, which need not be the latest. */
      enterView: {
        params: { p: Server, v: View },
        by: "p",
        guard: {
          later: isLater,
          notBackup: (s, { p, v }) => s.view[v].backup !== p,
          ...given(stateLoss, () => ({
            /** Before the first acknowledged view there is no state to lose. */
            keptState: (s: State, { p, v }: { p: S; v: number }) =>
              s.view[v].primary !== p || !lacksState(s, p) || (s.viewServer.holders.size === 0 && s.view[v].start === null),
          })),
        },
        effect: (s, { p, v }) => {
          const { log } = s.server[p];
          s.server[p].view = v;
          s.server[p].forwarded = s.view[v].primary === p ? log.length : null;
          if (s.view[v].primary !== p) return;
          s.view[v].start = log.length;
          s.view[v].log = [...log];
          if (stateLoss) s.lostIn[p] = 0;
        },
      },

      installState: {
        params: { p: Server, v: View },
        by: "p",
        guard: {
          later: isLater,
          backup: (s, { p, v }) => s.view[v].backup === p,
          sent: (s, { v }) => s.view[v].start !== null,
          /** A server that has lost its view asks the view server for it, and so ignores the transfers of earlier views. */
          ...given(stateLoss, () => ({ notStale: (s: State, { p, v }: { p: S; v: number }) => v >= s.lostIn[p] })),
        },
        effect: (s, { p, v }) => {
          const { start, log } = s.view[v];
          s.server[p].view = v;
          s.server[p].log = log.slice(0, start ?? 0);
          s.server[p].forwarded = null;
          if (lacksState(s, p) && s.view[v].stored !== null) return;
          s.view[v].stored = start;
          if (stateLoss) s.lostIn[p] = 0;
        },
      },

      // Operations.

      forward: {
        params: { p: Server, op: Operation },
        by: "p",
        guard: {
          primary: isPrimary,
          notRestarted: (s, { p }) => s.server[p].forwarded !== null,
          acknowledged: isAcknowledged,
          room: (s, { p }) => s.server[p].forwarded !== operations,
        },
        effect: (s, { p, op }) => {
          const { view, forwarded } = s.server[p];
          s.view[view].log.splice(forwarded ?? 0, 1, op);
          s.server[p].forwarded = (forwarded ?? 0) + 1;
        },
      },

      /** The backup executes the next operation of its own view. It ignores those of other views. */
      accept: {
        params: { p: Server, op: Operation },
        by: "p",
        guard: {
          backup: (s, { p }) => s.server[p].view > 0 && viewOf(s, p).backup === p,
          next: stateLoss ? isNextOrLacksState : isNext,
        },
        effect: (s, { p, op }) => {
          const { view, log } = s.server[p];
          log.push(op);
          const accepted = s.view[view];
          accepted.stored = lacksState(s, p) ? Math.max(accepted.stored ?? 0, accepted.log.lastIndexOf(op) + 1) : log.length;
        },
      },

      execute: {
        params: { p: Server, op: Operation },
        by: "p",
        guard: {
          primary: isPrimary,
          next: isNext,
          accepted: (s, { p }) => viewOf(s, p).backup === null || (viewOf(s, p).stored ?? 0) > s.server[p].log.length,
        },
        effect: (s, { p, op }) => {
          s.server[p].log.push(op);
        },
      },

      /** A primary may answer any operation in its log, including a retry of one from an earlier view. */
      answer: {
        params: { p: Server },
        by: "p",
        guard: { primary: isPrimary, acknowledged: isAcknowledged },
        effect: (s, { p }) => {
          s.answered.push(...s.server[p].log.slice(s.answered.length));
        },
      },

      restart: {
        role: "fault",
        environment: true,
        params: { p: Server },
        effect: (s, { p }) => {
          s.server[p].forwarded = null;
        },
      },

      loseState: {
        when: stateLoss,
        role: "fault",
        environment: true,
        params: { p: Server },
        effect: (s, { p }) => {
          s.server[p] = { view: 0, log: [], forwarded: null };
          s.lostIn[p] = s.viewServer.latest;
        },
      },
    },

    invariants: {
      /** Every primary that can answer, deposed or not, agrees with all answers so far. */
      singleCopy: (s) =>
        Server.every((p) => !isPrimary(s, { p }) || !isAcknowledged(s, { p }) || agree(s.server[p].log, s.answered)),

      /** Every server that could be the next primary has all answered operations on disk. */
      answeredSurvives: (s) =>
        Server.every((p) => !s.viewServer.holders.has(p) || lacksState(s, p) || isPrefix(s.answered, s.server[p].log)),
    },

    witnesses: {
      /** A server that was not the first primary has taken over with operations, and all have been answered. */
      takenOver: (s) =>
        s.answered.length === operations &&
        View.some((v) => s.view[v].isAcknowledged && s.view[v].primary !== s.view[1].primary && (s.view[v].start ?? 0) > 0),

      /** A backup lost its state, installed a duplicate of the transfer, and has accepted an operation after missing one. */
      acceptsAfterGap: when(stateLoss && operations > 1 && values > 1, (s) =>
        Server.some((p) => lacksState(s, p) && s.server[p].view > 0 && !isPrefix(s.server[p].log, viewOf(s, p).log)),
      ),
    },

    reasons: {
      installState: { backup: "This server is not the view's backup. Several backups in one view are not supported." },
      execute: {
        next: "This is not the next request that was forwarded. Reads that bypass the backup are not supported.",
        accepted: "The backup has not accepted this request. Asynchronous backups are not supported.",
      },
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      acknowledgeView: (s, { v }) => s.view[v].isAcknowledged,
      enterView: (s, { p, v }) => s.server[p].view === v && s.view[v].backup !== p,
      installState: (s, { p, v }) => s.server[p].view === v && s.view[v].backup === p,
      accept: (s, { p, op }) => s.server[p].view > 0 && viewOf(s, p).backup === p && hasExecuted(s, p, op),
      execute: (s, { p, op }) => isPrimary(s, { p }) && hasExecuted(s, p, op),
    },
  });

  // A backup executes operations that may never be committed, so only what a server answers from counts as applied.
  const withAnswers = observeClients(refines, protocol, {
    state: { answeredFrom: mapOf(Server, Log) },
    init: { answeredFrom: [] },
    on: {
      answer: (observed, s, { p }) => {
        observed.answeredFrom[p] = [...s.server[p].log];
      },
    },
    refines: {
      replicatedLog: refinesLog(refines, Server, { entries: operations, commands: values }, (s) => ({
        log: s.answered,
        applied: (p) => s.observed.answeredFrom[p],
      })),
    },
  });

  return serveRequests(requests, withAnswers, {
    commands: values,
    guards: {
      forward: {
        submitted: (s, { op }) => isSubmitted(s, op),
        /** A client may retry with any primary. */
        notInLog: (s, { p, op }) => !viewOf(s, p).log.includes(op),
      },
    },
    isCommitted: (s, command) => s.answered.includes(command),
  });
};

type PrimaryBackupState = Read<ReturnType<typeof primaryBackupOnDisk>["state"]>;

primaryBackupOnDisk.followDefaults = { views: 250, operations: 10_000, values: 100_000, stateLoss: true };
primaryBackupOnDisk.followOptions = {
  // The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
  invariants: "end",
  grows: {
    views: (s: PrimaryBackupState) => s.viewServer.latest,
    operations: (s: PrimaryBackupState) => Math.max(...Object.values(s.server).map(({ forwarded }) => forwarded ?? 0)),
    values: (s: PrimaryBackupState) => Math.max(...Object.values(s.server).map(({ log }) => log.at(-1) ?? 0)),
  },
} as const;
