// What the spec may have done while something happened at the coordinator.
import type { Message } from "./messages.ts";
import { coordinatorTransaction, flushedRecords, isDurable } from "./sight.mapping.ts";
import {
  type Choice,
  type NodeStep,
  optional,
  releasedMessages,
  required,
} from "./ways.mapping.ts";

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
