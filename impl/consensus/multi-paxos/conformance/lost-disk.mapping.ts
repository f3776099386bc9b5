// Checks the rest of a run once a node has lost its disk. The spec cannot follow that part: its
// nodes never forget, whereas a replacement may even use one of its old ballots again. So this file
// checks the rules of rejoin.ts, and that all leaders, replicas and replies still agree on one log.
import type { IncrementalMapping, Mismatch } from "../../../../specs/language/index.ts";
import { listOutgoing } from "../../../kit/conformance/durable-actions.mapping.ts";
import type { ReferenceMachine } from "../../../kit/conformance/reference-machine.mapping.ts";
import { getActingNode } from "../../../kit/conformance/write-queue.mapping.ts";
import { actionsByNode, type Cluster, type ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { isSame } from "../../ballot.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import type { Entry, MultiPaxosState } from "../schema.ts";
import type { Spec, Types } from "./actions.mapping.ts";

type Log = Pick<Cluster<Types>["nodes"][NodeId]["disk"], "lsn" | "records">;
/** Returns the state in which a node starts on this log. */
type Boot = (node: NodeId, log: Log) => MultiPaxosState;
type Event = ClusterEvent<Types>;
type Mapping = IncrementalMapping<Spec, Cluster<Types>, Event>;

/** The messages by which a node counts toward a quorum. */
const QUORUM_MESSAGES: readonly string[] = ["Promise", "Accepted", "AcceptedAll"];

export class LostDiskComparison {
  private readonly names: Translator<unknown>;
  private readonly boot: Boot;
  private readonly reference: ReferenceMachine;
  /** The number of the entry that was first chosen in each slot. */
  private readonly log: number[] = [];
  /** The nodes that have promised the replacement's current ballot. */
  private readonly promisers = new Set<NodeId>();
  private replacement: NodeId | undefined;
  private hasRejoined = false;

  constructor(names: Translator<unknown>, boot: Boot) {
    this.boot = boot;
    this.names = names;
    this.reference = names.createReference();
  }

  /** Returns a mapping that uses `mapping` until a disk is lost, and this comparison from then on. */
  extend(mapping: Mapping): Mapping {
    return {
      ...mapping,
      actions: actionsByNode((node, before: Cluster<Types>, after, event) => {
        if (event.action === "restart" && event.args.isReplacement) this.replacement = node;
        if (this.replacement !== undefined) return "stutter";
        return mapping.actions[event.action](event.args as never, before, after, event as never);
      }),
      compare: (spec, after, event, before) => {
        const node = getActingNode(event);
        if (node === undefined) return [];
        const mismatches = this.recordChosen(node, before, after);
        if (this.replacement === undefined) return mapping.compare(spec, after, event, before);
        return [...mismatches, ...this.compareStep(node, event, before, after)];
      },
    };
  }

  /** Returns a mismatch if a leader chooses another entry than an earlier leader did. */
  private recordChosen(node: NodeId, before: Cluster<Types>, after: Cluster<Types>): Mismatch[] {
    const [earlier, state] = [before.nodes[node].core?.state, after.nodes[node].core?.state];
    if (earlier?.role !== "leader" || state === undefined) return [];
    const mismatches: Mismatch[] = [];
    for (let slot = earlier.chosen + 1; slot <= state.chosen; slot++) {
      const entry = earlier.proposals[slot]?.entry;
      if (entry !== undefined) this.log[slot - 1] ??= this.names.entries.numberOf(entry);
      mismatches.push(...this.compareEntry(`node[${node}].chosen`, slot, entry));
    }
    return mismatches;
  }

  private *compareStep(
    node: NodeId,
    event: Event,
    before: Cluster<Types>,
    after: Cluster<Types>,
  ): Iterable<Mismatch> {
    const { reference, log } = this;
    if (event.action === "request") this.names.entries.recordRequest(event.args);
    const state = after.nodes[node].core?.state;
    if (state === undefined) return;
    if (node === this.replacement) {
      // A crash can lose the record that the node has rejoined.
      if (event.action === "restart" && state.joining !== null) this.hasRejoined = false;
      if (!this.hasRejoined) yield* this.compareRejoining(node, event, state, after);
    }
    reference.follow(log.length, (i) => log[i]);
    yield* reference.compareReplica(`node[${node}]`, state, state.executed);
    for (const effect of listOutgoing(node, event, before, after))
      if (effect.kind === "reply")
        yield* reference.compareResult(`reply of ${node}`, effect, effect.result);
  }

  /** A replacement may vote once all others have promised, and has stored every chosen entry. */
  private *compareRejoining(
    node: NodeId,
    event: Event,
    state: MultiPaxosState,
    after: Cluster<Types>,
  ): Iterable<Mismatch> {
    const { promisers } = this;
    if (event.action === "deliver") {
      const { from, message } = event.args;
      if (message.type === "Promise" && isSame(message.ballot, state.promised)) promisers.add(from);
    }
    for (const effect of event.effects) {
      if (effect.kind !== "send") continue;
      const { to, message } = effect;
      if (message.type === "Prepare") promisers.clear();
      if (QUORUM_MESSAGES.includes(message.type))
        yield {
          field: `message ${node} -> ${to}`,
          implementation: message,
          spec: "not sent before rejoining",
        };
    }
    if (state.joining !== null) return;

    this.hasRejoined = true;
    const others = this.names.nodes.filter((other) => other !== node);
    if (promisers.size < others.length)
      yield {
        field: `node[${node}].promisesBeforeRejoining`,
        implementation: [...promisers],
        spec: others,
      };
    yield* this.compareVotes(`node[${node}]`, state);
    for (const disk of this.listPossibleDisks(node, after))
      if (disk.joining === null) yield* this.compareVotes(`disk[${node}]`, disk);
  }

  /** Yields each state in which a crash could leave the node, by keeping some pending records. */
  private *listPossibleDisks(node: NodeId, cluster: Cluster<Types>): Iterable<MultiPaxosState> {
    const { lsn, records, pending } = cluster.nodes[node].disk;
    for (let kept = 0; kept <= pending.length; kept++)
      yield this.boot(node, { lsn: lsn + kept, records: [...records, ...pending.slice(0, kept)] });
  }

  private *compareVotes(owner: string, state: MultiPaxosState): Iterable<Mismatch> {
    for (let slot = state.executed + 1; slot <= this.log.length; slot++)
      yield* this.compareEntry(`${owner}.votes`, slot, state.votes[slot]?.entry);
  }

  private compareEntry(owner: string, slot: number, entry: Entry | undefined): Mismatch[] {
    const { entries } = this.names;
    const chosen = this.log[slot - 1];
    if (entry !== undefined && entries.numberOf(entry) === chosen) return [];
    return [
      { field: `${owner}[${slot}]`, implementation: entry ?? null, spec: entries.entries[chosen] },
    ];
  }
}
