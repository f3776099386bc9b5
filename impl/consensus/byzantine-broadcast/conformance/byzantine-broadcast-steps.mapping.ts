// Follows one broadcast in specs/consensus/byzantine-broadcast/byzantine-broadcast.ts. A correct
// node echoes, becomes ready or delivers when the record reaches its disk. The faulty nodes are not
// compared.
import type { byzantineBroadcast as broadcastSpec } from "../../../../specs/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { ByzantineBroadcastState, byzantineBroadcast } from "../byzantine-broadcast.ts";

type Spec = ReturnType<typeof broadcastSpec>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
export type Types = RuntimeTypes<typeof byzantineBroadcast.schema, ByzantineBroadcastState>;
type Step = NodeStep<Types>;
type GetStatus = typeof byzantineBroadcast.status;

/** The only values that clients and faulty nodes may use, because the spec has two. */
export const VALUES: readonly string[] = ["x", "y"];

export class ByzantineBroadcastMapping implements NodeStepMapping<Types, Spec> {
  private readonly ids: readonly Id<"node">[];
  private readonly valueIds: readonly Id<"value">[];
  private readonly correct: readonly NodeId[];
  private readonly sender: NodeId;
  private readonly name: string;
  private readonly getStatus: GetStatus;
  /** The real values in the spec's order. The spec's correct sender sends the first one. */
  private values: readonly string[] | undefined;
  /** The durable records so far. A checkpoint repeats them. */
  private readonly logged = new Set<string>();
  /** The pairs of a node and a value that a faulty node has supported there. */
  private readonly lies = new Set<string>();

  /** No other broadcast may have this name. */
  constructor(
    { spec }: Instance<Spec>,
    correct: readonly NodeId[],
    sender: NodeId,
    name: string,
    getStatus: GetStatus,
  ) {
    this.ids = spec.state.node.keys.values;
    this.valueIds = spec.state.node.values.fields.delivered.values.filter((id) => id !== null);
    this.correct = correct;
    this.sender = sender;
    this.name = name;
    this.getStatus = getStatus;
    if (!correct.includes(sender)) this.values = VALUES;
  }

  listActions({ node, event, durable }: Step): Action[] {
    if (!this.correct.includes(node)) return [];
    if (event.action === "deliver" && !this.correct.includes(event.args.from)) {
      const { message } = event.args;
      if ((message.type === "Echo" || message.type === "Ready") && message.name === this.name)
        this.lies.add(`${node} ${message.value}`);
    }
    return durable.flatMap((record) => this.mapRecord(node, record));
  }

  *compare(s: SpecState, step: Step): Iterable<Mismatch> {
    const { node, event, before, after, sent, replies } = step;
    if (!this.correct.includes(node)) return;
    const inSpec = s.node[this.ids[this.correct.indexOf(node)]];
    const [echoed, ready, delivered] = [
      [...inSpec.echoed],
      [...inSpec.ready],
      [inSpec.delivered],
    ].map(([id]) => this.getValue(id));

    const memory = this.findBroadcast(after.core?.state);
    if (after.core && after.disk.pending.length === 0) {
      yield* listMismatches(`node[${node}]`, {
        echoed: [memory?.echoed ?? null, echoed],
        ready: [memory?.ready ?? null, ready],
        delivered: [memory?.delivered ?? null, delivered],
      });
      // The spec has one broadcast, so ask for the status of a node that knows only this one.
      const counts = memory && this.getStatus?.({ [this.name]: memory }).also;
      if (counts)
        yield* listMismatches(`status[${node}]`, {
          broadcasts: [counts.broadcasts, 1],
          open: [counts.open, delivered === null ? 1 : 0],
        });
    }

    for (const { to, message } of sent)
      if ("value" in message && message.name === this.name)
        yield* listMismatches(`${message.type} from ${node} to ${to}`, {
          value: [message.value, message.type === "Ready" ? ready : echoed],
        });

    for (const { command, result } of replies)
      if (command.name === this.name && result.type === "delivered")
        yield* listMismatches(`reply of ${node}`, { value: [result.value, delivered] });

    // A sender broadcasts the first value that it is asked for.
    const command = event.action === "request" ? event.args.command : undefined;
    if (command?.type === "broadcast" && command.name === this.name) {
      const first = this.findBroadcast(before.core?.state)?.echoed ?? command.value;
      yield* listMismatches(`node[${node}]`, { echoed: [memory?.echoed, first] });
    }
  }

  private mapRecord(node: NodeId, record: Types["record"]): Action[] {
    if (!("name" in record) || record.name !== this.name) return [];
    const key = `${node} ${record.type} ${record.value}`;
    if (this.logged.has(key)) return [];
    this.logged.add(key);
    if (node === this.sender && record.type === "Echoed")
      this.values ??= [record.value, ...VALUES.filter((value) => value !== record.value)];

    const isSent = record.value === this.values?.[0];
    const args = { n: this.ids[this.correct.indexOf(node)], value: this.valueIds[isSent ? 0 : 1] };
    if (record.type === "Echoed") return [{ action: "echo", args }];
    // The `deceived` actions need fewer correct nodes, so only a node that got a lie may take them.
    const isDeceived = this.lies.has(`${node} ${record.value}`);
    if (record.type === "BecameReady")
      return [{ action: isDeceived ? "deceivedGetReady" : "getReady", args }];
    return [{ action: isDeceived ? "deceivedDeliver" : "deliver", args }];
  }

  private getValue(id: Id<"value"> | null | undefined): string | null {
    return this.values?.[this.valueIds.indexOf(id as Id<"value">)] ?? null;
  }

  private findBroadcast(state: ByzantineBroadcastState = {}) {
    return Object.values(state).find(({ name }) => name === this.name);
  }
}
