// Checks the data of a whole run, which the spec of one transaction does not have. Each transfer
// commits at most once, and the coordinator's replies and remembered outcomes say whether it did.
// accounts.mapping.ts checks the stores.
import type { Mismatch } from "../../../../specs/language/index.ts";
import type { NodeStep, NodeStepMapping } from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { CommitConfig } from "../config.ts";
import { findOutcome, isForgotten } from "../deduplication.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import type { Command, Result } from "../schema.ts";
import { type TransactionId, toKey } from "../transaction-id.ts";
import type { CommitSpec } from "./abstraction.mapping.ts";
import { AccountsComparison } from "./accounts.mapping.ts";
import type { RequestedTransfer } from "./reference-accounts.mapping.ts";
import type { WorkTable } from "./work.mapping.ts";

type Step = NodeStep<KitTwoPhaseCommit>;

/** The history of one transfer id. */
interface TransferHistory {
  /** The command that the coordinator began last. If a crash loses it, another may take the id. */
  command: RequestedTransfer;
  /** Whether a commit record is durable. */
  isCommitted: boolean;
  /** Whether a client has received the outcome. */
  isReported: boolean;
  /** Each vote against it, as a store and a reason. */
  readonly objections: Set<string>;
}

/** In the spec, a store in doubt can ask any other. A real one can ask only those that it has logged. */
function* compareWriters({ node, event, appended }: Step): Iterable<Mismatch> {
  if (event.action !== "deliver" || event.args.message.type !== "Prepare") return;
  const { tx, writers } = event.args.message;
  for (const record of appended)
    if (record.type === "prepared" && toKey(record.tx) === toKey(tx))
      yield* listMismatches(`disk[${node}].prepared[${toKey(tx)}]`, {
        writers: [record.writers.join(), writers.join()],
      });
}

/** The spec may ignore a message, but a real store must act on the outcome that another tells it. */
function* compareDoubt({ node, event, after }: Step): Iterable<Mismatch> {
  const site = after.core?.state;
  if (event.action !== "deliver" || event.args.message.type !== "Answer") return;
  const key = toKey(event.args.message.tx);
  if (site?.role === "participant" && site.transactions[key]?.state === "prepared")
    yield {
      field: `store[${node}].transactions[${key}]`,
      implementation: "prepared",
      spec: "decided",
    };
}

export class TransfersMapping implements NodeStepMapping<KitTwoPhaseCommit, CommitSpec> {
  private readonly config: CommitConfig;
  private readonly stores: ReadonlyMap<NodeId, AccountsComparison>;
  private readonly histories = new Map<string, TransferHistory>();
  private readonly transfersByTransaction = new Map<string, RequestedTransfer>();
  /** Cached lookups in the coordinator's latest table of outcomes, which few steps replace. */
  private lookups: { remembered: object; byId: Map<string, string | undefined> } | undefined;

  constructor(config: CommitConfig, work?: ReadonlyMap<NodeId, WorkTable>) {
    this.config = config;
    this.stores = new Map(
      config.participants.map((store) => [
        store,
        new AccountsComparison(store, this.getTransfer, work?.get(store)),
      ]),
    );
  }

  listActions(): readonly never[] {
    return [];
  }

  *compare(_: unknown, step: Step): Iterable<Mismatch> {
    this.noteMessages(step);
    yield* compareWriters(step);
    yield* compareDoubt(step);
    const store = this.stores.get(step.node);
    if (store !== undefined) return yield* store.compare(step);
    yield* this.compareCommits(step);
    yield* this.compareLoad(step);
    for (const { command, result } of step.allReplies)
      if (result.type !== "unavailable") yield* this.compareReply(command, result);
    yield* this.compareRemembered(step);
  }

  private readonly getTransfer = (tx: TransactionId): RequestedTransfer =>
    this.transfersByTransaction.get(toKey(tx)) as RequestedTransfer;

  private noteMessages({ node, event }: Step): void {
    for (const effect of event.effects) {
      if (effect.kind !== "send") continue;
      const { message } = effect;
      if (message.type === "Vote" && message.vote === "no") {
        const { id } = this.getTransfer(message.tx);
        this.histories.get(id)?.objections.add(`${node} ${message.reason}`);
      } else if (message.type === "Prepare") {
        if (event.action === "request") this.noteBegin(event.args.command as RequestedTransfer);
        const { command } = this.histories.get(message.id as string) as TransferHistory;
        this.transfersByTransaction.set(toKey(message.tx), command);
      }
    }
  }

  private noteBegin(command: RequestedTransfer): void {
    const blank = { isCommitted: false, isReported: false, objections: new Set<string>() };
    this.histories.set(command.id, { ...(this.histories.get(command.id) ?? blank), command });
  }

  private *compareCommits({ durable }: Step): Iterable<Mismatch> {
    for (const record of durable) {
      if (record.type !== "decided" || record.outcome.type !== "committed") continue;
      const { id } = record.transfer;
      const history = this.histories.get(id) as TransferHistory;
      if (history.isCommitted || history.isReported)
        yield {
          field: `transfer ${id}`,
          implementation: "commits now",
          spec: `already ${getOutcome(history)}`,
        };
      history.isCommitted = true;
    }
  }

  /** The coordinator turns a new transfer away exactly if it runs as many as its limit allows. */
  private *compareLoad({ event, before, after, allReplies }: Step): Iterable<Mismatch> {
    const [running, limit] = [countRunning(before), this.config.limits.transactions];
    const isTurnedAway = allReplies.some(({ result }) => result.type === "unavailable");
    const isBegun = event.action === "request" && countRunning(after) > running;
    if (isTurnedAway || isBegun)
      yield* listMismatches("coordinator", { isAtLimit: [isTurnedAway, running >= limit] });
  }

  private compareReply(command: Command, result: Result): Mismatch[] {
    if ("id" in command) return this.compareOutcome(command, result);
    // Only a coordinator that replaces a lost one has transactions to list or to resolve.
    return listMismatches(`reply to ${command.type}`, {
      type: [result.type, command.type === "inDoubt" ? "inDoubt" : "refused"],
      transactions: [result.type === "inDoubt" ? result.transactions.length : 0, 0],
    });
  }

  private compareOutcome(command: RequestedTransfer, result: Result): Mismatch[] {
    const field = `reply to ${command.id}`;
    const history = this.histories.get(command.id);
    if (history === undefined) return [{ field, implementation: result, spec: "not begun" }];
    if (JSON.stringify(history.command) !== JSON.stringify(command))
      return listMismatches(field, { type: [result.type, "refused"] });
    if (result.type === "refused" && "outcome" in result && this.mayForget()) return [];
    history.isReported = true;
    if (result.type === "aborted" && result.reason !== "timeout" && result.reason !== "restarted") {
      const objection = `${result.store} ${result.reason}`;
      if (!history.objections.has(objection))
        return [{ field, implementation: objection, spec: [...history.objections] }];
    }
    return listMismatches(field, { type: [result.type, getOutcome(history)] });
  }

  /** The coordinator must be able to repeat every outcome that is final, or else refuse its id. */
  private compareRemembered({ after }: Step): Mismatch[] {
    if (after.core?.state.role !== "coordinator") return [];
    const { remembered } = after.core.state;
    if (remembered !== this.lookups?.remembered || !Object.isFrozen(remembered))
      this.lookups = { remembered, byId: new Map() };
    const { byId } = this.lookups;
    const mismatches: Mismatch[] = [];
    this.histories.forEach((history, id) => {
      if (!history.isCommitted && !history.isReported) return;
      let found = byId.get(id);
      if (found === undefined) {
        found = findOutcome(remembered, id)?.outcome.type;
        if (found === undefined && isForgotten(remembered.gone, id)) found = "forgotten";
        byId.set(id, found);
      }
      if (found === getOutcome(history) || (found === "forgotten" && this.mayForget())) return;
      mismatches.push({
        field: `coordinator.remembered[${id}].outcome`,
        implementation: found === "forgotten" ? undefined : found,
        spec: getOutcome(history),
      });
    });
    return mismatches;
  }

  private mayForget(): boolean {
    return this.histories.size > this.config.limits.results;
  }
}

const countRunning = ({ core }: Step["before"]): number =>
  core?.state.role === "coordinator"
    ? Object.keys(core.state.transactions).length + Object.keys(core.state.waiting).length
    : 0;

const getOutcome = ({ isCommitted }: TransferHistory): string =>
  isCommitted ? "committed" : "aborted";
