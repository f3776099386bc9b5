/**
 * Zab, the protocol of ZooKeeper: a history of transactions, the same on all nodes, that drives a state machine on each. Each leader
 * begins an epoch. A majority promises to follow no older leader (discovery) and takes over the leader's history (synchronisation),
 * before the leader proposes anything of its own (broadcast).
 *
 * A node that hears no leader asks the others for their votes. Only one whose history is as recent as those of a majority gets them.
 *
 * Source:     Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011.
 * Spec:       specs/consensus/zab.ts and zab-recovery.ts, with the same names. There a whole history is one message.
 * Simplified: The members are fixed. Reads are transactions, too.
 */
import { dictionary } from "../../kit/fields.ts";
import { logForwarder } from "../../kit/log/forwarding.ts";
import { requestKey } from "../../kit/log/sessions.ts";
import { type Protocol, protocol } from "../../kit/protocol.ts";
import type { Variants } from "../../kit/schema.ts";
import type { AnyStateMachine, MachineSchema, StateMachine } from "../../kit/state-machine.ts";
import { isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";
import {
  acceptEpoch,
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
  ...{ acceptedEpoch: ZERO_BALLOT, currentEpoch: ZERO_BALLOT, history: emptyHistory() },
  ...{ delivered: 0, machine: machine.initial(), answered: dictionary() },
  ...{ phase: "election", leader: null, round: 0, votes: [], waiting: dictionary() },
  ...{ followers: {}, start: 0, committed: 0, proposed: dictionary() },
});

const createZab = (machine: AnyStateMachine) =>
  protocol(
    { name: `zab-${machine.name}`, version: 1, schema: createZabSchema(machine), repeatable: true },
    {
      initial: () => createInitialState(machine),
      start: (node) => node.expireIn({ type: "election" }, node.config.election),

      apply: {
        AcceptedEpoch: (state, { epoch }) => {
          state.acceptedEpoch = epoch;
        },
        CurrentEpoch: (state, { epoch }) => {
          state.currentEpoch = epoch;
        },
        History: ({ history }, { after, transactions }) => putAfter(history, after, transactions),
        Delivered: (state, { snapshot, transactions }) =>
          installSnapshot(state, machine, snapshot, transactions),
      },
      *checkpoint(state) {
        const { history, delivered, currentEpoch, acceptedEpoch } = state;
        yield {
          type: "Delivered",
          snapshot: createSnapshot(state),
          transactions: transactionsAfter(history, delivered),
        };
        yield { type: "CurrentEpoch", epoch: currentEpoch };
        yield { type: "AcceptedEpoch", epoch: acceptedEpoch };
      },

      serve: (node, command, request) => logForwarder.submit(node, { request, command }),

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
        AckEpoch: (node, promised, from) => onAckEpoch(node, promised, from),
        Conflict: (node, { acceptedEpoch }) => {
          const { state } = node;
          state.round = Math.max(state.round, acceptedEpoch.round);
          if (isEpochLeader(node) && isBefore(state.acceptedEpoch, acceptedEpoch))
            startElection(node);
        },

        // Synchronisation.
        NewLeader: (node, part, from) => {
          if (acceptEpoch(node, part.epoch, from)) onNewLeader(node, part, from);
        },
        Snapshot: (node, part, from) => {
          if (acceptEpoch(node, part.epoch, from)) onSnapshot(node, part, from);
        },
        AckLeader: (node, message, from) => onAck(node, message, from),

        // Broadcast.
        Ask: (node, asked) => {
          const { answered, proposed, phase } = node.state;
          const { request } = asked;
          const isKnown =
            answered[request.session]?.[request.seq] !== undefined ||
            requestKey(request) in proposed;
          if (phase === "broadcast" && isEpochLeader(node) && !isKnown) propose(node, asked);
        },
        Propose: (node, { epoch, after, transactions }, from) => {
          const { state } = node;
          if (!acceptEpoch(node, epoch, from) || !isSame(state.currentEpoch, epoch)) return;
          const { at } = lastZxid(state.history);
          // Something before it was lost, and will come again.
          if (after > at) return;
          const fresh = transactions.slice(at - after);
          if (fresh.length > 0) node.append({ type: "History", after: at, transactions: fresh });
          node.send(from, { type: "Ack", epoch, upTo: at + fresh.length });
        },
        Ack: (node, message, from) => onAck(node, message, from),
        Commit: (node, { epoch, upTo }, from) => {
          const { state } = node;
          if (!acceptEpoch(node, epoch, from) || !isSame(state.currentEpoch, epoch)) return;
          enterBroadcast(node, from);
          const isNews = deliver(node, machine, upTo);
          // A heartbeat: the leader wants to know who follows it, and how far.
          if (!isNews && from !== node.self)
            node.send(from, { type: "Ack", epoch, upTo: lastZxid(state.history).at });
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
      standing: ({ phase, leader, acceptedEpoch, delivered, followers, history }) => {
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

/** Zab that carries this state machine. */
export const zab = <Q extends Variants, A extends Variants, S>(
  machine: StateMachine<Q, A, S>,
): Protocol<MachineSchema<Q, A>, ZabState> =>
  createZab(machine) as unknown as Protocol<MachineSchema<Q, A>, ZabState>;
