/**
 * Two-phase commit with recovery: a coordinator moves money between stores, each of which holds accounts, locks and a log of its
 * own, so that all of a transfer happens or nothing, though sites crash and messages get lost. The coordinator and the stores
 * are one protocol, since they share a wire and a cluster; which of them a node is its name says, and nothing of
 * one runs in the other. A store that is in doubt, and has asked in vain, takes over from a coordinator that stays away, if the
 * other stores agree.
 *
 * Spec:   specs/commit/two-phase-commit-recovery/, for one transaction; the sources are named there.
 * Beyond: Many transactions, whose names must not come again (`started` in the log), and old ones that participants forget
 *         (`low` of Prepare); the data, with locks that do not wait, so that there is no deadlock; redo values in the log; a
 *         log that starts over; clients that ask twice. The work comes with Prepare, so that there is no abort before it.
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
import { apply, checkpoint, needsCheckpoint } from "./records.ts";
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
// `refuses` lets a message through only to the role that it is for.
const asCoordinator = (node: SiteNode) => node as CoordinatorNode;
const asStore = (node: SiteNode) => node as ParticipantNode;

const JOINING_REASON = "this store replaces a lost one, and waits for the coordinator";

export const commit = protocol(
  {
    name: "two-phase-commit",
    version: 3,
    schema: frozenSchema(commitSchema),
    configure: (given: CommitOptions & { readonly nodes: readonly NodeId[] }) => ({
      ...commitConfig(given),
      nodes: given.nodes,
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
      throw new RangeError(`${JSON.stringify(self)} is none of the nodes ${all}`);
    },
    start: (node) => {
      if (isCoordinator(node)) startCoordinator(asCoordinator(node));
      else if (isJoining(node)) requestNextId(asStore(node));
      else startParticipant(asStore(node));
    },

    apply,
    checkpoint,
    isLong: needsCheckpoint,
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
        if (!isFromStore) return `${JSON.stringify(from)} is none of the stores`;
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
      // `isMessage` has checked that a no has a reason.
      Vote: (node, vote, from) =>
        onVote(asCoordinator(node), from, vote as Extract<Message, { type: "Vote" }>),
      Decision: (node, decision, from) =>
        isControlId(decision.tx)
          ? onNextId(asStore(node), decision)
          : onDecision(asStore(node), from, decision),
      Ack: (node, { tx }, from) => onAck(asCoordinator(node), from, tx),
      // A store is in doubt.
      Inquiry: (node, { tx }, from) => {
        if (!isCoordinator(node)) return onStoreInquiry(asStore(node), from, tx);
        // Nothing can be presumed before all stores have reported.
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

    standing: (state) => {
      const transactions = Object.keys(state.transactions).length;
      if (state.role === "coordinator")
        return {
          role: state.reports === undefined ? "coordinator" : "joining",
          also: {
            transactions,
            waiting: Object.keys(state.waiting).length,
            ...(state.term !== undefined && { "in doubt": listUndecided(state).length }),
          },
        };
      return {
        role: state.joining === undefined ? "store" : "joining",
        also: { transactions, "in doubt": Object.keys(state.doubts).length },
      };
    },
  },
);

/** For a store, which an empty one can replace. Its accounts are nowhere else, so only an operator decides that. */
export const replaceableStore: typeof commit = {
  ...commit,
  replacing: createStoreReplacementRecord,
  isRedundant: () => false,
  ifLost:
    "If the newest folder of this store is gone, start it once on an empty folder with --replace (in a program: replace: true, " +
    "with its resource manager). No other node has its accounts: open them again from your own records.",
};

/** The same for the coordinator, which alone has the ids of earlier transfers. */
export const replaceableCoordinator: typeof commit = {
  ...commit,
  replacing: createCoordinatorReplacementRecord,
  isRedundant: () => false,
  ifLost:
    "If the newest folder of the coordinator is gone, start it once on an empty folder with --replace (in a program: " +
    "replace: true). Then quorate in-doubt list names the transfers whose outcome no store knows.",
};
