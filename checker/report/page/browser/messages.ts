// Decides which arrows the diagram of a trace has, and how they are labelled. Nothing here touches
// the DOM.

import type { TracedMessage } from "../../trace-events.ts";
import type { PageMessage, TraceData } from "../page-data.ts";
import { formatValue, getMessageType, isSame, listMessageFields } from "../values.ts";
import { isHidden, omitHiddenFields } from "./hidden.ts";

type GetLane = (name: unknown) => number;

export interface Arrow {
  readonly message: TracedMessage;
  /** The step at which the arrow ends. */
  readonly step: number;
  /** Undefined for a message that names no receiver, and that nobody receives. */
  readonly lane: number | undefined;
  readonly fate: "received" | "lost" | "flying";
}

/** The messages with the same content that a process sends in one step. They share a label. */
export interface Sending {
  readonly from: number;
  readonly label: string;
  readonly arrows: readonly Arrow[];
}

/** The transfers of one step that have the same sender, direction and label. They share a line. */
export interface TransferGroup {
  readonly from: number;
  readonly to: readonly number[];
  readonly label: string;
}

/**
 * Lists the steps that receive a message. In a network that keeps every message, many steps may
 * look one up. Only a process's first look is a receipt, unless the message is the step's argument.
 */
const listReceipts = ({ steps, facts }: TraceData, message: PageMessage) => {
  if (message.duplicated !== undefined) return message.received;
  const isArgument = (step: number) =>
    Object.values(steps[step].args).some((arg) => isSame(arg, message.value));
  // A sender receives its own message only if it counts it with those of others, as for a quorum.
  const isCounted = (step: number) =>
    facts.messages.some(
      (other) =>
        other.from !== message.from &&
        getMessageType(other) === getMessageType(message) &&
        other.received.some((receipt) => receipt.step === step),
    );
  const receipts = message.received.filter(
    ({ step, by }) => !message.kept || by !== message.from || isArgument(step) || isCounted(step),
  );
  return receipts.filter(({ step, by }, i) => {
    const earlier = receipts.slice(0, i).findLast((one) => one.by === by)?.step;
    if (earlier === undefined) return true;
    // A spec may handle one delivery in several steps, as Raft first updates its term.
    const continues = earlier === step - 1 && steps[earlier].action !== steps[step].action;
    return !continues && by !== message.from && (!message.kept || isArgument(step));
  });
};

/** Lists an arrow for each receipt of a message, or for its loss, or for its being in flight. */
const listArrows = (data: TraceData, message: TracedMessage, getLane: GetLane): Arrow[] => {
  const addressee = message.to === undefined ? -1 : getLane(message.to);
  const lane = addressee < 0 ? undefined : addressee;
  const arrows: Arrow[] = listReceipts(data, message)
    .filter(({ by }) => getLane(by) >= 0)
    .map(({ step, by }) => ({ message, step, lane: getLane(by), fate: "received" }));
  if (message.lost !== undefined) arrows.push({ message, step: message.lost, lane, fate: "lost" });
  return arrows.length > 0 ? arrows : [{ message, step: message.sent, lane, fate: "flying" }];
};

/** Writes the type and the fields of a message, apart from hidden ones. */
const formatLabel = (data: TraceData, message: TracedMessage): string => {
  const fields = listMessageFields(message)
    .filter(([name]) => !isHidden(data, [message.in, name]))
    .map(
      ([name, value]) =>
        `${name}=${formatValue(omitHiddenFields(data, [message.in, name], value))}`,
    );
  return [getMessageType(message), ...fields].join(" ");
};

/** Lists for each step what it sends. A message that never arrives names its addressee. */
export const listSendings = (data: TraceData, getLane: GetLane): Sending[][] => {
  const { messages, steps } = data.facts;
  const groups = steps.map(() => new Map<string, Sending>());
  for (const message of messages) {
    // A message may name its sender in other terms than the processes have.
    const from = [message.from, steps[message.sent].by].map(getLane).find((lane) => lane >= 0);
    if (from === undefined) continue;
    const arrows = listArrows(data, message, getLane);
    const label = formatLabel(data, message);
    const key = `${from} ${label}`;
    const earlier = groups[message.sent].get(key)?.arrows ?? [];
    groups[message.sent].set(key, { from, label, arrows: [...earlier, ...arrows] });
  }
  return groups.map((group) =>
    [...group.values()].map((sending) => {
      const addressees = new Set(
        sending.arrows
          .filter(({ message }) => !isHidden(data, [message.in, "to"]))
          .flatMap(({ message }) => message.to ?? []),
      );
      const isShown =
        addressees.size === 0 || sending.arrows.every(({ fate }) => fate === "received");
      return isShown
        ? sending
        : { ...sending, label: `${sending.label} to ${[...addressees].join(", ")}` };
    }),
  );
};

export const groupTransfers = ({ facts }: TraceData, getLane: GetLane): TransferGroup[][] => {
  const groups = facts.steps.map(() => new Map<string, TransferGroup>());
  for (const { step, label, ...ends } of facts.transfers ?? []) {
    const [from, to] = [getLane(ends.from), getLane(ends.to)];
    if (from < 0 || to < 0) continue;
    const key = `${from} ${to < from} ${label}`;
    groups[step].set(key, { from, label, to: [...(groups[step].get(key)?.to ?? []), to] });
  }
  return groups.map((group) => [...group.values()]);
};
