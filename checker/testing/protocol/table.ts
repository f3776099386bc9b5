// All tests of a protocol that is declared with the kit, as one table.
import type { RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { Mistake, Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import type { NodeId } from "../../../impl/runtime/core.ts";
import type { AnySpec, Instance, Mapping } from "../../../specs/language/index.ts";
import type { FollowedRow } from "./followed.ts";
import type { Model } from "./histories.ts";
import type { ProcessesRow } from "./processes.ts";
import type { Scripted } from "./scripted.ts";
import type { BoundedRow, ExploredRow, ProtocolChecks, SimulatedRow } from "./trials.ts";

/** The nodes of a row, and what its clients ask. */
export interface Scene<W extends Schema> {
  readonly nodes: readonly NodeId[];
  readonly requests: readonly {
    readonly session: string;
    readonly seq: number;
    readonly to: NodeId;
    readonly command: Union<W["commands"]>;
  }[];
}

export interface TouredRow<W extends Schema, C> extends BoundedRow<W> {
  /** Of the spec. */
  readonly constants: C;
  /** Actions of the spec that cannot happen in this row. All others must. */
  readonly never?: readonly string[];
  /** A run is dropped after so many steps without a new step of the spec: 4. */
  readonly detour?: number;
  /** Steps of the spec's graph that are taken, and all of them: a change must be made knowingly. */
  readonly steps?: readonly [taken: number, of: number];
}

export interface Mutant<W extends Schema, S> {
  readonly mistake: Mistake<W, S>;
  /**
   * A mode (`explored`, `toured`, `followed`, `simulated`, `scripted`, `processes`) or a row that must find it. A list names all
   * modes that find it: a large run tries every mode, and any other run the first of the list.
   */
  readonly foundBy: string | readonly string[];
  /** What takes long to find is left to a large run. */
  readonly large?: true;
}

type Rows<Row> = Readonly<Record<string, Row>>;

export interface Table<W extends Schema, S, State, C = never, D extends AnySpec = AnySpec>
  extends Omit<ProtocolChecks<NoInfer<S>, State>, "model"> {
  readonly protocol: Protocol<W, S>;
  /** What clients may see: every history must be linearizable for it. Toured and followed rows need none. */
  readonly model?: Model<State, NoInfer<Union<W["commands"]>>>;
  readonly spec?: (constants: C) => D;
  readonly mapping?: NoInfer<
    (
      target: Instance<D>,
      scene: Scene<W>,
    ) => Mapping<D, Cluster<RuntimeTypes<W, S>>, ClusterEvent<RuntimeTypes<W, S>>>
  >;
  /** Every interleaving. A row with `constants` is held against the spec, too. */
  readonly explored?: NoInfer<Rows<ExploredRow<W> & { readonly constants?: C }>>;
  /** Along the spec's graph. */
  readonly toured?: NoInfer<Rows<TouredRow<W, C>>>;
  /** Step by step in the spec, with clients that ask several things, and under the assumptions of the protocol. */
  readonly followed?: NoInfer<Rows<FollowedRow<W, S, C>>>;
  /** Random runs with faults. */
  readonly simulated?: NoInfer<SimulatedRow<W>>;
  /** Random runs of other kinds. */
  readonly alsoSimulated?: NoInfer<Rows<SimulatedRow<W>>>;
  /** Runs in which the test says what happens. */
  readonly scripted?: NoInfer<Rows<Scripted<W, S>>>;
  /** Over TCP, with logs on disk and `kill -9`. */
  readonly processes?: NoInfer<ProcessesRow<W>>;
  readonly mutants?: NoInfer<Rows<Mutant<W, S>>>;
}
