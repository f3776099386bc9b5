// Translates nodes, ballots and entries to the ids and numbers of a spec, for the incremental
// mappings of Multi-Paxos, Zab and primary-backup.
import {
  EntryNumbers,
  type MachineModel,
  ReferenceMachine,
} from "../../kit/conformance/reference-machine.mapping.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { Ballot } from "../ballot.ts";

/** Translates the names and values of one run. */
export class Translator<Id> {
  readonly nodes: readonly NodeId[];
  readonly entries = new EntryNumbers();
  readonly #ids: readonly Id[];
  readonly #model: MachineModel;

  /** `nodes` must be sorted, and correspond to the spec's `ids` in order. */
  constructor(nodes: readonly NodeId[], ids: readonly Id[], model: MachineModel) {
    this.nodes = nodes;
    this.#ids = ids;
    this.#model = model;
  }

  idOf(node: NodeId): Id {
    return this.#ids[this.nodes.indexOf(node)];
  }

  /** Returns a set of nodes as a value of `subsets`. */
  subsetOf(members: readonly NodeId[]): Id[] {
    return this.#ids.filter((_, i) => members.includes(this.nodes[i]));
  }

  /** Numbers ballots in their order, from 1. The ballot that precedes all others is 0. */
  ballotOf({ round, leader }: Ballot): number {
    return round === 0 ? 0 : (round - 1) * this.nodes.length + this.nodes.indexOf(leader) + 1;
  }

  /** Writes a ballot of the implementation, or its number in the spec, as the implementation has it. */
  formatBallot(ballot: Ballot | number): string {
    const index = (typeof ballot === "number" ? ballot : this.ballotOf(ballot)) - 1;
    const { length } = this.nodes;
    return index < 0
      ? "none"
      : `round ${Math.floor(index / length) + 1} of ${this.nodes[index % length]}`;
  }

  createReference(): ReferenceMachine {
    return new ReferenceMachine(this.#model, this.entries);
  }
}
