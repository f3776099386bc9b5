// Follows one transaction in specs/commit/three-phase-commit/three-phase-commit-recovery.ts.
//
// A site sends nothing about a transaction before its earlier records are durable. So each action
// waits in a queue until the site's log is durable up to it, and a crash drops those that are left.

import type { threePhaseCommitRecovery } from "../../../../specs/commit/three-phase-commit/three-phase-commit-recovery.ts";
import type { Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import {
  listUnsentMessages,
  type NodeStep,
  type NodeStepMapping,
  type SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Lsn, NodeId } from "../../../runtime/core.ts";
import { type Host, lastLsn } from "../../../runtime/host.ts";
import { findRequestedVote } from "../../conformance/voting-workload.mapping.ts";
import {
  isDecided,
  type SiteState,
  type ThreePhaseCommitState,
  type Transaction,
  type threePhaseCommitSchema,
} from "../schema.ts";

type Spec = ReturnType<typeof threePhaseCommitRecovery>;
type SpecState = Read<Spec["state"]>;
type SpecMessage = Parameters<SpecState["messages"]["has"]>[0];
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof threePhaseCommitSchema, ThreePhaseCommitState>;
type Message = Exclude<Types["message"], { type: "Alive" }>;

const STATE_AFTER_VOTE = { prepare: "uncertain", abort: "aborted" } as const;

interface SiteLog {
  /** The state in the last durable record. */
  durable: SiteState;
  /** The actions that wait for the disk, in order. */
  waiting: { readonly action: Action; readonly lsn: Lsn }[];
  /** A site that was down when the transaction began is merely idle in the spec. */
  hasStarted: boolean;
}

export class ThreePhaseCommitTransactionMapping implements NodeStepMapping<Types, Spec> {
  private readonly sites: Spec["state"]["site"]["keys"]["values"];
  private readonly nodes: readonly NodeId[];
  private readonly transaction: string;
  private readonly logs: Readonly<Record<NodeId, SiteLog>>;
  /** The decisions that some site has on disk. */
  private readonly decisions = new Set<SiteState>();
  /** Whether the current step concerns this transaction. */
  private isAffected = false;

  /** `nodes` must be in the order in which they coordinate. */
  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[], transaction: string) {
    this.sites = spec.state.site.keys.values;
    this.nodes = nodes;
    this.transaction = transaction;
    this.logs = Object.fromEntries(
      nodes.map((node) => [node, { durable: "working", waiting: [], hasStarted: false }]),
    );
  }

  nameIds(): Record<string, NodeId> {
    return nameIds("site", this.nodes);
  }

  listActions(step: NodeStep<Types>): readonly Action[] {
    const { node, event, before, after } = step;
    const log = this.logs[node];
    const args = { site: this.toSite(node) };
    const actions: Action[] = [];
    if (!before.up && log.hasStarted) actions.push({ action: "restart", args });
    log.hasStarted = true;
    if (after.up) this.queueActions(step);
    while (log.waiting.length > 0 && log.waiting[0].lsn <= after.disk.lsn)
      actions.push(...log.waiting.splice(0, 1).map(({ action }) => action));
    if (event.action === "crash") {
      log.waiting = [];
      actions.push({ action: "crash", args });
    }
    const records = step.durable.filter(({ transaction }) => transaction === this.transaction);
    for (const { state } of records) {
      log.durable = state;
      if (isDecided({ state })) this.decisions.add(state);
    }
    this.isAffected =
      actions.length > 0 || records.length > 0 || this.read(before) !== this.read(after);
    return actions;
  }

  private queueActions(step: NodeStep<Types>): void {
    const { node, event, before } = step;
    const { waiting, durable } = this.logs[node];
    let lsn = lastLsn(before.disk);
    let state = this.read(before)?.state ?? durable;
    for (const action of this.listSuspicions(step)) waiting.push({ action, lsn });
    for (const effect of event.effects) {
      if (effect.kind === "send" && this.concerns(effect.message)) {
        const action = this.toSendAction(node, effect.to, effect.message);
        if (action !== undefined) waiting.push({ action, lsn });
      }
      if (effect.kind !== "append") continue;
      for (const record of effect.records) {
        lsn++;
        // A checkpoint repeats the current state.
        if (record.transaction !== this.transaction || record.state === state) continue;
        // A site without peers sends no messages that could stand for these actions.
        if (this.nodes.length === 1 && record.state === "preCommitted")
          for (const action of ["askToConfirm", "preCommit"] as const)
            waiting.push({ action, lsn });
        const action = this.toRecordAction(step, state, record.state);
        if (action !== undefined) waiting.push({ action, lsn });
        state = record.state;
      }
    }
  }

  private listSuspicions({ node, event, before, after }: NodeStep<Types>): readonly Action[] {
    const [old, current] = [this.read(before), this.read(after)];
    if (current === undefined || current === old) return [];
    if (old !== undefined && (old.isBack || isDecided(old))) return [];
    // Suspecting the sites before a new coordinator is a part of `reportState`.
    const isAsked =
      event.action === "deliver" &&
      event.args.message.type === "StateRequest" &&
      this.concerns(event.args.message);
    const replaced = isAsked ? this.nodes.slice(0, this.nodes.indexOf(event.args.from)) : [];
    return current.crashed
      .filter((other) => !old?.crashed.includes(other) && !replaced.includes(other))
      .map((other) => ({
        action: "suspect",
        args: { site: this.toSite(node), other: this.toSite(other) },
      }));
  }

  /** A pre-commit record is a part of the action that sends the pre-commit or acknowledges it. */
  private toRecordAction(
    { node, before }: NodeStep<Types>,
    old: SiteState,
    state: SiteState,
  ): Action | undefined {
    const site = this.toSite(node);
    if (state === "uncertain") return { action: "voteYes", args: { site } };
    if (state !== "committed" && state !== "aborted") return undefined;
    if (this.decisions.has(state))
      return { action: "learn", args: { site, m: { type: "Decided", state } } };
    if (!before.up || this.read(before)?.isBack)
      return { action: "recover", args: { site, decision: state } };
    if (state === "committed") return { action: "commit", args: { site } };
    if (old === "working") return { action: "voteNo", args: { site } };
    return node === this.nodes[0] ? { action: "abort" } : { action: "abortAll", args: { site } };
  }

  private toSendAction(node: NodeId, to: NodeId, { type }: Message): Action | undefined {
    const [first, second] = this.nodes;
    const [site, by] = [this.toSite(node), this.toSite(to)];
    if (type === "Ack")
      return { action: "receivePreCommit", args: { site, m: { type: "PreCommit", by } } };
    if (type === "State")
      return to === first
        ? { action: "confirm", args: { site } }
        : { action: "reportState", args: { site, m: { type: "StateRequest", by } } };
    // The copy of a broadcast for one site stands for all.
    if (to !== (node === first ? second : first)) return undefined;
    if (type === "StateRequest")
      return node === first ? { action: "askToConfirm" } : { action: "takeOver", args: { site } };
    if (type === "PreCommit")
      return node === first
        ? { action: "preCommit" }
        : { action: "preCommitAgain", args: { site } };
    return undefined;
  }

  compare(spec: SpecState, step: NodeStep<Types>): readonly Mismatch[] {
    const { node } = step;
    const mismatches = this.isAffected ? [...this.compareSite(spec, step)] : [];
    mismatches.push(...this.compareVote(step));
    for (const { to, message } of step.sent) {
      if (!this.concerns(message)) continue;
      const sent = [this.toMessage(node, to, message)];
      mismatches.push(...listUnsentMessages(`message ${node} -> ${to}`, sent, spec.messages));
    }
    for (const { command, result } of step.allReplies) {
      if (command.transaction !== this.transaction) continue;
      const { state } = spec.site[this.toSite(node)];
      mismatches.push(...listMismatches(`site[${node}]`, { reply: [result.type, state] }));
    }
    return mismatches;
  }

  /** The spec lets a site vote either way. It must cast the first vote that a client asks for. */
  private compareVote({ node, event, before, appended }: NodeStep<Types>): Mismatch[] {
    if (!before.up || (this.read(before)?.state ?? "working") !== "working") return [];
    const logged = appended.find(({ transaction }) => transaction === this.transaction)?.state;
    const requested = findRequestedVote(event, this.transaction);
    // A site may abort before its client has voted.
    if (requested === undefined && logged === "aborted") return [];
    const expected = requested && STATE_AFTER_VOTE[requested];
    return listMismatches(`site[${node}]`, { vote: [logged, expected] });
  }

  private *compareSite(spec: SpecState, { node, after }: NodeStep<Types>): Iterable<Mismatch> {
    const { status, state, suspects } = spec.site[this.toSite(node)];
    const { durable, waiting } = this.logs[node];
    yield* listMismatches(`disk[${node}]`, { state: [durable, state] });
    yield* listMismatches(`site[${node}]`, { up: [after.up, status !== "down"] });
    // Memory is ahead of the spec while actions are waiting.
    if (!after.up || waiting.length > 0) return;
    const memory = this.read(after);
    const owner = `memory[${node}]`;
    yield* listMismatches(owner, { state: [memory?.state ?? "working", state] });
    if (isDecided({ state })) return;
    yield* listMismatches(owner, { isBack: [memory?.isBack ?? false, status === "back"] });
    if (status === "back") return;
    const crashed = this.nodes.filter((other) => memory?.crashed.includes(other));
    const suspected = this.nodes.filter((other) => suspects.has(this.toSite(other)));
    yield* listMismatches(owner, { crashed: [crashed.join(), suspected.join()] });
  }

  private toMessage(sender: NodeId, receiver: NodeId, message: Message): SpecMessage {
    const [from, to] = [this.toSite(sender), this.toSite(receiver)];
    switch (message.type) {
      case "Vote":
        return message.yes ? { type: "Yes", from } : { type: "Decided", state: "aborted" };
      case "StateRequest":
      case "PreCommit":
        return { type: message.type, by: from };
      case "State":
        return { type: "State", from, to, state: message.state };
      case "Ack":
        return { type: "Ack", from, to };
      case "Decided":
        return { type: "Decided", state: message.state as "committed" | "aborted" };
      case "Back":
        return { type: "Back", from, state: message.state };
    }
  }

  private concerns(message: Types["message"]): message is Message {
    return message.type !== "Alive" && message.transaction === this.transaction;
  }

  private read({ core }: Host<Types>): Transaction | undefined {
    return core?.state.transactions[this.transaction];
  }

  private toSite(node: NodeId) {
    return this.sites[this.nodes.indexOf(node)];
  }
}
