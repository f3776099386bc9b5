// Says what each step is to a run without faults, from the same fairness that the exact search uses.
import type { Arguments, Model } from "../../model/definition/model.ts";
import type { StepLabels } from "../../search/liveness/labels.ts";
import { toBit, unite } from "./message-bits.ts";
import { classifyLabels, type Move } from "./step-graph.ts";

export interface StepKind {
  /** It is "never" for a fault, and "inWaits" for a timeout. */
  readonly repeats: Move["repeats"];
  /** The set of fairness constraints that it falls under. */
  readonly constraints: bigint;
  /** Those of them that are strong. */
  readonly strong: bigint;
  /** Whether it is a request that need not come. */
  readonly isRequest: boolean;
}

export class StepKinds {
  readonly labels: StepLabels;
  readonly #model: Model;
  readonly #byLabel: StepKind[] = [];
  /** The steps of a memoized action share the object of their arguments. */
  readonly #byArguments: readonly WeakMap<Arguments, StepKind>[];

  constructor(model: Model, labels: StepLabels) {
    this.labels = labels;
    this.#model = model;
    this.#byArguments = model.actions.map(() => new WeakMap());
  }

  get(action: number, args: Arguments): StepKind {
    const known = this.#byArguments[action].get(args);
    if (known !== undefined) return known;
    const label = this.labels.intern(action, args);
    const kind = (this.#byLabel[label] ??= this.#classify(action, label));
    this.#byArguments[action].set(args, kind);
    return kind;
  }

  #classify(action: number, label: number): StepKind {
    const { kinds, constraintsOf } = this.labels.fairness();
    const own = constraintsOf[label];
    return {
      repeats: classifyLabels(this.labels)[label],
      constraints: unite(own, toBit),
      strong: unite(own, (one) => (kinds[one] === "strong" ? toBit(one) : 0n)),
      isRequest: own.length === 0 && this.#model.actions[action].role === "request",
    };
  }
}
