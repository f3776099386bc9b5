// Follows one transaction of a long run in specs/commit/two-phase-commit/recovery/.
//
// Unlike view.mapping.ts, which offers alternatives for an exhaustive search, this names exactly the
// actions of each step. It also follows checkpoints, retried transfers and repeated requests.

import type { Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import {
  listUnsentMessages,
  type NodeStep,
  type NodeStepMapping,
  type SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { CommitConfig } from "../config.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import { isBefore, type TransactionId, type TransactionKey } from "../transaction-id.ts";
import {
  type CommitSpec,
  createSpecNames,
  type SpecNames,
  toSpecMessage,
} from "./abstraction.mapping.ts";
import { CoordinatorMapping, readTransaction } from "./coordinator.mapping.ts";
import { ParticipantMapping } from "./participant.mapping.ts";

type SpecState = Read<CommitSpec["state"]>;
type Step = NodeStep<KitTwoPhaseCommit>;

/** One attempt at a transfer, and the sites that take part in it. */
interface Attempt {
  readonly transferId: string;
  readonly names: SpecNames;
  readonly coordinator: CoordinatorMapping;
  readonly sites: ReadonlyMap<NodeId, CoordinatorMapping | ParticipantMapping>;
}

export class TransactionMapping implements NodeStepMapping<KitTwoPhaseCommit, CommitSpec> {
  private readonly instance: Instance<CommitSpec>;
  private readonly config: CommitConfig;
  private readonly key: TransactionKey;
  private attempt: Attempt | undefined;
  /** Whether a later transaction has tried the same transfer again. */
  private isRetried = false;
  /** Whether the current step concerns this transaction. */
  private isAffected = false;
  private isFollowed = true;
  private readonly hasManagers: boolean;
  /** The stores to which the coordinator has sent its decision. */
  private readonly notified = new Set<NodeId>();

  constructor(
    instance: Instance<CommitSpec>,
    config: CommitConfig,
    key: TransactionKey,
    hasManagers = false,
  ) {
    this.hasManagers = hasManagers;
    this.instance = instance;
    this.config = config;
    this.key = key;
  }

  nameIds(): Record<string, NodeId> {
    return nameIds("participant", this.attempt?.names.participants ?? []);
  }

  listActions(step: Step): readonly SpecAction<CommitSpec>[] {
    if (!this.attempt?.coordinator.hasAsked) this.attempt = this.findAttempt(step) ?? this.attempt;
    if (this.hasManagers && this.hasUnrequestedAck(step)) this.isFollowed = false;
    if (!this.isFollowed) return [];
    this.isAffected = this.attempt !== undefined && this.isAffectedBy(step, this.attempt.names);
    return (this.isAffected && this.attempt?.sites.get(step.node)?.listActions(step)) || [];
  }

  /**
   * A store sends Ack when its resource manager has finished, even if it voted no or learned the
   * outcome from another store. The spec has no such step, so only transfers.mapping.ts checks the
   * rest of that transaction.
   */
  private hasUnrequestedAck({ node, sent }: Step): boolean {
    for (const { to, message } of sent) {
      if (!this.attempt?.names.isIts(message.tx)) continue;
      if (message.type === "Decision") this.notified.add(to);
      if (message.type === "Ack" && !this.notified.has(node)) return true;
    }
    return false;
  }

  /** Returns the attempt that gets this transaction's id in the step, if there is one. */
  private findAttempt({ before, after }: Step): Attempt | undefined {
    const transaction = readTransaction(after, this.key);
    if (transaction === undefined || readTransaction(before, this.key) !== undefined)
      return undefined;
    const { transfer, tx } = transaction;
    const names = createSpecNames(this.instance, { config: this.config, transfer, tx });
    const coordinator = new CoordinatorMapping(names);
    const sites = new Map<NodeId, CoordinatorMapping | ParticipantMapping>([
      [names.coordinator, coordinator],
    ]);
    const sent = new Set<string>();
    for (const store of names.participants)
      sites.set(store, new ParticipantMapping(names, store, sent));
    return { transferId: transfer.id, names, coordinator, sites };
  }

  private isAffectedBy(step: Step, { isIts }: SpecNames): boolean {
    const { before, after, durable } = step;
    if (before.up !== after.up || listMentioned(step).some(isIts)) return true;
    const oldEntries = before.core?.state.transactions;
    const entries = after.core?.state.transactions;
    if (entries === oldEntries && durable.length === 0) return false;
    const entry = entries?.[this.key];
    return entry !== oldEntries?.[this.key] || (entry !== undefined && durable.length > 0);
  }

  compare(spec: SpecState, step: Step): readonly Mismatch[] {
    if (this.attempt === undefined || !this.isFollowed) return [];
    const { names, sites, coordinator, transferId } = this.attempt;
    const { node } = step;
    const mismatches = this.isAffected ? [...(sites.get(node)?.compare(spec, step) ?? [])] : [];
    for (const { to, message } of step.sent) {
      if (names.isIts(message.tx)) {
        const sent = [toSpecMessage(names, node, to, message)];
        mismatches.push(...listUnsentMessages(`message ${node} -> ${to}`, sent, spec.messages));
      } else if (
        coordinator.hasAsked &&
        message.type === "Prepare" &&
        message.id === transferId &&
        isBefore(names.tx, message.tx)
      ) {
        this.isRetried = true;
        // Unlike a reply, a retry need not wait for the abort record.
        if (spec.coordinator.state !== "aborted")
          mismatches.push(...compareOutcome(spec, `retry of ${transferId}`, "aborted"));
      }
    }
    if (!coordinator.hasAsked || this.isRetried) return mismatches;
    for (const { command, result } of step.allReplies)
      if (
        "id" in command &&
        command.id === transferId &&
        (result.type === "committed" || result.type === "aborted")
      )
        mismatches.push(...compareOutcome(spec, `reply to ${transferId}`, result.type));
    return mismatches;
  }
}

/** Every transaction of a run asks about the same step in turn. */
let mentioned: { readonly step: Step; readonly ids: readonly TransactionId[] } | undefined;

/** Lists the transactions that a step's records and messages name. */
const listMentioned = (step: Step): readonly TransactionId[] => {
  if (mentioned?.step === step) return mentioned.ids;
  const ids = step.sent.map(({ message }) => message.tx);
  for (const record of [...step.appended, ...step.durable]) if ("tx" in record) ids.push(record.tx);
  mentioned = { step, ids };
  return ids;
};

/** Checks an outcome that the coordinator acts on, by replying or by trying the transfer again. */
const compareOutcome = (
  spec: SpecState,
  field: string,
  outcome: "committed" | "aborted",
): readonly Mismatch[] => {
  const expected = readOutcome(spec);
  return outcome === expected ? [] : [{ field, implementation: outcome, spec: expected }];
};

const readOutcome = ({ messages, coordinator }: SpecState): string => {
  if (messages.has({ type: "Reply", decision: "commit" })) return "committed";
  // A transaction that the coordinator lost in a crash can never commit.
  return messages.has({ type: "Reply", decision: "abort" }) || coordinator.state === "noInformation"
    ? "aborted"
    : "undecided";
};
