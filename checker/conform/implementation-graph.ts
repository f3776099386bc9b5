// The states of an implementation, each once, and its steps as the mapping sees them.

import type { Happened } from "../../specs/language/mapping.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { requireSync } from "../../specs/language/synchronous.ts";
import { formatUnknown } from "../model/schema/format.ts";
import type { MappingAdapter } from "./mapping-adapter.ts";
import type { ObservedStep } from "./path-search.ts";
import type { InternedView } from "./tracker.ts";

/** A system that can be compared with a spec: its initial states, the successors of a state, and a key for each state. */
export interface ConformSystem<State, T extends Happened> {
  initial(): Iterable<State>;
  successors(state: State): Iterable<T & { readonly state: State }>;
  key(state: State): string;
  /** The bound that a state exceeds, if the system has bounds. Such a state is compared with the spec, but not expanded. */
  beyond?(state: State): string | undefined;
}

/** Where a step leads, and what it looks like. */
export interface Move {
  readonly to: number;
  readonly observed: ObservedStep;
}

const REQUIRED_FUNCTIONS = ["initial", "successors", "key"] as const;

/** So many states are looked at twice, to find out whether the system does as it must: more would take too long. */
const MAX_SANITY_CHECKS = 1_000;

/** What the code under test threw. */
export class ImplementationError extends Error {
  constructor(cause: unknown) {
    super(cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause), { cause });
  }
}

export class ImplementationGraph<State, T extends Happened> {
  transitions = 0;
  readonly cut: Record<string, number> = {};
  private readonly system: ConformSystem<State, T>;
  private readonly adapter: MappingAdapter<State, T>;
  private readonly indices = new Map<string, number>();
  private readonly states: State[] = [];
  private readonly views: InternedView[] = [];
  private readonly moves: (readonly Move[] | undefined)[] = [];
  private expansions = 0;
  private revisits = 0;

  /** @throws SpecError where the system lacks one of its functions. */
  constructor(system: ConformSystem<State, T>, sight: MappingAdapter<State, T>) {
    const missing = REQUIRED_FUNCTIONS.find((name) => typeof system?.[name] !== "function");
    if (missing !== undefined)
      throw new SpecError(
        `the system has no function ${missing}. It gives initial(), successors(state) and key(state).`,
      );
    this.system = system;
    this.adapter = sight;
  }

  get size(): number {
    return this.states.length;
  }

  *initial(): Iterable<number> {
    for (const state of requireSync(this.system.initial(), "the system's initial"))
      yield this.intern(state);
  }

  viewOf(index: number): InternedView {
    return this.views[index];
  }

  /** The steps from a state; what is beyond the system's bounds has none. */
  movesFrom(index: number): readonly Move[] {
    return (this.moves[index] ??= this.expand(index));
  }

  /** The step of that place among those from the state, again. */
  stepFrom(index: number, place: number): T {
    let at = 0;
    for (const step of this.system.successors(this.states[index])) if (at++ === place) return step;
    throw new SpecError(
      "the system does not offer a step that it offered before. Its successors must depend on the state alone.",
    );
  }

  private expand(index: number): readonly Move[] {
    const before = this.states[index];
    const bound = requireSync(this.system.beyond?.(before), "the system's beyond");
    if (bound !== undefined) {
      this.cut[bound] = (this.cut[bound] ?? 0) + 1;
      return [];
    }
    const key = this.expansions++ < MAX_SANITY_CHECKS ? this.system.key(before) : undefined;
    const moves: Move[] = [];
    for (const step of this.successors(before)) {
      if (key !== undefined && this.system.key(before) !== key) throw createMutationError();
      const to = this.intern(step.state);
      moves.push({
        to,
        observed: this.adapter.step(step, before, this.states[to], this.views[to]),
      });
    }
    if (key !== undefined && this.system.key(before) !== key) throw createMutationError();
    this.transitions += moves.length;
    return moves;
  }

  /** As the system gives them; what it throws is told apart from what is wrong with a mapping. */
  private *successors(state: State): Iterable<T & { readonly state: State }> {
    try {
      yield* requireSync(this.system.successors(state), "the system's successors");
    } catch (error) {
      throw error instanceof SpecError ? error : new ImplementationError(error);
    }
  }

  private intern(state: State): number {
    requireSync(state, "the function that computes a state of the system");
    const key = requireSync(this.system.key(state), "the system's key");
    if (typeof key !== "string")
      throw new SpecError(
        `the system's key of a state is ${formatUnknown(key)}. Give a text: the same for states that are the same.`,
      );
    const known = this.indices.get(key);
    if (known !== undefined) {
      if (
        this.revisits++ < MAX_SANITY_CHECKS &&
        this.adapter.view(state).key !== this.views[known].key
      )
        throw createCoarseKeyError(key);
      return known;
    }
    const index = this.states.push(state) - 1;
    this.indices.set(key, index);
    this.views.push(this.adapter.view(state));
    return index;
  }
}

const createCoarseKeyError = (key: string): SpecError =>
  new SpecError(
    `the system's key takes states for the same that the mapping's view tells apart: ${key}. Put into the key all that a state's views and steps depend on.`,
  );

const createMutationError = (): SpecError =>
  new SpecError(
    "the system changes the state whose successors it is asked for: its key is another afterwards. Give states of their own, and leave the given one as it is.",
  );
