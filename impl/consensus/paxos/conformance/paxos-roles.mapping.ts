// Follows one name of single-decree Paxos in specs/consensus/paxos/paxos-roles.ts.
//
// Each node is an acceptor and a learner. A proposer of the spec has one value, so there is one for
// each `propose` request, and one for each node's ballots that serve only `learn` requests. A ballot
// begins, and an acceptor promises or votes, when the record reaches the disk.
import type { paxosRoles } from "../../../../specs/consensus/paxos/paxos-roles.ts";
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import {
  compareDeeply,
  DeferredActions,
  formatRequest,
} from "../../../kit/conformance/deferred-actions.mapping.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Reply } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { type Ballot, isBefore, isSame, ZERO_BALLOT } from "../../ballot.ts";
import type { PaxosState, paxos } from "../paxos.ts";

type Spec = ReturnType<typeof paxosRoles>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof paxos.schema, PaxosState>;
type Step = NodeStep<Types>;
type Proposal = PaxosState["proposals"][string];
type Vote = Proposal["latest"];

const NEW_ACCEPTOR = { promised: ZERO_BALLOT, voted: ZERO_BALLOT, value: null };

/** `nodes` must be sorted, as the ballots of one round are. No two requests may share a value. */
export class PaxosRolesMapping implements NodeStepMapping<Types, Spec> {
  private readonly variables: Spec["state"];
  private readonly valueIds: readonly Id<"value">[];
  private readonly nodes: readonly NodeId[];
  private readonly name: string;
  private readonly deferred = new DeferredActions<Types, Action>();
  /** The value of each proposer. The first ones only learn, and must never propose theirs. */
  private readonly values: string[];
  /** The proposer of each ballot that has begun, by the ballot's rank. */
  private readonly proposers = new Map<number, number>();
  /** For each request, the ballots that its node has begun since it arrived. */
  private readonly requests = new Map<string, { node: NodeId; ballots: Ballot[] }>();
  /** The vote that each node reports to itself in its current ballot. */
  private readonly ownVotes = new Map<NodeId, Vote>();
  /** The nodes whose memory or spec state may have changed since they were last compared. */
  private readonly changed = new Set<NodeId>();

  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[], name: string) {
    this.variables = spec.state;
    this.valueIds = spec.state.learner.values.fields.learned.values.filter((id) => id !== null);
    this.nodes = nodes;
    this.name = name;
    this.values = nodes.map((node) => `(no value was proposed at ${node})`);
  }

  listActions(step: Step): readonly Action[] {
    const { node, event, before, after } = step;
    if (event.action === "request" && event.args.command.name === this.name)
      this.noteRequest(node, formatRequest(event.args), event.args.command);
    const actions = this.deferred.release(step);
    const proposal = before.core?.state.proposals[this.name];
    if (proposal !== undefined && after.up) actions.push(...this.mapResponse(step, proposal));
    if (!after.up)
      for (const [rank, process] of this.proposers)
        if (this.nodes[rank % this.nodes.length] === node)
          actions.push({ action: "restart", args: { process } });
    this.deferRecords(step);
    if (actions.length > 0) this.changed.add(node);
    return actions;
  }

  private noteRequest(node: NodeId, request: string, command: Types["command"]): void {
    if (this.requests.has(request)) return;
    this.requests.set(request, { node, ballots: [] });
    if (command.type === "propose") this.values.push(command.value);
  }

  /** A record that changes nothing, as those of a checkpoint do, is no action. */
  private deferRecords(step: Step): void {
    const memory = step.before.core ?? step.after.core;
    let { promised, voted } = memory?.state.acceptors[this.name] ?? NEW_ACCEPTOR;
    for (const [i, record] of step.appended.entries()) {
      const { type, name, ballot } = record;
      if (name !== this.name || isSame(ballot, type === "Voted" ? voted : promised)) continue;
      if (type === "Voted") voted = ballot;
      if (isBefore(promised, ballot)) promised = ballot;
      this.deferred.add(step, i + 1, this.mapRecord(step, record));
    }
  }

  /** Returns a function that lists the actions of a record, once that is durable. */
  private mapRecord({ node, after }: Step, record: Types["record"]): () => Action[] {
    const { ballot } = record;
    const acc = this.toAcceptor(node);
    if (record.type === "Voted") {
      const m = {
        type: "2a",
        bal: this.toBallot(ballot),
        val: this.toValue(record.value),
      } as const;
      return () => [{ action: "vote", args: { acc, m } }];
    }
    const promise = (): Action => ({
      action: "promise",
      args: { acc, m: { type: "1a", bal: this.toBallot(ballot) } },
    });
    if (ballot.leader !== node) return () => [promise()];

    // A node begins a ballot by promising it.
    const { acceptors, proposals } = after.core!.state;
    this.ownVotes.set(node, acceptors[this.name] ?? NEW_ACCEPTOR);
    const value = proposals[this.name]?.asked.find((request) => request.value !== null)?.value;
    const p = typeof value === "string" ? this.values.indexOf(value) : this.nodes.indexOf(node);
    const earlierRequests = [...this.requests.values()].filter((request) => request.node === node);
    return () => {
      // A ballot that is used twice keeps its number, so that the spec rejects the second use.
      if (!this.proposers.has(this.toRank(ballot))) this.proposers.set(this.toRank(ballot), p);
      for (const { ballots } of earlierRequests) ballots.push(ballot);
      return [{ action: "ask", args: { p, bal: this.toBallot(ballot) } }, promise()];
    };
  }

  /** Maps the promise or the vote that a proposer receives in a step, if any. */
  private mapResponse(step: Step, proposal: Proposal): Action[] {
    const response = this.findResponse(step, proposal);
    if (response === undefined) return [];
    const { from, vote } = response;
    const { ballot, phase, latest } = proposal;
    if (phase === "accept") {
      const m = this.toVote(from, ballot, latest.value as string);
      return [{ action: "learn", args: { l: this.toLearner(step.node), m } }];
    }
    const p = this.getProposer(ballot);
    const actions: Action[] = [
      { action: "receivePromise", args: { p, m: this.toPromise(from, ballot, vote) } },
    ];
    if (step.after.core?.state.proposals[this.name]?.phase === "accept")
      actions.push({ action: "propose", args: { p } });
    return actions;
  }

  private findResponse(
    { node, event, after }: Step,
    proposal: Proposal,
  ): { from: NodeId; vote: Vote } | undefined {
    // A node's response to itself is not in the network. It arrives in a sync.
    if (
      event.action === "sync" &&
      after.core?.state.proposals[this.name]?.answered !== proposal.answered
    )
      return { from: node, vote: this.ownVotes.get(node) ?? NEW_ACCEPTOR };
    if (event.action !== "deliver") return undefined;
    const { from, message } = event.args;
    if (
      message.name !== this.name ||
      message.type === "Conflict" ||
      !isSame(message.ballot, proposal.ballot)
    )
      return undefined;
    if (message.type === "Promise" && proposal.phase === "prepare") return { from, vote: message };
    if (message.type === "Accepted" && proposal.phase === "accept")
      return { from, vote: proposal.latest };
    return undefined;
  }

  *compare(spec: SpecState, { node, before, after, sent, allReplies }: Step): Iterable<Mismatch> {
    for (const part of ["acceptors", "proposals", "chosen"] as const)
      if (before.core?.state[part][this.name] !== after.core?.state[part][this.name])
        this.changed.add(node);
    // Memory is ahead of the spec while records are pending.
    if (after.up && after.disk.pending.length === 0 && this.changed.delete(node))
      yield* this.compareMemory(spec, node, after.core.state);
    for (const { to, message } of sent)
      if (message.name === this.name && !this.isSent(spec, node, message))
        yield { field: `message ${node} -> ${to}`, implementation: message, spec: "not sent" };
    for (const reply of allReplies)
      if (reply.command.name === this.name) yield* this.compareReply(spec, node, reply);
  }

  private *compareMemory(spec: SpecState, node: NodeId, state: PaxosState): Iterable<Mismatch> {
    const { maxBal, maxVBal, maxVal } = spec.acceptor[this.toAcceptor(node)];
    yield* compareDeeply(`acceptor[${node}]`, state.acceptors[this.name] ?? NEW_ACCEPTOR, {
      promised: this.fromBallot(maxBal),
      voted: this.fromBallot(maxVBal),
      value: this.fromValue(maxVal),
    });
    // A crash erases what a node has learned.
    if (this.name in state.chosen)
      yield* compareDeeply(`chosen[${node}]`, state.chosen[this.name], this.getLearned(spec, node));

    if (!(this.name in state.proposals)) return;
    const { ballot, phase, answered, latest } = state.proposals[this.name];
    const proposer = spec.proposer[this.getProposer(ballot)];
    const learner = spec.learner[this.toLearner(node)];
    const voters = learner.bal === proposer.bal ? learner.voters : [];
    const responders = [...(phase === "prepare" ? proposer.promised : voters)];
    yield* compareDeeply(
      `proposal[${node}]`,
      { ballot, phase, answered: answered.toSorted() },
      {
        ballot: this.fromBallot(proposer.bal),
        phase: { idle: "none", asking: "prepare", proposed: "accept" }[proposer.phase],
        answered: this.nodes.filter((other) => responders.includes(this.toAcceptor(other))),
      },
    );
    if (phase === "prepare")
      yield* compareDeeply(`proposal[${node}].latest`, latest, {
        voted: this.fromBallot(proposer.latest),
        value: this.fromValue(proposer.value),
      });
  }

  private isSent(
    { messages, acceptor }: SpecState,
    from: NodeId,
    message: Types["message"],
  ): boolean {
    const acc = this.toAcceptor(from);
    if (message.type === "Conflict") return this.toBallot(message.promised) <= acceptor[acc].maxBal;
    const { ballot } = message;
    const bal = this.toBallot(ballot);
    switch (message.type) {
      case "Prepare":
        return messages.has({ type: "1a", bal });
      case "Promise":
        // A late Prepare is answered with the vote in its own ballot, which the proposer ignores.
        return messages.has(
          isSame(message.voted, ballot)
            ? this.toVote(from, ballot, message.value as string)
            : this.toPromise(from, ballot, message),
        );
      case "Accept":
        return messages.has({ type: "2a", bal, val: this.toValue(message.value) });
      case "Accepted":
        return messages.where({ type: "2b", bal, acc }).length > 0;
    }
  }

  /** `undecided` needs a majority that had not voted at some time after the request arrived. */
  private compareReply(spec: SpecState, node: NodeId, reply: Reply<Types>): Mismatch[] {
    const request = formatRequest(reply);
    const foundNoVote = (ballot: Ballot) =>
      2 * spec.messages.where({ type: "1b", bal: this.toBallot(ballot), mbal: -1 }).length >
      this.nodes.length;
    if (
      reply.command.type === "learn" &&
      reply.result.type === "undecided" &&
      this.requests.get(request)?.ballots.some(foundNoVote)
    )
      return [];
    const value = this.getLearned(spec, node);
    return compareDeeply(
      `reply[${request}]`,
      reply.result,
      value === null ? "no reply yet" : { type: "chosen", value },
    );
  }

  private getLearned(spec: SpecState, node: NodeId): string | null {
    return this.fromValue(spec.learner[this.toLearner(node)].learned);
  }

  private toPromise(from: NodeId, ballot: Ballot, { voted, value }: Vote) {
    const mval = value === null ? null : this.toValue(value);
    return {
      type: "1b",
      bal: this.toBallot(ballot),
      acc: this.toAcceptor(from),
      mbal: this.toBallot(voted),
      mval,
    } as const;
  }

  private toVote(from: NodeId, ballot: Ballot, value: string) {
    return {
      type: "2b",
      bal: this.toBallot(ballot),
      acc: this.toAcceptor(from),
      val: this.toValue(value),
    } as const;
  }

  /** Returns the position of a ballot in the order of all ballots. */
  private toRank({ round, leader }: Ballot): number {
    return (round - 1) * this.nodes.length + this.nodes.indexOf(leader);
  }

  /** Any proposer will do for a ballot that has not begun, because the spec has no trace of it. */
  private getProposer(ballot: Ballot): number {
    return this.proposers.get(this.toRank(ballot)) ?? 0;
  }

  /** With n proposers, the spec gives each every nth ballot. */
  private toBallot(ballot: Ballot): number {
    return ballot.round === 0
      ? -1
      : this.toRank(ballot) * this.valueIds.length + this.getProposer(ballot);
  }

  private fromBallot(bal: number): Ballot {
    if (bal === -1) return ZERO_BALLOT;
    const { nodes } = this;
    const rank = Math.floor(bal / this.valueIds.length);
    return { round: Math.floor(rank / nodes.length) + 1, leader: nodes[rank % nodes.length] };
  }

  /** A value that no client proposed becomes that of the first proposer, which only learns. */
  private toValue(value: string): Id<"value"> {
    return this.valueIds[Math.max(0, this.values.indexOf(value))];
  }

  private fromValue(id: Id<"value"> | null): string | null {
    return id === null ? null : this.values[this.valueIds.indexOf(id)];
  }

  private toAcceptor(node: NodeId): Id<"acceptor"> {
    return this.variables.acceptor.keys.values[this.nodes.indexOf(node)];
  }

  private toLearner(node: NodeId): Id<"learner"> {
    return this.variables.learner.keys.values[this.nodes.indexOf(node)];
  }
}
