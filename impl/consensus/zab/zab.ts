/**
 * Zab, ZooKeeper's atomic broadcast: a replicated history of transactions that drives a state
 * machine on each node. Each leader begins an epoch. A majority promises to follow no older leader
 * (discovery) and adopts the leader's history (synchronisation), before the leader proposes
 * anything new (broadcast).
 *
 * A node that has no leader asks the others for votes. It wins only if its history is at least as
 * recent as those of a majority.
 *
 * This file has the handlers, which call leader.ts and follower.ts. history.ts has the log, and
 * schema.ts declares messages and state.
 *
 * Source:     Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup
 *             systems", DSN 2011.
 * Spec:       specs/consensus/zab/zab.ts and zab-recovery.ts, with the same names. The specs send a
 *             whole history in one message. Runs are checked against zab-on-disk.ts.
 * Simplified: The membership is fixed. Reads are transactions too.
 *
 * conformance/ maps the code to the spec. Start at its plan of random runs, zab-plan.mapping.ts.
 */

import { dictionary } from "../../kit/fields.ts";
import { logForwarder } from "../../kit/log/forwarding.ts";
import { requestKey } from "../../kit/log/sessions.ts";
import { handleSnapshotPart, handleSnapshotPartAck } from "../../kit/log/snapshot-transfer.ts";
import { applySnapshotPart, type StreamParts, saveReplica } from "../../kit/log/snapshots.ts";
import { toLoggedCommand } from "../../kit/machine/versions.ts";
import { type Protocol, protocol } from "../../kit/protocol.ts";
import type { Variants } from "../../kit/schema.ts";
import type {
  AnyStateMachine,
  MachineSchema,
  StateMachine,
  WithResultTypes,
} from "../../kit/state-machine.ts";
import { isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";
import { createBackupHandlers } from "./backup.ts";
import {
  acceptEpoch,
  answerHeartbeat,
  createSnapshot,
  deliver,
  enterBroadcast,
  installSnapshot,
  onNewLeader,
  onSnapshot,
  sendAckEpoch,
} from "./follower.ts";
import { emptyHistory, isMoreRecent, lastZxid, putAfter, transactionsAfter } from "./history.ts";
import {
  beginEpoch,
  checkQuorum,
  getRecency,
  isEpochLeader,
  onAck,
  onAckEpoch,
  propose,
  sendHeartbeat,
  startElection,
  stopLeading,
} from "./leader.ts";
import { createZabSchema, isMajority, type ZabState } from "./schema.ts";

const createInitialState = (machine: AnyStateMachine): ZabState => ({
  acceptedEpoch: ZERO_BALLOT,
  currentEpoch: ZERO_BALLOT,
  history: emptyHistory(),
  delivered: 0,
  machine: machine.initial(),
  answered: dictionary(),
  phase: "election",
  leader: null,
  round: 0,
  votes: [],
  waiting: dictionary(),
  followers: {},
  start: 0,
  committed: 0,
  proposed: dictionary(),
});

const createZab = (machine: AnyStateMachine) =>
  protocol(
    { name: `zab-${machine.name}`, version: 1, schema: createZabSchema(machine), repeatable: true },
    {
      initial: () => createInitialState(machine),
      start: (node) => node.expireIn({ type: "election" }, node.config.election),
      replicas: (state) => [
        {
          machine,
          state,
          index: () => state.delivered,
          isLeader: () => state.phase === "broadcast" && Object.keys(state.followers).length > 0,
          hasUnappliedEntries: () => state.delivered < lastZxid(state.history).at,
          lastIndex: () => lastZxid(state.history).at,
        },
      ],

      isRedundant: () => true,

      apply: {
        AcceptedEpoch: (state, { epoch }) => {
          state.acceptedEpoch = epoch;
        },
        CurrentEpoch: (state, { epoch }) => {
          state.currentEpoch = epoch;
        },
        History: ({ history }, { after, transactions }) => putAfter(history, after, transactions),
        SnapshotPart: (state, part) => applySnapshotPart(state, machine, part),
        Delivered: (state, { snapshot, transactions }) =>
          installSnapshot(state, machine, snapshot, transactions),
      },
      *checkpoint(state, stream?: StreamParts) {
        const { history, delivered, currentEpoch, acceptedEpoch } = state;
        yield {
          type: "Delivered",
          snapshot: createSnapshot(state, saveReplica(state, machine, stream)),
          transactions: transactionsAfter(history, delivered),
        };
        yield { type: "CurrentEpoch", epoch: currentEpoch };
        yield { type: "AcceptedEpoch", epoch: acceptedEpoch };
      },

      serve: (node, command, request) =>
        logForwarder.submit(node, { request, command: toLoggedCommand(machine, command) }),

      receive: {
        // Election.
        Looking: (node, candidate, from) => {
          const { state } = node;
          if (state.phase === "election" && !isMoreRecent(getRecency(state), candidate))
            node.send(from, { type: "Vote" }, { early: true });
        },
        Vote: (node, _, from) => {
          const { phase, votes } = node.state;
          if (phase !== "election" || votes.includes(from)) return;
          votes.push(from);
          if (isMajority(node, votes.length)) beginEpoch(node);
        },

        // Discovery.
        NewEpoch: (node, { epoch }, from) => {
          const { state } = node;
          if (isBefore(state.acceptedEpoch, epoch)) {
            node.append({ type: "AcceptedEpoch", epoch });
            stopLeading(state, "discovery");
          }
          if (acceptEpoch(node, epoch, from)) sendAckEpoch(node, epoch, from);
        },
        AckEpoch: (node, message, from) => onAckEpoch(node, message, from),
        Conflict: (node, { acceptedEpoch }) => {
          const { state } = node;
          state.round = Math.max(state.round, acceptedEpoch.round);
          if (isEpochLeader(node) && isBefore(state.acceptedEpoch, acceptedEpoch))
            startElection(node);
        },

        // Synchronisation.
        NewLeader: (node, message, from) => {
          if (acceptEpoch(node, message.epoch, from)) onNewLeader(node, message, from);
        },
        Snapshot: (node, message, from) => {
          if (acceptEpoch(node, message.epoch, from)) onSnapshot(node, message, from);
        },
        SnapshotPart: (node, part, from) =>
          handleSnapshotPart(node, part, from, node.state.acceptedEpoch.leader, (message) => {
            if (acceptEpoch(node, message.epoch, from)) onSnapshot(node, message, from);
          }),
        SnapshotPartAck: handleSnapshotPartAck,
        AckLeader: (node, message, from) => onAck(node, message, from),

        // Broadcast.
        Ask: (node, pending) => {
          const { answered, proposed, phase } = node.state;
          const { request } = pending;
          const isKnown =
            answered[request.session]?.[request.seq] !== undefined ||
            requestKey(request) in proposed;
          if (phase === "broadcast" && isEpochLeader(node) && !isKnown) propose(node, pending);
        },
        Propose: (node, { epoch, after, transactions }, from) => {
          const { state } = node;
          if (!acceptEpoch(node, epoch, from) || !isSame(state.currentEpoch, epoch)) return;
          const { at } = lastZxid(state.history);
          // An earlier proposal was lost. The leader will resend it.
          if (after > at) return;
          const unseen = transactions.slice(at - after);
          if (unseen.length > 0) node.append({ type: "History", after: at, transactions: unseen });
          node.send(from, { type: "Ack", epoch, upTo: at + unseen.length });
        },
        Ack: (node, message, from) => onAck(node, message, from),
        Commit: (node, { epoch, upTo }, from) => {
          const { state } = node;
          if (!acceptEpoch(node, epoch, from) || !isSame(state.currentEpoch, epoch)) return;
          enterBroadcast(node, from);
          const hasDelivered = deliver(node, machine, upTo);
          // A Commit with nothing new is a heartbeat.
          if (!hasDelivered && from !== node.self) answerHeartbeat(node, epoch, from);
        },
      },

      expire: {
        election: (node) => {
          if (checkQuorum(node)) node.expireIn({ type: "election" }, node.config.election);
          else startElection(node);
        },
        heartbeat: (node) => sendHeartbeat(node),
        askAgain: (node) => logForwarder.retry(node),
      },
      isServing: ({ leader }) => leader !== null,
      backup: createBackupHandlers(machine),
      leadership: ({ phase, leader, acceptedEpoch, followers }) => {
        const term = acceptedEpoch.round;
        if (phase !== "broadcast") return { role: phase, leader: null, term };
        return { role: Object.keys(followers).length > 0 ? "leader" : "follower", leader, term };
      },
      status: ({ phase, leader, acceptedEpoch, delivered, followers, history }) => {
        const behind = Object.entries(followers).map(([id, { has }]) => [
          id,
          lastZxid(history).at - has,
        ]);
        return {
          role: phase !== "broadcast" ? phase : behind.length > 0 ? "leader" : "follower",
          ...(behind.length > 0 && { behind: Object.fromEntries(behind) }),
          also: { leader: leader ?? "none", epoch: acceptedEpoch.round, delivered },
        };
      },
    },
  );

/** Replicates a state machine with Zab. Pass the result to `start` or `connect`. */
export const zab = <Q extends Variants, A extends Variants, S, R = unknown>(
  machine: StateMachine<Q, A, S> & WithResultTypes<R>,
): Protocol<MachineSchema<Q, A> & WithResultTypes<R>, ZabState> =>
  createZab(machine) as unknown as Protocol<MachineSchema<Q, A> & WithResultTypes<R>, ZabState>;
