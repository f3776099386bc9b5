import { callSpec } from "../call-spec.ts";
import { buildModel } from "../definition/build-model.ts";
import type { Model, Refinement } from "../definition/model.ts";
import { buildState } from "../state/build-state.ts";
import type { PlainState } from "../state/plain-state.ts";
import { createTransitionSystem } from "./transition-system.ts";

/** Holds a model's states and steps against those of the spec that it refines. The other's bounds do not apply. */
export class RefinementCheck {
  readonly name: string;
  /** The other spec, as a model without properties. */
  readonly abstractModel: Model;
  private readonly place: string;
  private readonly mapping: Refinement["mapping"];
  private readonly system: ReturnType<typeof createTransitionSystem>;
  private readonly initials: ReadonlySet<string>;
  // A state is seen once for each step from it.
  private readonly images = new WeakMap<PlainState, PlainState>();
  private readonly successors = new Map<string, ReadonlySet<string>>();

  constructor(model: Model, { name, of, mapping }: Refinement) {
    this.name = name;
    this.mapping = mapping;
    this.place = `${model.spec.name}, seen through its refinement ${name}`;
    this.abstractModel = buildModel(of, []);
    this.system = createTransitionSystem(this.abstractModel);
    this.initials = new Set(Array.from(this.system.initial(), (state) => this.system.key(state)));
  }

  /** The other spec's state that this one stands for. */
  mapState(state: PlainState): PlainState {
    const known = this.images.get(state);
    if (known) return known;
    const map = () => buildState(this.abstractModel.variables, this.mapping(state), "the mapping");
    const image = callSpec(() => this.place, "mapping", map, [state]);
    this.images.set(state, image);
    return image;
  }

  /** What is the same of two states exactly when they stand for the same. */
  getAbstractKey(state: PlainState): string {
    return this.system.key(this.mapState(state));
  }

  allowsInitialState(state: PlainState): boolean {
    return this.initials.has(this.getAbstractKey(state));
  }

  allowsStep(before: PlainState, after: PlainState): boolean {
    const from = this.mapState(before);
    const to = this.getAbstractKey(after);
    const key = this.system.key(from);
    return key === to || this.getSuccessorKeys(from, key).has(to);
  }

  private getSuccessorKeys(state: PlainState, key: string): ReadonlySet<string> {
    const known = this.successors.get(key);
    if (known) return known;
    const found = new Set(
      Array.from(this.system.successors(state), (step) => this.system.key(step.state)),
    );
    this.successors.set(key, found);
    return found;
  }
}
