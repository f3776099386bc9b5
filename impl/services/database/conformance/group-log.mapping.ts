// Runs the committed log of one of the database's Raft groups on a model of its state machine.
import type { Mismatch } from "../../../../specs/language/index.ts";
import type { RaftState } from "../../../consensus/raft/state.ts";
import {
  EntryNumbers,
  type MachineModel,
  ReferenceMachine,
} from "../../../kit/conformance/reference-machine.mapping.ts";
import { type Entry, entriesFrom, entryAt } from "../../../kit/log/log.ts";
import type { NodeId } from "../../../runtime/core.ts";

/** A node's replica as it was after the node's last step. The core edits its state in place. */
interface ReplicaRecord {
  readonly state: RaftState;
  readonly commitIndex: number;
  /** A step may drop an entry from the log as soon as it has committed it. */
  readonly uncommitted: readonly Entry[];
}

export class GroupLog {
  readonly name: string;
  readonly numbers = new EntryNumbers();
  readonly reference: ReferenceMachine;
  readonly #view: (machine: never) => unknown;
  /** The numbers of the entries, as the first node to commit each had them. */
  readonly #committed: number[] = [];
  readonly #replicas = new Map<NodeId, ReplicaRecord>();

  /** `view` translates the state of the real machine to the model's form. */
  constructor(name: string, model: MachineModel, view: (machine: never) => unknown) {
    this.name = name;
    this.reference = new ReferenceMachine(model, this.numbers);
    this.#view = view;
  }

  /** The number of entries that any node has committed. */
  get length(): number {
    return this.#committed.length;
  }

  getCommitIndex(node: NodeId): number {
    return this.#replicas.get(node)?.commitIndex ?? 0;
  }

  /** Executes what a node's step has committed, and compares its replica if that has changed. */
  followReplica(node: NodeId, state: RaftState): Mismatch[] {
    const { log, commitIndex } = state;
    const field = `node[${node}].${this.name}`;
    const earlier = this.#replicas.get(node);
    this.#replicas.set(node, {
      state,
      commitIndex,
      uncommitted: entriesFrom(log, commitIndex + 1),
    });
    if (earlier?.state === state && earlier.commitIndex === commitIndex) return [];
    for (let index = this.length + 1; index <= commitIndex; index++) {
      const entry = entryAt(log, index) ?? earlier?.uncommitted[index - earlier.commitIndex - 1];
      if (entry === undefined)
        return [{ field: `${field}.commitIndex`, implementation: commitIndex, spec: index - 1 }];
      this.#committed.push(this.numbers.numberOf(entry));
    }
    this.reference.follow(this.length, (i) => this.#committed[i]);
    return this.reference.compareState(field, this.#view(state.machine as never), commitIndex);
  }
}
