/**
 * Two-phase commit with recovery. A coordinator moves money between stores, each with its own
 * accounts, locks and log. A transfer is atomic even if nodes crash and messages are lost. A store
 * that stays in doubt takes over from an unresponsive coordinator, if the other stores agree.
 *
 * Coordinator and stores are one protocol, because they share a wire format and a cluster. A node's
 * name determines its role. This file dispatches each input to the code for that role:
 *
 * - requests.ts takes client commands, using validation.ts and deduplication.ts.
 * - coordinator.ts and participant.ts run the two phases.
 * - termination.ts gets a store out of doubt.
 * - records.ts replays and checkpoints the log.
 * - store-replacement.ts and coordinator-replacement.ts replace a node that lost its disk.
 *
 * schema.ts and state.ts declare the data, and embedded.ts is the API for programs.
 *
 * The code asks rules.ts at each of the protocol's decisions. For example, where the coordinator
 * calls `rules.everyoneVoted(votes, stores)`, the rule is `votes.length >= stores.length`. These
 * hooks let a test seed a bug: it replaces one rule, and requires that a check notices. A node uses
 * `commitRules` unless it is given others, so read those beside the code.
 *
 * Spec:   specs/commit/two-phase-commit/recovery/, for one transaction. It names the sources.
 * Beyond: Many transactions, whose ids are never reused (the `started` record) and which stores
 *         eventually forget (`low` in Prepare). Account data, with no-wait locks that rule out
 *         deadlock. Redo values in the log, checkpoints, and retried client requests. The work
 *         arrives with Prepare, so a store cannot abort before that message.
 */

import { protocol } from "../../kit/protocol.ts";
import { frozenSchema } from "../../kit/schema.ts";
import type { NodeId } from "../../runtime/core.ts";
import { type CommitOptions, commitConfig } from "./config.ts";
import { endIfDone, onAck, onInquiry, onTimeout, onVote, startCoordinator } from "./coordinator.ts";
import {
  advanceReplacement,
  createCoordinatorReplacementRecord,
  isFencedOff,
  listUndecided,
  onFence,
  onReport,
  releasePresumed,
} from "./coordinator-replacement.ts";
import { NO_FORGOTTEN_IDS } from "./deduplication.ts";
import type { CoordinatorNode, ParticipantNode, SiteNode } from "./node.ts";
import { onDecision, onPrepare, startParticipant } from "./participant.ts";
import { apply, checkpoint, needsCheckpoint, streamCheckpoint } from "./records.ts";
import { onRetryTimeout, onStoreRequest, onTransfer } from "./requests.ts";
import type { Message } from "./schema.ts";
import { commitSchema, isCommand, isMessage, isResult } from "./schema.ts";
import type { Site } from "./state.ts";
import {
  createStoreReplacementRecord,
  isControlId,
  onNextId,
  requestNextId,
  sendNextId,
} from "./store-replacement.ts";
import {
  onAgreement,
  onAnswer,
  onInDoubtTimeout,
  onStoreInquiry,
  onTakeOver,
} from "./termination.ts";
import { parseKey, type TransactionKey } from "./transaction-id.ts";

const isCoordinator = ({ state }: SiteNode): boolean => state.role === "coordinator";
const isJoining = ({ state }: SiteNode): boolean =>
  state.role === "participant" && state.joining !== undefined;
// These casts are safe, because `refuses` lets a message through only to the role that it is for.
const asCoordinator = (node: SiteNode) => node as CoordinatorNode;
const asStore = (node: SiteNode) => node as ParticipantNode;

const JOINING_REASON = "this store replaces a lost one, and waits for the coordinator";

/** Two-phase commit as a kit protocol. `startCommitNode` runs it, and adds resource managers. */
export const commit = protocol(
  {
    name: "two-phase-commit",
    version: 3,
    schema: frozenSchema(commitSchema),
    configure: (options: CommitOptions & { readonly nodes: readonly NodeId[] }) => ({
      ...commitConfig(options),
      nodes: options.nodes,
    }),
    checks: { isMessage, isCommand, isResult },
    repeatable: true,
    shares: true,
  },
  {
    initial: (config, self): Site => {
      if (self === config.coordinator) {
        const remembered = { young: {}, size: 0, old: {}, gone: NO_FORGOTTEN_IDS };
        return {
          role: "coordinator",
          config,
          start: 0,
          startedAt: null,
          begun: 0,
          transactions: {},
          waiting: {},
          inherited: {},
          remembered,
        };
      }
      if (config.participants.includes(self))
        return {
          role: "participant",
          config,
          accounts: {},
          transactions: {},
          doubts: {},
          low: { start: 0, number: 0 },
        };
      const all = [config.coordinator, ...config.participants].join(", ");
      throw new RangeError(
        `${JSON.stringify(self)} is not a node of this cluster. Use one of: ${all}`,
      );
    },
    start: (node) => {
      if (isCoordinator(node)) startCoordinator(asCoordinator(node));
      else if (isJoining(node)) requestNextId(asStore(node));
      else startParticipant(asStore(node));
    },

    apply,
    checkpoint,
    streamCheckpoint,
    needsCheckpoint,
    synced: (node) => {
      if (node.state.role !== "coordinator") return;
      for (const transaction of Object.values(node.state.transactions))
        endIfDone(asCoordinator(node), transaction);
      releasePresumed(asCoordinator(node));
    },

    serve: (node, command, { session, seq }) => {
      if (isCoordinator(node)) onTransfer(asCoordinator(node), { session, seq, command });
      else if (isJoining(node))
        node.reply({ session, seq }, { type: "unavailable", why: JOINING_REASON });
      else onStoreRequest(asStore(node), { session, seq, command });
    },

    refuses: (node, message, from) => {
      const { type, tx } = message;
      if (isJoining(node) && type !== "Fence" && !(type === "Decision" && isControlId(tx)))
        return JOINING_REASON;
      const isFromStore = node.config.participants.includes(from);
      const isForCoordinator = type === "Vote" || type === "Ack" || type === "Report";
      if (isCoordinator(node)) {
        if (!isFromStore) return `${JSON.stringify(from)} is not one of the stores`;
        return isForCoordinator || type === "Inquiry"
          ? undefined
          : `${type} is for stores, and this is the coordinator`;
      }
      if (isFencedOff(asStore(node).state, message as Message))
        return `${type} is from a coordinator that has been replaced`;
      const isAllowed =
        type === "Prepare" || type === "Decision" || type === "Fence"
          ? from === node.config.coordinator
          : isFromStore && !isForCoordinator;
      return isAllowed
        ? undefined
        : `${type} is not for ${JSON.stringify(from)} to send to a store`;
    },
    receive: {
      Prepare: (node, prepare, from) => onPrepare(asStore(node), from, prepare),
      // `isMessage` has checked that a "no" vote has a reason.
      Vote: (node, vote, from) =>
        onVote(asCoordinator(node), from, vote as Extract<Message, { type: "Vote" }>),
      Decision: (node, decision, from) =>
        isControlId(decision.tx)
          ? onNextId(asStore(node), decision)
          : onDecision(asStore(node), from, decision),
      Ack: (node, { tx }, from) => onAck(asCoordinator(node), from, tx),
      Inquiry: (node, { tx }, from) => {
        if (!isCoordinator(node)) return onStoreInquiry(asStore(node), from, tx);
        // A replacement coordinator cannot presume an outcome until all stores have reported.
        if (asCoordinator(node).state.reports !== undefined) return;
        if (isControlId(tx)) sendNextId(asCoordinator(node), from, tx);
        else onInquiry(asCoordinator(node), from, tx);
      },
      Answer: (node, { tx, decision }) => onAnswer(asStore(node), tx, decision),
      TakeOver: (node, { tx }, from) => onTakeOver(asStore(node), from, tx),
      Agreement: (node, { tx, state }, from) => onAgreement(asStore(node), from, tx, state),
      Fence: (node, { tx }, from) => onFence(asStore(node), from, tx),
      Report: (node, report, from) => onReport(asCoordinator(node), from, report),
    },

    expire: {
      transaction: (node, { key }) => {
        if (isCoordinator(node) && isControlId(parseKey(key)))
          advanceReplacement(asCoordinator(node));
        else if (isCoordinator(node)) onTimeout(asCoordinator(node), parseKey(key));
        else if (isJoining(node)) requestNextId(asStore(node));
        else onInDoubtTimeout(asStore(node), parseKey(key));
      },
      locked: (node, { key }) => onRetryTimeout(asCoordinator(node), key as TransactionKey),
    },

    status: (state) => {
      const transactions = Object.keys(state.transactions).length;
      if (state.role === "coordinator")
        return {
          role: state.reports === undefined ? "coordinator" : "joining",
          ...(state.reports && { catchUpPosition: `${Object.keys(state.reports).length} reports` }),
          also: {
            transactions,
            waiting: Object.keys(state.waiting).length,
            ...(state.term !== undefined && { "in doubt": listUndecided(state).length }),
          },
        };
      return {
        role: state.joining === undefined ? "store" : "joining",
        // A store needs a single answer from the coordinator.
        ...(state.joining !== undefined && { catchUpPosition: "waiting" }),
        also: { transactions, "in doubt": Object.keys(state.doubts).length },
      };
    },
  },
);

/**
 * The protocol for a store that an empty one may replace. No other node has its accounts, so only
 * an operator can decide to replace it.
 */
export const replaceableStore: typeof commit = {
  ...commit,
  replacing: createStoreReplacementRecord,
  isRedundant: () => false,
  ifLost:
    "If this store's latest data folder is lost, start it once on an empty folder with --replace (in a program: replace: true, " +
    "with its resource manager). No other node has its accounts: open them again from your own records.",
};

/** The same for the coordinator, which is the only node that knows the ids of past transfers. */
export const replaceableCoordinator: typeof commit = {
  ...commit,
  replacing: createCoordinatorReplacementRecord,
  isRedundant: () => false,
  ifLost:
    "If the coordinator's latest data folder is lost, start it once on an empty folder with --replace (in a program: " +
    "replace: true). Then run quorate in-doubt list to see the transfers whose outcome no store knows.",
};
