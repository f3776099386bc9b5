// Follows one key of CASPaxos in specs/consensus/cas-paxos/cas-paxos-open.ts.
//
// An acceptor takes an action when its record reaches the disk, and a proposer when its message or
// reply leaves the node. A crash loses only what the spec has not seen yet.

import type {
  CasPaxosWithValues,
  casPaxosWithValues,
} from "../../../../specs/consensus/cas-paxos/cas-paxos-open.ts";
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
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
import type { RequestId } from "../../../kit/protocol.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { SendEffect } from "../../../runtime/host.ts";
import {
  type Ballot,
  type CasPaxosState,
  casPaxos,
  getRegister,
  type Register,
} from "../cas-paxos.ts";

type Spec = ReturnType<typeof casPaxosWithValues>;
type SpecState = Read<Spec["state"]>;
type SpecMessage = Parameters<SpecState["messages"]["has"]>[0];
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof casPaxos.schema, CasPaxosState>;
type Operation = Id<"operation">;

/** The instance must have an operation for each request, with the same kind and value. */
export class CasPaxosRegisterMapping implements NodeStepMapping<Types, Spec> {
  private readonly spec: Spec;
  private readonly nodes: readonly NodeId[];
  private readonly key: string;
  private readonly unused: { op: Operation; kind: string; value: string | null }[];
  /** The request of each round, if there is only one node. */
  private readonly ownRounds = new Map<number, RequestId>();
  /** The operation and the expected value of each request. */
  private readonly requests = new Map<string, { op: Operation; expected: Operation | null }>();
  private readonly started = new Set<Operation>();
  /** The proposer's actions, by the message whose departure takes them. */
  private readonly waiting = new Map<SendEffect<Types>, Action>();
  /** The state of the key that each node would have after a restart. */
  private readonly disks: Readonly<Record<NodeId, CasPaxosState>>;
  /** The nodes whose memory may have changed since it was last compared. */
  private readonly changed = new Set<NodeId>();

  /** `nodes` must be sorted, as the ballots of one round are. */
  constructor(
    { spec }: Instance<Spec>,
    { operations, writes }: Pick<CasPaxosWithValues, "operations" | "writes">,
    nodes: readonly NodeId[],
    key: string,
  ) {
    this.spec = spec;
    this.nodes = nodes;
    this.key = key;
    this.unused = spec.state.proposal.keys.values.map((op, i) => ({
      op,
      kind: operations[i],
      value: writes[i]?.toString() ?? null,
    }));
    this.disks = Object.fromEntries(
      nodes.map((node) => [node, casPaxos.initial({ nodes } as Types["config"], node)]),
    );
  }

  nameIds(): Record<string, NodeId> {
    return nameIds("node", this.nodes);
  }

  listActions(step: NodeStep<Types>): readonly Action[] {
    const { node, event } = step;
    if (event.action === "request" && event.args.command.key === this.key)
      this.noteRequest(event.args, event.args.command);
    for (const effect of event.effects) if (effect.kind === "send") this.noteProposal(step, effect);
    const actions = step.durable.flatMap((record) => this.applyRecord(node, record));
    for (const send of step.sent) {
      const action = this.waiting.get(send);
      if (action !== undefined) actions.push(action);
    }
    if (this.nodes.length === 1) actions.push(...this.listOwnProposals(step));
    for (const reply of step.replies)
      if (reply.command.key === this.key && reply.result.type !== "unknown")
        actions.push({ action: "finish", args: { op: this.getRequest(reply).op } });
    if (actions.length > 0) this.changed.add(node);
    return actions;
  }

  private noteRequest({ session, seq }: RequestId, command: Types["command"]): void {
    const index = this.unused.findIndex(
      ({ kind, value }) =>
        kind === command.type && (command.type === "get" || value === command.value),
    );
    if (index < 0)
      throw new RangeError(`The spec has no operation for ${JSON.stringify(command)}.`);
    const [{ op }] = this.unused.splice(index, 1);
    const expected = command.type === "cas" ? this.toValue(command.expected) : null;
    this.requests.set(`${session} ${seq}`, { op, expected });
  }

  private noteProposal(
    { node, event, before, after }: NodeStep<Types>,
    send: SendEffect<Types>,
  ): void {
    const { to, message } = send;
    if (message.type !== "Prepare" && message.type !== "Accept") return;
    // The copy of a broadcast for one node stands for all.
    if (message.key !== this.key || to !== this.nodes.find((other) => other !== node)) return;
    const { round } = message.ballot;
    const proposal = after.core?.state.proposals[round];
    if (proposal === undefined) return;
    const { op } = this.getRequest(proposal.request);
    if (message.type === "Accept") {
      // A node gets its own promise in the step in which that becomes durable.
      const last = event.action === "deliver" ? event.args.from : node;
      const promised = [...(before.core?.state.proposals[round]?.answered ?? []), last];
      const majority = this.nodes
        .filter((one) => promised.includes(one))
        .map((one) => this.toNode(one));
      this.waiting.set(send, { action: "accept", args: { op, majority } });
      return;
    }
    this.waiting.set(send, this.startBallot(proposal.request, message.ballot));
  }

  /** A proposer without peers acts when it delivers its message to itself. */
  private *listOwnProposals({ node, event, after }: NodeStep<Types>): Iterable<Action> {
    for (const { key, ballot, request } of Object.values(after.core?.state.proposals ?? {}))
      if (key === this.key) this.ownRounds.set(ballot.round, request);
    for (const { message } of listOwnMessages<typeof casPaxos.schema, CasPaxosState>(event)) {
      if (message.type !== "Prepare" && message.type !== "Accept") continue;
      const request = this.ownRounds.get(message.ballot.round);
      if (message.key !== this.key || request === undefined) continue;
      const { op } = this.getRequest(request);
      if (message.type === "Prepare") yield this.startBallot(request, message.ballot);
      else yield { action: "accept", args: { op, majority: [this.toNode(node)] } };
    }
  }

  private startBallot(request: RequestId, ballot: Ballot): Action {
    const { op, expected } = this.getRequest(request);
    const args = { op, ballot: this.toBallot(ballot) };
    if (this.started.has(op)) return { action: "retry", args };
    this.started.add(op);
    return { action: "prepare", args: { ...args, expected } };
  }

  /** A record that changes nothing, as those of a checkpoint do, is no action. */
  private applyRecord(id: NodeId, record: Types["record"]): Action[] {
    if ((record.type !== "Promised" && record.type !== "Accepted") || record.key !== this.key)
      return [];
    const old = getRegister(this.disks[id], this.key);
    casPaxos.apply[record.type](this.disks[id], record as never);
    const [node, ballot] = [this.toNode(id), this.toBallot(record.ballot)];
    if (record.type === "Promised")
      return ballot === this.toBallot(old.promised)
        ? []
        : [{ action: "promise", args: { node, m: { type: "Prepare", ballot } } }];
    if (ballot === this.toBallot(old.accepted) && record.value === old.value) return [];
    return [
      {
        action: "accepted",
        args: { node, m: { type: "Accept", ballot, value: this.toValue(record.value) } },
      },
    ];
  }

  compare(spec: SpecState, step: NodeStep<Types>): readonly Mismatch[] {
    const { node, before, after } = step;
    const { key } = this;
    const mismatches: Mismatch[] = [];
    if (!before.up || before.core.state.registers[key] !== after.core?.state.registers[key])
      this.changed.add(node);
    if (this.changed.has(node)) {
      mismatches.push(
        ...this.compareRegister(spec, node, "disk", getRegister(this.disks[node], key)),
      );
      // Memory is ahead of the spec while records are pending.
      if (after.up && after.disk.pending.length === 0) {
        mismatches.push(...this.compareMemory(spec, node, after.core.state));
        this.changed.delete(node);
      }
    }
    for (const { to, message } of step.sent)
      mismatches.push(
        ...listUnsentMessages(
          `message ${node} -> ${to}`,
          this.toMessages(node, message),
          spec.messages,
        ),
      );
    for (const reply of step.allReplies) {
      const { command, result } = reply;
      if (command.key !== key || result.type === "unknown") continue;
      const expected = spec.history.observed[this.getRequest(reply).op].result;
      mismatches.push(
        ...listMismatches(`reply[${reply.session}]`, {
          type: [result.type, expected.type],
          value: [
            "value" in result && this.toValue(result.value),
            "value" in expected && expected.value,
          ],
        }),
      );
    }
    return mismatches;
  }

  private compareRegister(
    spec: SpecState,
    node: NodeId,
    place: "disk" | "memory",
    register: Register,
  ): readonly Mismatch[] {
    const { promised, accepted, value } = spec.node[this.toNode(node)];
    return listMismatches(`${place}[${node}]`, {
      promised: [this.toBallot(register.promised), promised],
      accepted: [this.toBallot(register.accepted), accepted],
      value: [this.toValue(register.value), value],
    });
  }

  private *compareMemory(spec: SpecState, node: NodeId, state: CasPaxosState): Iterable<Mismatch> {
    yield* this.compareRegister(spec, node, "memory", getRegister(state, this.key));
    for (const proposal of Object.values(state.proposals)) {
      if (proposal.key !== this.key) continue;
      const { phase, ballot, changes, value } = spec.proposal[this.getRequest(proposal.request).op];
      yield* listMismatches(`memory[${node}].proposal`, {
        phase: [proposal.phase, phase],
        ballot: [this.toBallot(proposal.ballot), ballot],
        changes: [proposal.changes, changes],
        value: [proposal.phase === "accept" ? this.toValue(proposal.newest.value) : null, value],
      });
    }
  }

  /** A Conflict only speeds up a retry, which the spec allows at any time. */
  private toMessages(sender: NodeId, message: Types["message"]): readonly SpecMessage[] {
    if (!("ballot" in message) || message.key !== this.key || message.type === "Conflict")
      return [];
    const [from, ballot] = [this.toNode(sender), this.toBallot(message.ballot)];
    switch (message.type) {
      case "Prepare":
        return [{ type: "Prepare", ballot }];
      case "Promise":
        return [
          {
            type: "Promise",
            from,
            ballot,
            accepted: this.toBallot(message.accepted),
            value: this.toValue(message.value),
          },
        ];
      case "Accept":
        return [{ type: "Accept", ballot, value: this.toValue(message.value) }];
      case "Accepted":
        return [{ type: "Accepted", from, ballot }];
    }
  }

  private getRequest({ session, seq }: RequestId) {
    const request = this.requests.get(`${session} ${seq}`);
    if (request === undefined)
      throw new RangeError(`Session ${session} sent no request ${seq} for the key ${this.key}.`);
    return request;
  }

  private toBallot({ round, proposer }: Ballot): number {
    return round === 0 ? 0 : (round - 1) * this.nodes.length + this.nodes.indexOf(proposer) + 1;
  }

  private toValue(value: string | null): Operation | null {
    return value === null ? null : this.spec.state.proposal.keys.values[Number(value)];
  }

  private toNode(node: NodeId) {
    return this.spec.state.node.keys.values[this.nodes.indexOf(node)];
  }
}
