// Follows one transaction of Paxos Commit in specs/commit/paxos-commit/paxos-commit-faults.ts.
//
// A site sends nothing before its earlier records are durable, so it takes an action of the spec
// when the record reaches the disk. A crash loses only what the spec has not seen yet.

import type { paxosCommit as specOf } from "../../../../specs/commit/paxos-commit/paxos-commit-faults.ts";
import type { Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import { type Ballot, isSame, ZERO_BALLOT } from "../../../consensus/ballot.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import {
  listUnsentMessages,
  type NodeStep,
  type NodeStepMapping,
  type SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listOwnMessages } from "../../../kit/conformance/own-messages.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { findRequestedVote } from "../../conformance/voting-workload.mapping.ts";
import { type PaxosCommitState, paxosCommit } from "../paxos-commit.ts";

type Spec = ReturnType<typeof specOf>;
type SpecState = Read<Spec["state"]>;
type SpecMessage = Parameters<SpecState["messages"]["has"]>[0];
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof paxosCommit.schema, PaxosCommitState>;
type Transaction = PaxosCommitState[string];

const VOTES = { prepare: "prepared", abort: "aborted" } as const;

export class PaxosCommitTransactionMapping implements NodeStepMapping<Types, Spec> {
  private readonly spec: Spec;
  private readonly nodes: readonly NodeId[];
  private readonly transaction: string;
  /** The state of the transaction that each site would have after a restart. */
  private readonly disks: Readonly<Record<NodeId, PaxosCommitState>>;
  /** The sites whose memory has changed since it was last compared. */
  private readonly changed = new Set<NodeId>();
  private readonly decisions = new Set<string>();

  /** `nodes` must be sorted, as the ballots of one round are. */
  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[], transaction: string) {
    this.spec = spec;
    this.nodes = nodes;
    this.transaction = transaction;
    this.disks = Object.fromEntries(nodes.map((node) => [node, {}]));
  }

  nameIds(): Record<string, NodeId> {
    return { ...nameIds("rm", this.nodes), ...nameIds("acceptor", this.nodes) };
  }

  listActions({ node, event, durable, sent }: NodeStep<Types>): readonly Action[] {
    const actions: Action[] = [];
    for (const record of durable) {
      if (record.transaction !== this.transaction) continue;
      actions.push(...this.listRecordActions(node, record));
      paxosCommit.apply[record.type](this.disks[node], record as never);
    }
    // A proposal has no record. It goes to every site, and the copy for one of them stands for all.
    const [witness] = this.nodes.filter((other) => other !== node);
    const copies =
      witness === undefined
        ? listOwnMessages<typeof paxosCommit.schema, PaxosCommitState>(event)
        : sent.filter(({ to }) => to === witness);
    for (const { message } of copies) {
      if (message.transaction !== this.transaction) continue;
      if (message.type !== "Phase2a" || isSame(message.bal, ZERO_BALLOT)) continue;
      const bal = this.toBallot(message.bal);
      for (const [site, val] of Object.entries(message.values))
        actions.push({ action: "phase2a", args: { bal, rm: this.toManager(site), val } });
    }
    return actions;
  }

  /** A record that changes nothing, as those of a checkpoint do, is no action. */
  private listRecordActions(node: NodeId, record: Types["record"]): readonly Action[] {
    const disk: Transaction | undefined = this.disks[node][this.transaction];
    const [rm, acc] = [this.toManager(node), this.toAcceptor(node)];
    switch (record.type) {
      case "Voted":
        if (record.vote === disk?.vote) return [];
        return [
          { action: record.vote === "prepared" ? "rmPrepare" : "rmChooseToAbort", args: { rm } },
        ];
      case "Promised": {
        if (isSame(record.bal, disk?.mbal ?? ZERO_BALLOT)) return [];
        const bal = this.toBallot(record.bal);
        return this.spec.state.rm.keys.values.flatMap((ins): Action[] => [
          ...(record.bal.leader === node
            ? [{ action: "phase1a", args: { bal, rm: ins } } as const]
            : []),
          { action: "phase1b", args: { acc, m: { type: "phase1a", ins, bal } } },
        ]);
      }
      case "Accepted":
        return Object.entries(record.values).flatMap(([site, val]): Action[] => {
          const last = disk?.accepted[site];
          if (last?.val === val && isSame(last.bal, record.bal)) return [];
          const [ins, bal] = [this.toManager(site), this.toBallot(record.bal)];
          return [{ action: "phase2b", args: { acc, m: { type: "phase2a", ins, bal, val } } }];
        });
      case "Decided": {
        if (record.outcome === disk?.outcome) return [];
        const isCommit = record.outcome === "committed";
        const learn: Action = {
          action: isCommit ? "rmReceiveCommit" : "rmReceiveAbort",
          args: { rm },
        };
        if (this.decisions.has(record.outcome)) return [learn];
        this.decisions.add(record.outcome);
        return [{ action: isCommit ? "decideCommit" : "decideAbort" }, learn];
      }
    }
  }

  compare(spec: SpecState, step: NodeStep<Types>): readonly Mismatch[] {
    const { node, before, after } = step;
    const { transaction } = this;
    const mismatches = this.compareVote(step);
    const memory = after.core?.state[transaction];
    if (memory !== before.core?.state[transaction] || !before.up) this.changed.add(node);
    if (step.durable.some((record) => record.transaction === transaction)) {
      mismatches.push(...this.compareSite(spec, node, "disk", this.disks[node][transaction]));
      this.changed.add(node);
    }
    // Memory is ahead of the spec while records are pending.
    if (after.up && after.disk.pending.length === 0 && this.changed.delete(node))
      mismatches.push(...this.compareSite(spec, node, "memory", memory));
    for (const { to, message } of step.sent) {
      if (message.transaction !== transaction) continue;
      const messages = this.toMessages(node, message);
      mismatches.push(...listUnsentMessages(`message ${node} -> ${to}`, messages, spec.messages));
    }
    for (const { command, result } of step.allReplies) {
      if (command.transaction !== transaction) continue;
      const { state } = spec.rm[this.toManager(node)];
      mismatches.push(...listMismatches(`site[${node}]`, { reply: [result.type, state] }));
    }
    return mismatches;
  }

  /** The spec lets a site vote either way. It must cast the first vote that a client asks for. */
  private compareVote({ node, event, before, after }: NodeStep<Types>): Mismatch[] {
    if (!before.up || !after.up) return [];
    const old: Transaction | undefined = before.core.state[this.transaction];
    const requested = old?.outcome ? undefined : findRequestedVote(event, this.transaction);
    const expected = old?.vote ?? (requested ? VOTES[requested] : null);
    const vote = after.core.state[this.transaction]?.vote ?? null;
    return listMismatches(`memory[${node}]`, { vote: [vote, expected] });
  }

  private *compareSite(
    spec: SpecState,
    node: NodeId,
    place: "disk" | "memory",
    site: Transaction | undefined,
  ): Iterable<Mismatch> {
    const owner = `${place}[${node}]`;
    const state = site?.outcome ?? site?.vote ?? "working";
    yield* listMismatches(owner, { state: [state, spec.rm[this.toManager(node)].state] });
    // A site that knows the outcome drops its votes, and answers every request with the outcome.
    if (site?.outcome) return;
    for (const other of this.nodes) {
      const ins = this.toManager(other);
      const { mbal, bal, val } = spec.acceptor[this.toAcceptor(node)].instance[ins];
      const vote = site?.accepted[other];
      yield* listMismatches(`${owner}.instance[${other}]`, {
        mbal: [this.toBallot(site?.mbal ?? ZERO_BALLOT), mbal],
        bal: [vote === undefined ? -1 : this.toBallot(vote.bal), bal],
        val: [vote?.val ?? "none", val],
      });
      const heard = site?.heard[other];
      if (heard === undefined) continue;
      const counted = heard.from.flatMap((from) =>
        this.toVotes(from, heard.bal, { [other]: heard.val }),
      );
      yield* listUnsentMessages(`${owner}.heard[${other}]`, counted, spec.messages);
    }
  }

  /** One message covers the instances of several sites, which the spec treats one by one. */
  private toMessages(from: NodeId, message: Types["message"]): readonly SpecMessage[] {
    if (message.type === "Decided")
      return [{ type: message.outcome === "committed" ? "Commit" : "Abort" }];
    const bal = this.toBallot(message.bal);
    switch (message.type) {
      case "Phase1a":
        return this.nodes.map((site) => ({ type: "phase1a", ins: this.toManager(site), bal }));
      case "Phase1b":
        return this.nodes.map((site) => {
          const vote = message.reports[site];
          return {
            type: "phase1b",
            ins: this.toManager(site),
            mbal: bal,
            bal: vote === undefined ? -1 : this.toBallot(vote.bal),
            val: vote?.val ?? "none",
            acc: this.toAcceptor(from),
          };
        });
      case "Phase2a":
        return Object.entries(message.values).map(([site, val]) => ({
          type: "phase2a",
          ins: this.toManager(site),
          bal,
          val,
        }));
      case "Phase2b":
        return this.toVotes(from, message.bal, message.values);
    }
  }

  private toVotes(
    from: NodeId,
    ballot: Ballot,
    values: Readonly<Record<NodeId, "prepared" | "aborted">>,
  ): readonly SpecMessage[] {
    const [bal, acc] = [this.toBallot(ballot), this.toAcceptor(from)];
    return Object.entries(values).map(([site, val]) => ({
      type: "phase2b",
      ins: this.toManager(site),
      bal,
      val,
      acc,
    }));
  }

  private toBallot({ round, leader }: Ballot): number {
    return round === 0 ? 0 : (round - 1) * this.nodes.length + this.nodes.indexOf(leader) + 1;
  }

  private toManager(node: NodeId) {
    return this.spec.state.rm.keys.values[this.nodes.indexOf(node)];
  }

  private toAcceptor(node: NodeId) {
    return this.spec.state.acceptor.keys.values[this.nodes.indexOf(node)];
  }
}
