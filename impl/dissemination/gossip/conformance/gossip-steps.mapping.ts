// Follows one key of the gossip store in specs/dissemination/gossip/gossip.ts.
//
// The spec numbers versions in the order of writing, and hands one over in a single step. Real
// versions are written in any order, and arrive when their sender may have a newer one. So the spec
// gets one extra node for each possible version, its carrier, which holds that version forever. A
// real node takes a version from the carrier when the item reaches its disk.
import type { gossip as gossipSpec } from "../../../../specs/dissemination/gossip/gossip.ts";
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import { formatRequest } from "../../../kit/conformance/deferred-actions.mapping.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host } from "../../../runtime/host.ts";
import { type GossipState, getItem, type gossip } from "../gossip.ts";

type Spec = ReturnType<typeof gossipSpec>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof gossip.schema, GossipState>;
type Step = NodeStep<Types>;
type Item = NonNullable<ReturnType<typeof getItem>>;
type Version = Omit<Item, "value">;

/** `nodes` must be sorted, because names break ties between versions. */
export class GossipMapping implements NodeStepMapping<Types, Spec> {
  private readonly ids: readonly Id<"node">[];
  private readonly nodes: readonly NodeId[];
  private readonly key: string;
  /** The value that a client wrote with each version. */
  private readonly values = new Map<number, string | null>([[0, null]]);
  /** The version on each node's disk. */
  private readonly stored = new Map<NodeId, number>();
  /** The version that each request has read or written. */
  private readonly requests = new Map<string, number>();
  /** The number of carriers that have their version. */
  private carriers = 0;

  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[], key: string) {
    this.ids = spec.state.node.keys.values;
    this.nodes = nodes;
    this.key = key;
  }

  listActions({ node, durable }: Step): Action[] {
    const actions: Action[] = [];
    for (const item of this.listItems(durable)) {
      const version = this.numberVersion(item);
      // A checkpoint repeats the current item.
      if (version === this.stored.get(node)) continue;
      this.stored.set(node, version);
      while (this.carriers < version)
        actions.push({ action: "update", args: { n: this.getCarrier(++this.carriers) } });
      const args = { n: this.getCarrier(version), other: this.idOf(node) };
      actions.push({ action: "compare", args });
    }
    return actions;
  }

  *compare(s: SpecState, step: Step): Iterable<Mismatch> {
    const { node, after, durable, sent, replies } = step;
    const { version } = s.node[this.idOf(node)];
    yield* this.compareInput(step);

    const written = this.listItems(durable).at(-1);
    if (written) yield* this.compareItem(`disk[${node}]`, written, version);
    if (after.core && after.disk.pending.length === 0)
      yield* this.compareItem(`node[${node}]`, this.findItem(after), version);

    for (const { to, message } of sent)
      for (const claim of listVersions(message).filter(({ key }) => key === this.key)) {
        const owner = `${message.type} from ${node} to ${to}`;
        yield* this.compareItem(owner, claim, Math.min(this.numberVersion(claim), version));
      }

    for (const reply of replies) {
      const seen = this.requests.get(formatRequest(reply));
      if (seen === undefined) continue;
      const { result } = reply;
      yield* listMismatches(`reply to request ${formatRequest(reply)}`, {
        version: [seen, Math.min(seen, version)],
        ...(result.type === "value" && { value: [result.value, this.values.get(seen)] }),
      });
    }
  }

  /** The spec never has to take a step, but a node must store a write and a newer item. */
  private compareInput({ node, event, before, after }: Step): Mismatch[] {
    if (event.action !== "request" && event.action !== "deliver") return [];
    const old = this.findItem(before);
    let expected = this.numberVersion(old);
    if (event.action === "deliver") {
      const { message } = event.args;
      if (!("item" in message) || message.item.key !== this.key) return [];
      expected = Math.max(expected, this.numberVersion(message.item));
    } else {
      const { command } = event.args;
      if (command.key !== this.key) return [];
      if (command.type !== "get") {
        const time = Math.max(command.now ?? 0, (old?.time ?? 0) + 1);
        expected = this.numberVersion({ key: this.key, time, by: node });
        this.values.set(expected, command.type === "put" ? command.value : null);
      }
      this.requests.set(formatRequest(event.args), expected);
    }
    return this.compareItem(`node[${node}]`, this.findItem(after), expected);
  }

  private compareItem(owner: string, item: Item | Version | undefined, version: number) {
    return listMismatches(owner, {
      version: [this.numberVersion(item), version],
      ...(item && "value" in item && { value: [item.value, this.values.get(version)] }),
    });
  }

  /** Numbers the versions from 1, by their time and then by their writer. */
  private numberVersion(version: Version | undefined): number {
    if (version === undefined) return 0;
    return (version.time - 1) * this.nodes.length + this.nodes.indexOf(version.by) + 1;
  }

  private idOf(node: NodeId): Id<"node"> {
    return this.ids[this.nodes.indexOf(node)];
  }

  private getCarrier(version: number): Id<"node"> {
    return this.ids[this.nodes.length + version - 1];
  }

  private findItem({ core }: Host<Types>): Item | undefined {
    return core && getItem(core.state, this.key);
  }

  private listItems(records: Step["durable"]): Item[] {
    return records.flatMap((record) =>
      record.type === "Stored" && record.item.key === this.key ? record.item : [],
    );
  }
}

/** Lists the versions that the sender of a message claims to have, or to have superseded. */
const listVersions = (message: Types["message"]): readonly Version[] => {
  if ("item" in message) return [message.item];
  if (message.type === "Knew") return [message.version];
  return message.type === "Versions" ? message.versions : [];
};
