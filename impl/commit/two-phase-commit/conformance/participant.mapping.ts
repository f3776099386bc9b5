// Follows one store's part in one transaction, for transaction.mapping.ts.
import type { Mismatch, Read } from "../../../../specs/language/index.ts";
import type { NodeStep, SpecAction } from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host } from "../../../runtime/host.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import type { Message } from "../schema.ts";
import { endedBefore } from "../state.ts";
import { isBefore } from "../transaction-id.ts";
import {
  type CommitSpec,
  type ParticipantId,
  type SpecNames,
  toSpecMessage,
} from "./abstraction.mapping.ts";

type Action = SpecAction<CommitSpec>;
type Step = NodeStep<KitTwoPhaseCommit>;

const isSentInDoubt = (message: Message): boolean =>
  message.type === "Inquiry" ||
  message.type === "TakeOver" ||
  (message.type === "Vote" && message.vote === "yes") ||
  (message.type === "Agreement" && message.state === "prepared");

/** A store that raises its low-water mark must forget what has ended, or its memory would grow. */
const keepsEndedTransactions = ({ before, after }: Step): boolean => {
  const [earlier, store] = [before.core?.state, after.core?.state];
  if (earlier?.role !== "participant" || store?.role !== "participant") return false;
  if (!isBefore(earlier.low, store.low)) return false;
  return Object.values(store.transactions).some(
    ({ tx, state }) => state !== "prepared" && isBefore(tx, endedBefore(store)),
  );
};

/**
 * A store takes part from the moment its first record is durable. Before that, a crash leaves no
 * trace and Prepare may be accepted again, whereas the spec's participant would have aborted. Later
 * records count as soon as they are appended.
 *
 * A read-only store logs nothing when it votes, and may refuse the same transaction afterwards. So
 * it is followed by its messages alone.
 */
export class ParticipantMapping {
  private readonly names: SpecNames;
  private readonly p: ParticipantId;
  private readonly isReader: boolean;
  /** The spec sends each message only once. All participants of a transaction share this set. */
  private readonly sent: Set<string>;
  private readonly stable: string[] = [];
  /** The actions of the records that wait for the first one to become durable. */
  private waiting: Action[] = [];
  private hasLeft = false;
  private hasDecidedAsCoordinator = false;

  constructor(names: SpecNames, store: NodeId, sent: Set<string>) {
    this.names = names;
    this.p = names.participant(store);
    this.isReader = names.isReader(store);
    this.sent = sent;
  }

  listActions(step: Step): readonly Action[] {
    if (this.isReader) return this.listSends(step, () => true);
    const { names, p, stable } = this;
    const { action } = step.event;
    const flush: Action = { action: "participantFlushes", args: { p } };
    const actions: Action[] = [];
    if (action === "restart" && stable.length > 0)
      actions.push({ action: "participantRestarts", args: { p } });
    for (const word of names.words(step.appended))
      this.waiting.push(this.toRecordAction(step, word));
    const durable = names.words(step.durable);
    if (stable.length === 0 && durable.length > 0) {
      stable.push(...durable.splice(0, 1));
      actions.push(...this.waiting.splice(0, 1), flush);
    }
    // These may have waited for the first record while the decision was already known.
    actions.push(...this.listSends(step, isSentInDoubt));
    if (stable.length > 0) actions.push(...this.waiting.splice(0));
    stable.push(...durable);
    actions.push(
      ...durable.map(() => flush),
      ...this.listSends(step, (message) => !isSentInDoubt(message)),
    );
    if (action !== "crash") return actions;
    this.waiting = [];
    return stable.length > 0
      ? [...actions, { action: "participantCrashes", args: { process: p } }]
      : actions;
  }

  private toRecordAction({ event }: Step, word: string): Action {
    const { p } = this;
    if (word === "prepared") return { action: "participantPrepares", args: { p } };
    const decision = word === "commit" ? "commit" : "abort";
    const isFirst = this.stable.length + this.waiting.length === 0;
    if (isFirst && decision === "abort") return { action: "participantAborts", args: { p } };
    const cause = event.action === "deliver" ? event.args.message.type : undefined;
    if (cause === "Answer")
      return {
        action: "participantReceivesAnswer",
        args: { m: { type: "Answer", to: p, decision } },
      };
    if (cause === "Agreement") {
      this.hasDecidedAsCoordinator = true;
      return { action: "newCoordinatorDecides", args: { c: p, decision } };
    }
    return {
      action: "participantReceivesDecision",
      args: { m: { type: "Decision", to: p, decision } },
    };
  }

  private listSends({ node, sent }: Step, isSelected: (message: Message) => boolean): Action[] {
    return sent.flatMap(({ to, message }) => {
      if (!this.names.isIts(message.tx) || !isSelected(message)) return [];
      const key = JSON.stringify(toSpecMessage(this.names, node, to, message));
      if (this.sent.has(key)) return [];
      this.sent.add(key);
      return [...this.listReaderAbort(message), ...this.toSendActions(to, message)];
    });
  }

  /** A read-only store whose first message is not a read-only vote has aborted. */
  private listReaderAbort(message: Message): readonly Action[] {
    if (!this.isReader || this.hasLeft) return [];
    this.hasLeft = true;
    if (message.type === "Vote" && message.vote === "readOnly") return [];
    const args = { p: this.p };
    return [
      { action: "participantAborts", args },
      { action: "participantFlushes", args },
    ];
  }

  private toSendActions(to: NodeId, message: Message): readonly Action[] {
    const { p } = this;
    const other = this.names.participant(to);
    switch (message.type) {
      case "Vote":
        return [{ action: VOTE_ACTIONS[message.vote], args: { p } }];
      case "Ack": {
        const decision = this.stable.includes("commit") ? "commit" : "abort";
        return [
          { action: "participantAcknowledges", args: { m: { type: "Decision", to: p, decision } } },
        ];
      }
      case "Inquiry":
        return [{ action: "participantInquires", args: { p } }];
      case "Answer": {
        const { decision } = message;
        return this.hasDecidedAsCoordinator
          ? [{ action: "newCoordinatorSendsDecision", args: { c: p, p: other, decision } }]
          : [
              {
                action: "participantAnswers",
                args: { p, m: { type: "Inquiry", from: other }, decision },
              },
            ];
      }
      case "TakeOver":
        return [{ action: "participantTakesOver", args: { c: p } }];
      case "Agreement":
        return [
          { action: "participantAgrees", args: { q: p, m: { type: "TakeOver", by: other } } },
        ];
      default:
        return [];
    }
  }

  compare(spec: Read<CommitSpec["state"]>, step: Step): readonly Mismatch[] {
    if (this.isReader) return [];
    const { node, after } = step;
    const participant = spec.participant[this.p];
    const buffer = this.stable.length === 0 ? [] : this.names.words(after.disk.pending);
    return listMismatches(`participant[${node}]`, {
      state: [this.toState(after, [...this.stable, ...buffer]), participant.state],
      stable: [this.stable.join(), participant.stable.join()],
      buffer: [buffer.join(), participant.buffer.join()],
      keepsEndedTransactions: [keepsEndedTransactions(step), false],
    });
  }

  private toState({ core }: Host<KitTwoPhaseCommit>, log: readonly string[]): string {
    if (log.length === 0) return "working";
    if (core?.state.role !== "participant") return "down";
    const { transactions, low } = core.state;
    const entry = transactions[this.names.key];
    if (entry !== undefined) return entry.state;
    // Once a store has forgotten a decided transaction, only its log shows the outcome.
    if (!isBefore(this.names.tx, low) || log.at(-1) === "prepared") return "unknown";
    return log.at(-1) === "commit" ? "committed" : "aborted";
  }
}

const VOTE_ACTIONS = {
  yes: "participantVotesYes",
  no: "participantVotesNo",
  readOnly: "participantVotesReadOnly",
} as const;
