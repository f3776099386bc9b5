import type { Model } from "../../../model/definition/model.ts";
import { DEADLOCK } from "../../../model/definition/properties.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import type { PropertyKind } from "../../../result.ts";
import type { Finding } from "../../../search/search.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { KernelListener } from "../kernel/listener.ts";

/** Where a violation was found: a run to a stored state, and one more state when the last step led beyond it. */
export interface RecordedViolation {
  readonly kind: PropertyKind;
  readonly property: string;
  /** States on the run. */
  readonly depth: number;
  /** The state being expanded, the step's place among those from it, and the property's among all: the declared order. */
  readonly order: readonly [expanded: number, ordinal: number, property: number];
  readonly state: number;
  readonly last: Int32Array | undefined;
}

export interface SavedFindings {
  readonly told: number;
  readonly found: readonly (Omit<RecordedViolation, "last"> & {
    readonly last?: readonly number[] | undefined;
  })[];
}

export const createDeadlock = (state: number, depth: number): RecordedViolation => ({
  kind: "deadlock",
  property: DEADLOCK,
  depth,
  order: [state, 0, 0],
  state,
  last: undefined,
});

/** The run to a stored state, and one more if there is one: a step that violates this property. */
type TraceBuilder = (
  state: number,
  last: Int32Array | undefined,
  violated: string | undefined,
) => PlainState[];

const precedes = (one: RecordedViolation, other: RecordedViolation): boolean => {
  if (one.depth !== other.depth) return one.depth < other.depth;
  for (let i = 0; i < one.order.length; i++)
    if (one.order[i] !== other.order[i]) return one.order[i] < other.order[i];
  return false;
};

/** The least violation of each property. A state's new successors are asked after all its steps, so a later one may be less. */
export class Findings {
  readonly #least = new Map<string, RecordedViolation>();
  /** How many properties were violated when it was told to go on. */
  #told = 0;
  readonly #run: TraceBuilder;

  constructor(run: TraceBuilder) {
    this.#run = run;
  }

  /** Whether a property is violated that was not when the search was told to go on. */
  get hasNew(): boolean {
    return this.#least.size > this.#told;
  }

  acknowledge(): void {
    this.#told = this.#least.size;
  }

  /** Those that were found before this state was expanded, as JSON can hold them. */
  save(head: number): SavedFindings {
    const found = [...this.#least.values()].filter(({ order }) => order[0] < head);
    return {
      told: this.#told,
      found: found.map((one) => ({ ...one, last: one.last && [...one.last] })),
    };
  }

  /** Puts these in place of all others. */
  restore({ told, found }: SavedFindings): void {
    this.#least.clear();
    for (const one of found) this.add({ ...one, last: one.last && Int32Array.from(one.last) });
    this.#told = Math.min(told, this.#least.size);
  }

  add(found: RecordedViolation): void {
    const known = this.#least.get(found.property);
    if (!known || precedes(found, known)) this.#least.set(found.property, found);
  }

  sorted(): Finding[] {
    const found = [...this.#least.values()].sort((one, other) => (precedes(one, other) ? -1 : 1));
    return found.map(({ kind, property, depth, state, last }) => ({
      kind,
      property,
      depth,
      run: () => this.#run(state, last, kind === "step" ? property : undefined),
    }));
  }
}

/** Is told of a violation: the property's kind, name and place, the state stored for it or -1, the initial state's ordinal, and its words if it is not stored. */
export type ViolationHandler = (
  kind: PropertyKind,
  property: string,
  place: number,
  state: number,
  ordinal: number,
  last: Int32Array | undefined,
) => void;

// What a search makes of what its kernel tells.

interface ListenerContext {
  readonly found: ViolationHandler;
  readonly findings: Findings;
  /** By witness, the first state that is one. */
  readonly witnessed: Map<string, number>;
  readonly kernel: () => Kernel;
  readonly level: () => number;
}

export const createListener = (
  { invariants, steps, witnesses }: Model,
  { found, findings, witnessed, kernel, level }: ListenerContext,
): KernelListener => ({
  invariantViolated: (i, state, ordinal) =>
    found("invariant", invariants[i].name, i, state, ordinal, undefined),
  outsideViolated: (i, parent, ordinal) =>
    found("invariant", invariants[i].name, i, parent, ordinal, kernel().words()),
  stepViolated: (i, parent, ordinal) =>
    found("step", steps[i].name, invariants.length + i, parent, ordinal, kernel().words()),
  deadlocked: (state) => findings.add(createDeadlock(state, level())),
  // A kernel that goes on from where another was has seen none.
  witnessed: (i, state) => {
    if (!witnessed.has(witnesses[i].name)) witnessed.set(witnesses[i].name, state);
  },
  record: () => {},
});
