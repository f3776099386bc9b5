/**
 * Primary-backup replication. A primary serves the clients, a backup executes everything that the
 * primary does, and a view server assigns the roles. If the primary fails, its backup takes over
 * and a spare becomes the new backup. A deposed primary cannot serve, because its backup is in a
 * later view and refuses its operations.
 *
 * The view server (view-server.ts) is a state machine on a Raft group with a member on every node,
 * so it survives the loss of any minority. failure-detection.ts asks it for a new view,
 * view-change.ts moves a server into that view, operations.ts handles requests within a view, and
 * schema.ts declares messages and state.
 *
 * Source:     Budhiraja, Marzullo, Schneider and Toueg, "The Primary-Backup Approach", in Mullender
 *             (ed.), "Distributed Systems", 2nd edition, 1993.
 * Spec:       specs/consensus/primary-backup/primary-backup.ts. The spec's view server waits until a view is
 *             acknowledged. This one remembers who had the state before, so it can replace a new
 *             backup that fails at once, and the primary waits for the acknowledgement instead.
 *             primary-backup-on-disk.ts specifies that, and runs are checked against it.
 * Simplified: The nodes are fixed. Reads are treated like all other operations.
 *
 * conformance/ maps the code to the spec. Start at its plan of random runs,
 * primary-backup-plan.mapping.ts.
 */

import { dictionary } from "../../kit/fields.ts";
import { applyOnce } from "../../kit/log/sessions.ts";
import {
  handleSnapshotPart,
  handleSnapshotPartAck,
  sendSnapshot,
} from "../../kit/log/snapshot-transfer.ts";
import {
  applySnapshotPart,
  loadReplica,
  type SavedReplica,
  type StreamParts,
  saveReplica,
} from "../../kit/log/snapshots.ts";
import { toLoggedCommand } from "../../kit/machine/versions.ts";
import { type Protocol, protocol } from "../../kit/protocol.ts";
import type { Tagged, Variants } from "../../kit/schema.ts";
import type {
  AnyStateMachine,
  MachineSchema,
  StateMachine,
  WithResultTypes,
} from "../../kit/state-machine.ts";
import {
  detectFailures,
  recordResponse,
  reportAliveDuringTransfer,
  watchBackup,
  watchMajority,
} from "./failure-detection.ts";
import {
  acceptRequest,
  continueResending,
  deliverResult,
  executeUpTo,
  expireRequests,
  resendRequests,
  submitRequest,
} from "./operations.ts";
import { backupHandlers } from "./restore.ts";
import {
  createPrimaryBackupSchema,
  getViewServerState,
  type ServerState,
  viewGroup,
} from "./schema.ts";
import {
  advancePrimary,
  asViewGroupNode,
  installState,
  observeView,
  resetForView,
} from "./view-change.ts";

const createInitialState = (
  machine: AnyStateMachine,
  config: never,
  self: string,
): ServerState => ({
  self,
  views: viewGroup.initial(config, self),
  view: { number: 0, primary: null, backup: null },
  done: 0,
  machine: machine.initial(),
  answered: dictionary(),
  waiting: dictionary(),
  known: 0,
  isRestarted: false,
  isReady: false,
  forwarded: {},
  numbers: dictionary(),
  resentUpTo: null,
  next: 1,
});

const createSnapshot = ({ done }: ServerState, { machine, answered }: SavedReplica) => ({
  done,
  machine,
  answered,
});

const roleIn = ({ primary, backup }: ServerState["view"], self: string): string =>
  primary === self ? "primary" : backup === self ? "backup" : "spare";

const createPrimaryBackup = (machine: AnyStateMachine) =>
  protocol(
    {
      name: `primary-backup-${machine.name}`,
      version: 1,
      schema: createPrimaryBackupSchema(machine),
      repeatable: true,
    },
    {
      initial: (config, self) => createInitialState(machine, config as never, self),
      start: (node) => {
        const { state, self, config } = node;
        resetForView(state);
        state.isRestarted = state.view.primary === self;
        viewGroup.start?.(asViewGroupNode(node));
        node.expireIn({ type: "watch" }, config.watch);
      },
      replicas: (state) => [
        {
          machine,
          state,
          index: () => state.done,
          isLeader: () => state.view.primary === state.self,
          epochAt: () => state.view.number,
          holders: () => [state.view.primary, state.view.backup].filter((id) => id !== null),
        },
      ],

      isRedundant: () => true,

      apply: {
        views: ({ views }, { record }) => viewGroup.apply[record.type](views, record as never),
        View: (state, { view }) => {
          state.view = view;
        },
        State: (state, { view, snapshot }) => {
          Object.assign(state, loadReplica(state, machine, snapshot), {
            view,
            done: snapshot.done,
          });
        },
        SnapshotPart: (state, part) => applySnapshotPart(state, machine, part),
        Operation: (state, { request, command }) => {
          state.done++;
          applyOnce(state, machine, request, command);
        },
      },
      *checkpoint(state, stream?: StreamParts) {
        for (const record of viewGroup.checkpoint(state.views))
          yield { type: "views", of: 0, record: record as Tagged };
        const snapshot = createSnapshot(state, saveReplica(state, machine, stream));
        yield { type: "State", view: state.view, snapshot };
      },

      serve: (node, command, request) =>
        submitRequest(node, toLoggedCommand(machine, command), request),

      receive: {
        views: (node, { message }, from) => {
          viewGroup.receive[message.type](asViewGroupNode(node), message as never, from);
          observeView(node);
        },

        // View change. The backup must have the state before the primary serves.
        NewView: (node, { number }, from) => {
          const { view } = node.state;
          if (number === view.number) node.send(from, { type: "HasState", number });
          if (number > view.number) node.send(from, { type: "NeedsState", number });
        },
        NeedsState: (node, { number }, from) => {
          const { state } = node;
          const { view, isReady, isRestarted } = state;
          recordResponse(node, from);
          if (number === view.number && !isReady && !isRestarted)
            sendSnapshot(
              node,
              from,
              { index: state.done, logBase: state.done, leadership: { view } },
              (saved) => ({
                type: "State" as const,
                view,
                snapshot: createSnapshot(state, saved),
              }),
            );
        },
        State: (node, transfer, from) => installState(node, transfer, from),
        SnapshotPart: (node, part, from) =>
          handleSnapshotPart(
            node,
            part,
            from,
            getViewServerState(node.state).view.primary,
            (transfer) => installState(node, transfer, from),
          ),
        SnapshotPartAck: (node, ack, from) => {
          recordResponse(node, from);
          handleSnapshotPartAck(node, ack, from);
        },
        HasState: (node, { number }, from) => {
          const { state } = node;
          if (number !== state.view.number || state.isReady || state.isRestarted) return;
          recordResponse(node, from);
          state.isReady = true;
          advancePrimary(node);
        },

        // Operations.
        Ask: (node, request, from) => acceptRequest(node, request, from),
        Forward: (node, { number, at, request, command }, from) => {
          const { state } = node;
          if (number !== state.view.number) return;
          if (at === state.done + 1) node.append({ type: "Operation", request, command });
          node.send(from, { type: "Accepted", number, at: state.done });
        },
        Accepted: (node, { number, at }, from) => {
          if (number !== node.state.view.number || !node.state.isReady) return;
          recordResponse(node, from);
          executeUpTo(node, at);
          continueResending(node);
        },
        Answer: (node, { request, result }) => deliverResult(node, request, result),
      },

      expire: {
        views: (node, { timer }) => {
          viewGroup.expire[timer.type](asViewGroupNode(node), timer as never);
          observeView(node);
        },
        watch: (node) => {
          node.expireIn({ type: "watch" }, node.config.watch);
          reportAliveDuringTransfer(node);
          detectFailures(node);
          watchBackup(node);
          watchMajority(node);
          advancePrimary(node);
          expireRequests(node);
          resendRequests(node);
        },
      },
      isServing: (state) => getViewServerState(state).isAcknowledged,
      backup: backupHandlers,
      leadership: (state) => {
        const { view, isAcknowledged } = getViewServerState(state);
        // Without contact with the view server, this view may have been replaced.
        const isCurrent = isAcknowledged && state.views.leader !== null;
        return {
          role: roleIn(view, state.self),
          leader: isCurrent ? view.primary : null,
          term: view.number,
        };
      },
      status: ({ self, view, done }) => ({
        role: roleIn(view, self),
        also: {
          view: view.number,
          primary: view.primary ?? "none",
          backup: view.backup ?? "none",
          done,
        },
      }),
    },
  );

/** Replicates a state machine on a primary and a backup. Pass it to `start` or `connect`. */
export const primaryBackup = <Q extends Variants, A extends Variants, S, R = unknown>(
  machine: StateMachine<Q, A, S> & WithResultTypes<R>,
): Protocol<MachineSchema<Q, A> & WithResultTypes<R>, ServerState> =>
  createPrimaryBackup(machine) as unknown as Protocol<
    MachineSchema<Q, A> & WithResultTypes<R>,
    ServerState
  >;
