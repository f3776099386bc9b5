// What the spec may have done while something happened at the coordinator.
import type { Mapping } from "../../../specs/language/index.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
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
import type { TwoPhaseCommit } from "./node.ts";
import type { Message } from "./schema.ts";

// What the spec may have done while something happened at a site: at a participant here, at the coordinator in its own file.

export type Hints = ReturnType<
  Mapping<CommitSpec, CommitCluster, ClusterEvent<TwoPhaseCommit>>["actions"]["sync"]
>;
type ActionSequence = Extract<Hints, { readonly inOrder: unknown }>["inOrder"];
/** What happens next, in one of some ways. */
export type Choice = readonly ActionSequence[];

/** A node before and after a step. */
export interface NodeStep {
  readonly names: SpecNames;
  readonly node: NodeId;
  readonly before: CommitCluster;
  readonly after: CommitCluster;
  readonly step: ClusterEvent<TwoPhaseCommit>;
}

export const toHints = (slots: readonly Choice[]): Hints => {
  const ways = slots.reduce<readonly ActionSequence[]>(
    (begun, slot) => begun.flatMap((way) => slot.map((more) => [...way, ...more])),
    [[]],
  );
  return ways.map((inOrder) => (inOrder.length === 0 ? "stutter" : { inOrder }));
};

export const required = (...way: ActionSequence): Choice => [way];
/** What may have been sent before: the spec sends each message once, and the view tells which it must have sent. */
export const optional = (...way: ActionSequence): Choice => [way, []];

/** The messages about the transaction that leave a node in a step, each once: the spec sends none twice. */
export const releasedMessages = ({ names, node, before, after, step }: NodeStep) => {
  const held = step.action === "crash" ? [] : [...before.nodes[node].held, ...step.effects];
  const isFree = ({ after: lsn }: { readonly after: number }) => isDurable(after, node, lsn);
  const sends = held.flatMap((effect) =>
    effect.kind === "send" && isFree(effect) ? [effect] : [],
  );
  const distinct = new Map(sends.map((send) => [JSON.stringify([send.to, send.message]), send]));
  return [...distinct.values()].filter(({ message }) => names.isIts(message.tx));
};

export const participantChoices = (sight: NodeStep): readonly Choice[] => {
  const { names, node, after, step } = sight;
  const p = names.participant(node);
  const isKept = viewLog(names, after, node).stable.length > 0 && !names.isReader(node);
  if (step.action === "restart")
    return isKept ? [required({ action: "participantRestarts", args: { p } })] : [];
  return [
    ...flushChoices(sight),
    ...appendChoices(sight),
    ...releasedMessages(sight)
      .filter(({ message }) => !(isDecidedBeforeFlush(sight) && isSentInDoubt(message)))
      .map(({ to, message }) => participantSendChoice(sight, to, message)),
    ...(step.action === "crash" && isKept
      ? [required({ action: "participantCrashes", args: { process: p } })]
      : []),
  ];
};

/**
 * A participant's first record counts when it is durable: before that a crash leaves nothing of it, nobody has heard of it, and
 * the work may come again, where the spec's participant would have aborted.
 */
const flushChoices = (sight: NodeStep): readonly Choice[] => {
  const { names, node, before, after } = sight;
  const p = names.participant(node);
  const flush = { action: "participantFlushes", args: { p } } as const;
  const isFirst = viewLog(names, before, node).stable.length === 0;
  return flushedRecords(names, before, after, node).flatMap((word, i): readonly Choice[] => {
    if (!isFirst) return [names.isReader(node) ? optional(flush) : required(flush)];
    if (i > 0)
      return [...staleSendChoices(sight), learnDecisionChoice(sight, word), required(flush)];
    if (word === "prepared")
      return [required({ action: "participantPrepares", args: { p } }, flush)];
    const aborts = { action: "participantAborts", args: { p } } as const;
    return [names.isReader(node) ? optional(aborts, flush) : required(aborts, flush)];
  });
};

/** Of a participant that was prepared and decided before either was durable, what it said in doubt leaves late, out of date. */
const staleSendChoices = (sight: NodeStep): readonly Choice[] =>
  releasedMessages(sight).flatMap(({ to, message }) =>
    isSentInDoubt(message) ? [participantSendChoice(sight, to, message)] : [],
  );

const isSentInDoubt = (message: Message): boolean =>
  (message.type === "Vote" && message.vote === "yes") ||
  (message.type === "Agreement" && message.state === "prepared");

const isDecidedBeforeFlush = ({ names, node, before, after }: NodeStep): boolean => {
  const { stable, buffer } = viewLog(names, after, node);
  return viewLog(names, before, node).stable.length === 0 && stable.length + buffer.length > 1;
};

/** What is written after the first record is done when it is written. */
const appendChoices = (sight: NodeStep): readonly Choice[] => {
  const { names, node, before, after, step } = sight;
  if (step.action === "crash" || names.isReader(node)) return [];
  const is = viewLog(names, after, node);
  if (is.stable.length === 0) return [];
  const was = viewLog(names, before, node);
  const fresh =
    was.stable.length === 0
      ? is.buffer
      : names.words(step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])));
  return fresh.flatMap((word) => [
    ...(was.stable.length === 0 ? staleSendChoices(sight) : []),
    learnDecisionChoice(sight, word),
  ]);
};

const learnDecisionChoice = ({ names, node, step }: NodeStep, word: string): Choice => {
  const decision = word === "commit" ? "commit" : "abort";
  const to = names.participant(node);
  const told: ActionSequence = [
    { action: "participantReceivesDecision", args: { m: { type: "Decision", to, decision } } },
  ];
  const answered: ActionSequence =
    names.participants.length > 1
      ? [{ action: "participantReceivesAnswer", args: { m: { type: "Answer", to, decision } } }]
      : told;
  const tookOver: ActionSequence = [{ action: "newCoordinatorDecides", args: { c: to, decision } }];
  const either = names.areTransferred ? [told, answered, tookOver] : [told, answered];
  if (step.action !== "deliver") return either;
  const { type } = step.args.message;
  return [type === "Answer" ? answered : type === "Agreement" ? tookOver : told];
};

const participantSendChoice = ({ names, node }: NodeStep, to: NodeId, message: Message): Choice => {
  const p = names.participant(node);
  switch (message.type) {
    case "Vote":
      if (message.vote === "yes") return optional({ action: "participantVotesYes", args: { p } });
      if (message.vote === "no") return optional({ action: "participantVotesNo", args: { p } });
      // Where all have something to change, the spec has no such vote, and will not have sent it.
      return names.participants.some(names.isReader)
        ? optional({ action: "participantVotesReadOnly", args: { p } })
        : [[]];
    case "Ack": {
      const ack = (decision: "commit" | "abort"): ActionSequence => [
        { action: "participantAcknowledges", args: { m: { type: "Decision", to: p, decision } } },
      ];
      return [ack("commit"), ack("abort"), []];
    }
    case "Inquiry":
      return optional({ action: "participantInquires", args: { p } });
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
      return optional({ action: "participantTakesOver", args: { c: p } });
    case "Agreement": {
      const m = { type: "TakeOver", by: names.participant(to) } as const;
      return optional({ action: "participantAgrees", args: { q: p, m } });
    }
    default:
      throw new RangeError(
        `A participant sends no ${toSpecMessage(names, node, to, message).type}.`,
      );
  }
};

export const coordinatorChoices = (sight: NodeStep): readonly Choice[] => {
  const { names, node, before, after, step } = sight;
  const flushes = flushedRecords(names, before, after, node).map(() =>
    required({ action: "coordinatorFlushes" }),
  );
  if (step.action === "crash")
    return [...flushes, ...ifRequested(sight, { action: "coordinatorCrashes" })];
  const begun =
    step.action === "restart" ? ifRequested(sight, { action: "coordinatorRestarts" }) : [];
  return [
    ...begun,
    ...flushes,
    ...prepareChoices(sight),
    ...receiveChoices(sight),
    ...sendChoices(sight),
    ...endChoices(sight),
  ];
};

type CrashAction = { readonly action: "coordinatorCrashes" | "coordinatorRestarts" };

/** As long as nobody has asked for the transfer there is nothing that a crash could take away. */
const ifRequested = ({ names, before }: NodeStep, action: CrashAction): readonly Choice[] =>
  names.isAsked(before) ? [required(action)] : [];

const prepareChoices = ({ names, node, before, after, step }: NodeStep): readonly Choice[] => {
  const written = names.words(
    step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])),
  );
  const slots: Choice[] = written.includes("collecting")
    ? [required({ action: "coordinatorInitiates" })]
    : [];
  const was = coordinatorTransaction(names, before);
  const is = coordinatorTransaction(names, after) ?? was;
  const hadAsked = was !== undefined && isDurable(before, node, was.asksAfter);
  if (
    step.action === "restart" ||
    hadAsked ||
    is === undefined ||
    !isDurable(after, node, is.asksAfter)
  )
    return slots;
  return [...slots, required({ action: "coordinatorAsksForVotes" })];
};

/** Votes and acknowledgements, and that the time for votes is up. */
const receiveChoices = ({ names, before, after, step }: NodeStep): readonly Choice[] => {
  const was = coordinatorTransaction(names, before);
  const is = coordinatorTransaction(names, after);
  if (was === undefined) return [];
  const decides = was.outcome === null && (is === undefined || is.outcome !== null);
  if (step.action === "timer") return decides ? [required({ action: "coordinatorTimesOut" })] : [];
  if (step.action !== "deliver" || !names.isIts(step.args.message.tx)) return [];
  const { from, message } = step.args;
  const p = names.participant(from);
  if (message.type === "Ack") {
    const isNew = was.outcome !== null && !was.done.includes(from);
    return isNew
      ? [required({ action: "coordinatorReceivesAck", args: { m: { type: "Ack", from: p } } })]
      : [];
  }
  if (message.type !== "Vote" || was.outcome !== null) return [];
  const m = { type: "Vote", from: p, vote: message.vote } as const;
  if (message.vote === "no") return [required({ action: "coordinatorReceivesNo", args: { m } })];
  const isHeard = (message.vote === "yes" ? was.yes : was.done).includes(from);
  const receives =
    message.vote === "yes" ? "coordinatorReceivesYes" : "coordinatorReceivesReadOnly";
  return [
    ...(isHeard ? [] : [required({ action: receives, args: { m } })]),
    ...(decides ? [required({ action: "coordinatorDecidesCommit" })] : []),
  ];
};

type RequestKey = { readonly session: string; readonly seq: number };

const sendChoices = (sight: NodeStep): readonly Choice[] => {
  const { names, before, after } = sight;
  const isSame = (one: RequestKey, other: RequestKey) =>
    one.session === other.session && one.seq === other.seq;
  const fresh = after.replies.filter(
    (reply) => !before.replies.some((known) => isSame(known, reply)),
  );
  const replies = fresh.flatMap(({ command, result }): readonly Choice[] => {
    if (command.type !== "transfer" || !names.isTransfer(command)) return [];
    if (result.type !== "committed" && result.type !== "aborted") return [];
    const decision = result.type === "committed" ? "commit" : "abort";
    return [required({ action: "coordinatorTellsClient", args: { decision } })];
  });
  const decisions = releasedMessages(sight).flatMap(({ to, message }) =>
    message.type === "Decision" ? [sendDecisionChoice(sight, to, message)] : [],
  );
  return [...replies, ...decisions];
};

/** As long as the coordinator knows it tells what was decided; then what it presumes. */
const sendDecisionChoice = (
  { names, before, after }: NodeStep,
  to: string,
  { decision }: Extract<Message, { type: "Decision" }>,
): Choice => {
  const p = names.participant(to);
  const isKnown =
    coordinatorTransaction(names, before) !== undefined ||
    coordinatorTransaction(names, after) !== undefined;
  if (isKnown) return optional({ action: "coordinatorSendsDecision", args: { p, decision } });
  return optional({ action: "coordinatorPresumes", args: { m: { type: "Inquiry", from: p } } });
};

const endChoices = ({ names, before, after, step }: NodeStep): readonly Choice[] => {
  if (step.action === "restart" || coordinatorTransaction(names, after) !== undefined) return [];
  if (coordinatorTransaction(names, before) === undefined) return [];
  const written = names.words(
    step.effects.flatMap((one) => (one.kind === "append" ? one.records : [])),
  );
  return [required({ action: written.includes("end") ? "coordinatorEnds" : "coordinatorForgets" })];
};
