// Translates one step of a node into the sequences of spec actions that it may stand for. A step
// is described as a list of choices, and `toHints` multiplies them out.
import type { Mapping } from "../../../../specs/language/index.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { TwoPhaseCommit } from "../node.ts";
import type { Message } from "../schema.ts";
import {
  type CommitCluster,
  type CommitSpec,
  coordinatorTransaction,
  flushedRecords,
  isDurable,
  type SpecNames,
  toSpecMessage,
  viewLog,
} from "./abstraction.mapping.ts";

export type Hints = ReturnType<
  Mapping<CommitSpec, CommitCluster, ClusterEvent<TwoPhaseCommit>>["actions"]["sync"]
>;
type ActionSequence = Extract<Hints, { readonly inOrder: unknown }>["inOrder"];
/** Alternative sequences of spec actions, of which exactly one happened. */
export type Choice = readonly ActionSequence[];

/** One step of a node, with the cluster before and after it. */
export interface NodeStep {
  readonly names: SpecNames;
  readonly node: NodeId;
  readonly before: CommitCluster;
  readonly after: CommitCluster;
  readonly step: ClusterEvent<TwoPhaseCommit>;
}

/** Returns every sequence that results from picking one alternative of each choice, in order. */
export const toHints = (choices: readonly Choice[]): Hints => {
  const sequences = choices.reduce<readonly ActionSequence[]>(
    (prefix, choice) => prefix.flatMap((sequence) => choice.map((more) => [...sequence, ...more])),
    [[]],
  );
  return sequences.map((inOrder) => (inOrder.length === 0 ? "stutter" : { inOrder }));
};

/** Actions that must have happened. */
export const mustHappen = (...sequence: ActionSequence): Choice => [sequence];
/**
 * Actions that may have happened. The spec sends each message only once, so a repeated send is no
 * action. The view decides which alternative fits.
 */
export const mayHappen = (...sequence: ActionSequence): Choice => [sequence, []];

/** Returns the transaction's messages that leave the node in this step, without duplicates. */
export const releasedMessages = ({ names, node, before, after, step }: NodeStep) => {
  const held = step.action === "crash" ? [] : [...before.nodes[node].held, ...step.effects];
  const isReleased = ({ after: lsn }: { readonly after: number }) => isDurable(after, node, lsn);
  const sends = held.flatMap((effect) =>
    effect.kind === "send" && isReleased(effect) ? [effect] : [],
  );
  const distinct = new Map(sends.map((send) => [JSON.stringify([send.to, send.message]), send]));
  return [...distinct.values()].filter(({ message }) => names.isIts(message.tx));
};

/** Describes a step of a participant. */
export const participantChoices = (nodeStep: NodeStep): readonly Choice[] => {
  const { names, node, after, step } = nodeStep;
  const p = names.participant(node);
  const hasDurableRecord = viewLog(names, after, node).stable.length > 0 && !names.isReader(node);
  if (step.action === "restart")
    return hasDurableRecord ? [mustHappen({ action: "participantRestarts", args: { p } })] : [];
  return [
    ...flushChoices(nodeStep),
    ...appendChoices(nodeStep),
    ...releasedMessages(nodeStep)
      .filter(({ message }) => !(isDecidedBeforeFlush(nodeStep) && isSentInDoubt(message)))
      .map(({ to, message }) => participantSendChoice(nodeStep, to, message)),
    ...(step.action === "crash" && hasDurableRecord
      ? [mustHappen({ action: "participantCrashes", args: { process: p } })]
      : []),
  ];
};

/**
 * A participant's first record counts only once it is durable. Before that, a crash leaves no trace
 * of it and Prepare may be accepted again, whereas the spec's participant would have aborted.
 */
const flushChoices = (nodeStep: NodeStep): readonly Choice[] => {
  const { names, node, before, after } = nodeStep;
  const p = names.participant(node);
  const flush = { action: "participantFlushes", args: { p } } as const;
  const isFirst = viewLog(names, before, node).stable.length === 0;
  return flushedRecords(names, before, after, node).flatMap((record, i): readonly Choice[] => {
    if (!isFirst) return [names.isReader(node) ? mayHappen(flush) : mustHappen(flush)];
    if (i > 0)
      return [
        ...staleSendChoices(nodeStep),
        learnDecisionChoice(nodeStep, record),
        mustHappen(flush),
      ];
    if (record === "prepared")
      return [mustHappen({ action: "participantPrepares", args: { p } }, flush)];
    const aborts = { action: "participantAborts", args: { p } } as const;
    return [names.isReader(node) ? mayHappen(aborts, flush) : mustHappen(aborts, flush)];
  });
};

/**
 * If a participant prepared and learned the decision before either record was durable, the messages
 * that it queued while in doubt leave late. In the spec they belong between the two records.
 */
const staleSendChoices = (nodeStep: NodeStep): readonly Choice[] =>
  releasedMessages(nodeStep).flatMap(({ to, message }) =>
    isSentInDoubt(message) ? [participantSendChoice(nodeStep, to, message)] : [],
  );

const isSentInDoubt = (message: Message): boolean =>
  (message.type === "Vote" && message.vote === "yes") ||
  (message.type === "Agreement" && message.state === "prepared");

const isDecidedBeforeFlush = ({ names, node, before, after }: NodeStep): boolean => {
  const { stable, buffer } = viewLog(names, after, node);
  return viewLog(names, before, node).stable.length === 0 && stable.length + buffer.length > 1;
};

/** Records after the first one count as soon as they are appended. */
const appendChoices = (nodeStep: NodeStep): readonly Choice[] => {
  const { names, node, before, after, step } = nodeStep;
  if (step.action === "crash" || names.isReader(node)) return [];
  const current = viewLog(names, after, node);
  if (current.stable.length === 0) return [];
  const previous = viewLog(names, before, node);
  const fresh =
    previous.stable.length === 0
      ? current.buffer
      : names.words(step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])));
  return fresh.flatMap((record) => [
    ...(previous.stable.length === 0 ? staleSendChoices(nodeStep) : []),
    learnDecisionChoice(nodeStep, record),
  ]);
};

const learnDecisionChoice = ({ names, node, step }: NodeStep, record: string): Choice => {
  const decision = record === "commit" ? "commit" : "abort";
  const to = names.participant(node);
  const fromCoordinator: ActionSequence = [
    { action: "participantReceivesDecision", args: { m: { type: "Decision", to, decision } } },
  ];
  const fromPeer: ActionSequence =
    names.participants.length > 1
      ? [{ action: "participantReceivesAnswer", args: { m: { type: "Answer", to, decision } } }]
      : fromCoordinator;
  const tookOver: ActionSequence = [{ action: "newCoordinatorDecides", args: { c: to, decision } }];
  const either = names.areTransferred
    ? [fromCoordinator, fromPeer, tookOver]
    : [fromCoordinator, fromPeer];
  if (step.action !== "deliver") return either;
  const { type } = step.args.message;
  return [type === "Answer" ? fromPeer : type === "Agreement" ? tookOver : fromCoordinator];
};

const participantSendChoice = ({ names, node }: NodeStep, to: NodeId, message: Message): Choice => {
  const p = names.participant(node);
  switch (message.type) {
    case "Vote":
      if (message.vote === "yes") return mayHappen({ action: "participantVotesYes", args: { p } });
      if (message.vote === "no") return mayHappen({ action: "participantVotesNo", args: { p } });
      // If all stores are writers, the spec has no action for a read-only vote.
      return names.participants.some(names.isReader)
        ? mayHappen({ action: "participantVotesReadOnly", args: { p } })
        : [[]];
    case "Ack": {
      const ack = (decision: "commit" | "abort"): ActionSequence => [
        { action: "participantAcknowledges", args: { m: { type: "Decision", to: p, decision } } },
      ];
      return [ack("commit"), ack("abort"), []];
    }
    case "Inquiry":
      return mayHappen({ action: "participantInquires", args: { p } });
    case "Answer": {
      const m = { type: "Inquiry", from: names.participant(to) } as const;
      const { decision } = message;
      const answers: ActionSequence = [{ action: "participantAnswers", args: { p, m, decision } }];
      const tells: ActionSequence = [
        {
          action: "newCoordinatorSendsDecision",
          args: { c: p, p: names.participant(to), decision },
        },
      ];
      return names.areTransferred ? [answers, tells, []] : [answers, []];
    }
    case "TakeOver":
      return mayHappen({ action: "participantTakesOver", args: { c: p } });
    case "Agreement": {
      const m = { type: "TakeOver", by: names.participant(to) } as const;
      return mayHappen({ action: "participantAgrees", args: { q: p, m } });
    }
    default:
      throw new RangeError(
        `A participant sends no ${toSpecMessage(names, node, to, message).type}.`,
      );
  }
};

/** Describes a step of the coordinator. */
export const coordinatorChoices = (nodeStep: NodeStep): readonly Choice[] => {
  const { names, node, before, after, step } = nodeStep;
  const flushes = flushedRecords(names, before, after, node).map(() =>
    mustHappen({ action: "coordinatorFlushes" }),
  );
  if (step.action === "crash")
    return [...flushes, ...ifRequested(nodeStep, { action: "coordinatorCrashes" })];
  const prefix =
    step.action === "restart" ? ifRequested(nodeStep, { action: "coordinatorRestarts" }) : [];
  return [
    ...prefix,
    ...flushes,
    ...prepareChoices(nodeStep),
    ...receiveChoices(nodeStep),
    ...sendChoices(nodeStep),
    ...endChoices(nodeStep),
  ];
};

type CrashAction = { readonly action: "coordinatorCrashes" | "coordinatorRestarts" };

/** A crash or restart matters to the spec only once a client has requested the transfer. */
const ifRequested = ({ names, before }: NodeStep, action: CrashAction): readonly Choice[] =>
  names.isAsked(before) ? [mustHappen(action)] : [];

const prepareChoices = ({ names, node, before, after, step }: NodeStep): readonly Choice[] => {
  const written = names.words(
    step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])),
  );
  const choices: Choice[] = written.includes("collecting")
    ? [mustHappen({ action: "coordinatorInitiates" })]
    : [];
  const previous = coordinatorTransaction(names, before);
  const current = coordinatorTransaction(names, after) ?? previous;
  const hadAsked = previous !== undefined && isDurable(before, node, previous.asksAfter);
  if (
    step.action === "restart" ||
    hadAsked ||
    current === undefined ||
    !isDurable(after, node, current.asksAfter)
  )
    return choices;
  return [...choices, mustHappen({ action: "coordinatorAsksForVotes" })];
};

/** Covers received votes and acknowledgements, and the vote timeout. */
const receiveChoices = ({ names, before, after, step }: NodeStep): readonly Choice[] => {
  const previous = coordinatorTransaction(names, before);
  const current = coordinatorTransaction(names, after);
  if (previous === undefined) return [];
  const decides = previous.outcome === null && (current === undefined || current.outcome !== null);
  if (step.action === "timer")
    return decides ? [mustHappen({ action: "coordinatorTimesOut" })] : [];
  if (step.action !== "deliver" || !names.isIts(step.args.message.tx)) return [];
  const { from, message } = step.args;
  const p = names.participant(from);
  if (message.type === "Ack") {
    const isNew = previous.outcome !== null && !previous.done.includes(from);
    return isNew
      ? [mustHappen({ action: "coordinatorReceivesAck", args: { m: { type: "Ack", from: p } } })]
      : [];
  }
  if (message.type !== "Vote" || previous.outcome !== null) return [];
  const m = { type: "Vote", from: p, vote: message.vote } as const;
  if (message.vote === "no") return [mustHappen({ action: "coordinatorReceivesNo", args: { m } })];
  const isDuplicate = (message.vote === "yes" ? previous.yes : previous.done).includes(from);
  const receives =
    message.vote === "yes" ? "coordinatorReceivesYes" : "coordinatorReceivesReadOnly";
  return [
    ...(isDuplicate ? [] : [mustHappen({ action: receives, args: { m } })]),
    ...(decides ? [mustHappen({ action: "coordinatorDecidesCommit" })] : []),
  ];
};

type RequestKey = { readonly session: string; readonly seq: number };

const sendChoices = (nodeStep: NodeStep): readonly Choice[] => {
  const { names, before, after } = nodeStep;
  const isSame = (one: RequestKey, other: RequestKey) =>
    one.session === other.session && one.seq === other.seq;
  const fresh = after.replies.filter(
    (reply) => !before.replies.some((known) => isSame(known, reply)),
  );
  const replies = fresh.flatMap(({ command, result }): readonly Choice[] => {
    if (command.type !== "transfer" || !names.isTransfer(command)) return [];
    if (result.type !== "committed" && result.type !== "aborted") return [];
    const decision = result.type === "committed" ? "commit" : "abort";
    return [mustHappen({ action: "coordinatorTellsClient", args: { decision } })];
  });
  const decisions = releasedMessages(nodeStep).flatMap(({ to, message }) =>
    message.type === "Decision" ? [sendDecisionChoice(nodeStep, to, message)] : [],
  );
  return [...replies, ...decisions];
};

/** The coordinator sends its decision while it remembers it, and the presumed one afterwards. */
const sendDecisionChoice = (
  { names, before, after }: NodeStep,
  to: string,
  { decision }: Extract<Message, { type: "Decision" }>,
): Choice => {
  const p = names.participant(to);
  const isKnown =
    coordinatorTransaction(names, before) !== undefined ||
    coordinatorTransaction(names, after) !== undefined;
  if (isKnown) return mayHappen({ action: "coordinatorSendsDecision", args: { p, decision } });
  return mayHappen({ action: "coordinatorPresumes", args: { m: { type: "Inquiry", from: p } } });
};

const endChoices = ({ names, before, after, step }: NodeStep): readonly Choice[] => {
  if (step.action === "restart" || coordinatorTransaction(names, after) !== undefined) return [];
  if (coordinatorTransaction(names, before) === undefined) return [];
  const written = names.words(
    step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])),
  );
  return [
    mustHappen({ action: written.includes("end") ? "coordinatorEnds" : "coordinatorForgets" }),
  ];
};
