// Follows the coordinator's part in one transaction, for transaction.mapping.ts.
//
// The `collecting` and `commit` records count once they are durable, since nothing that depends on
// them leaves the node earlier. The other records count as soon as they are appended.
import type { Mismatch, Read } from "../../../../specs/language/index.ts";
import type { NodeStep, SpecAction } from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host } from "../../../runtime/host.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import type { Transaction } from "../state.ts";
import type { TransactionKey } from "../transaction-id.ts";
import type { Decision } from "../variants.ts";
import type { CommitSpec, SpecNames } from "./abstraction.mapping.ts";

type Action = SpecAction<CommitSpec>;
type Step = NodeStep<KitTwoPhaseCommit>;

const FLUSH: Action = { action: "coordinatorFlushes" };

/** Returns the coordinator's entry for a transaction, unless it has none or is down. */
export const readTransaction = (
  { core }: Host<KitTwoPhaseCommit>,
  key: TransactionKey,
): Transaction | undefined =>
  core?.state.role === "coordinator" ? core.state.transactions[key] : undefined;

export class CoordinatorMapping {
  /** Whether the id is durable. Until then nobody has seen it, and a restart may use it again. */
  hasAsked = false;
  private readonly names: SpecNames;
  private readonly stable: string[] = [];
  private isInCheckpoint = false;
  /** The spec sends each message only once, so a repeated send is no action. */
  private readonly sent = new Set<string>();

  constructor(names: SpecNames) {
    this.names = names;
  }

  listActions(step: Step): readonly Action[] {
    const { event, before, after } = step;
    const [old, current] = [
      readTransaction(before, this.names.key),
      readTransaction(after, this.names.key),
    ];
    const actions = this.listFlushes(step);
    if (!this.hasAsked) {
      const asksAfter = (old ?? current)?.asksAfter ?? Number.POSITIVE_INFINITY;
      if (asksAfter > after.disk.lsn) return actions;
      this.hasAsked = true;
      actions.push({ action: "coordinatorAsksForVotes" });
    }
    if (event.action === "crash")
      return [...actions, ...this.listCheckpointedAbort(step), { action: "coordinatorCrashes" }];
    if (event.action === "restart") actions.push({ action: "coordinatorRestarts" });
    if (old !== undefined) actions.push(...this.listReactions(step, old, current));
    const isAborted =
      (current ?? old)?.outcome?.type === "aborted" || this.isAborting(step, old, current);
    // Under presumed commit, the collecting record stands in for the abort record.
    if (isAborted && this.stable.includes("collecting")) actions.push(...this.tellClient("abort"));
    actions.push(...this.listSends(step, (current ?? old) !== undefined));
    if (old !== undefined && current === undefined)
      actions.push({
        action: this.names.words(step.appended).includes("end")
          ? "coordinatorEnds"
          : "coordinatorForgets",
      });
    return actions;
  }

  private listFlushes({ durable }: Step): Action[] {
    const actions: Action[] = [];
    for (const record of durable) {
      if (
        record.type === "coordinatorCheckpoint" &&
        record.transactions.some(({ tx }) => this.names.isIts(tx))
      )
        this.isInCheckpoint = true;
      for (const word of this.names.words([record])) {
        if (word === "collecting") actions.push({ action: "coordinatorInitiates" });
        if (word === "commit") actions.push({ action: "coordinatorDecidesCommit" });
        actions.push(FLUSH);
        if (word === "commit" || word === "abort") actions.push(...this.tellClient(word));
        this.stable.push(word);
      }
    }
    return actions;
  }

  /**
   * A restart aborts a transaction that a checkpoint lists as undecided. So from the crash on, that
   * checkpoint is as good as an abort record.
   */
  private listCheckpointedAbort({ before }: Step): readonly Action[] {
    if (!this.isInCheckpoint || this.stable.length > 0) return [];
    this.stable.push("abort");
    const isAborted = readTransaction(before, this.names.key)?.outcome?.type === "aborted";
    return [
      ...(isAborted ? [] : [{ action: "coordinatorTimesOut" } as const]),
      FLUSH,
      ...this.tellClient("abort"),
    ];
  }

  /** Covers received votes and acknowledgements, and the vote timeout. */
  private listReactions(
    step: Step,
    old: Transaction,
    current: Transaction | undefined,
  ): readonly Action[] {
    const { event } = step;
    if (event.action !== "deliver" || !this.names.isIts(event.args.message.tx))
      return this.isAborting(step, old, current) ? [{ action: "coordinatorTimesOut" }] : [];
    const { from: store, message } = event.args;
    const from = this.names.participant(store);
    if (message.type === "Ack" && old.outcome !== null && !old.done.includes(store))
      return [{ action: "coordinatorReceivesAck", args: { m: { type: "Ack", from } } }];
    if (message.type !== "Vote" || old.outcome !== null) return [];
    const args = { m: { type: "Vote", from, vote: message.vote } } as const;
    if (message.vote === "no") return [{ action: "coordinatorReceivesNo", args }];
    if (message.vote === "yes")
      return old.yes.includes(store) ? [] : [{ action: "coordinatorReceivesYes", args }];
    return old.done.includes(store) ? [] : [{ action: "coordinatorReceivesReadOnly", args }];
  }

  private isAborting(
    { after }: Step,
    old: Transaction | undefined,
    current: Transaction | undefined,
  ): boolean {
    return (
      after.up &&
      old?.outcome === null &&
      (current === undefined || current.outcome?.type === "aborted")
    );
  }

  /** The spec replies as soon as it may, since a client that asks again may get its reply later. */
  private tellClient(decision: Decision): readonly Action[] {
    return this.isFirst(`Reply ${decision}`)
      ? [{ action: "coordinatorTellsClient", args: { decision } }]
      : [];
  }

  /** The coordinator sends its decision while it remembers it, and the presumed one afterwards. */
  private listSends({ sent }: Step, remembers: boolean): readonly Action[] {
    return sent.flatMap(({ to, message }): readonly Action[] => {
      if (message.type !== "Decision" || !this.names.isIts(message.tx)) return [];
      const [p, { decision }] = [this.names.participant(to), message];
      if (!this.isFirst(`Decision ${to} ${decision}`)) return [];
      return [
        remembers
          ? { action: "coordinatorSendsDecision", args: { p, decision } }
          : { action: "coordinatorPresumes", args: { m: { type: "Inquiry", from: p } } },
      ];
    });
  }

  private isFirst(message: string): boolean {
    if (this.sent.has(message)) return false;
    this.sent.add(message);
    return true;
  }

  compare({ coordinator }: Read<CommitSpec["state"]>, { after }: Step): readonly Mismatch[] {
    const { names } = this;
    const transaction = readTransaction(after, names.key);
    const inOrder = (stores: readonly NodeId[] = []) => stores.toSorted().join();
    const buffer = names
      .words(after.disk.pending)
      .filter((word) => word === "abort" || word === "end");
    return listMismatches("coordinator", {
      state: [this.toState(after, transaction), coordinator.state],
      yes: [inOrder(transaction?.yes), inOrder([...coordinator.yes].map(names.node))],
      done: [inOrder(transaction?.done), inOrder([...coordinator.done].map(names.node))],
      stable: [this.stable.join(), coordinator.stable.join()],
      buffer: [buffer.join(), coordinator.buffer.join()],
    });
  }

  private toState(
    { up, disk }: Host<KitTwoPhaseCommit>,
    transaction: Transaction | undefined,
  ): string {
    if (!this.hasAsked) return "working";
    if (!up) return "down";
    if (transaction === undefined) return "noInformation";
    const { outcome, decidedAt } = transaction;
    return outcome === null || (outcome.type === "committed" && decidedAt > disk.lsn)
      ? "waiting"
      : outcome.type;
  }
}
