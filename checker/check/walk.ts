import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { ActionsOf } from "../../specs/language/instance.ts";
import type { Read } from "../../specs/language/type.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Json, Trace } from "../result.ts";
import { Walker } from "../trace/walker.ts";

/** An argument by name: ids as `"node1"`, scalars as they are, messages as JSON. */
type NamedValue<V> = V extends symbol
  ? string
  : V extends string | number | boolean | null
    ? V
    : Json;
type NamedArgs<P> = { readonly [N in keyof P]: NamedValue<P[N]> };
type StepArgs<P> = { readonly [N in keyof P]: P[N] | NamedValue<P[N]> };
/** Arguments may be left out where there are none, or one choice alone. */
type OptionalArgs<P> = [args?: StepArgs<P>];

/** An action with its arguments by name, as `take` has them. */
export type WalkStep<D extends AnySpec> = {
  readonly [K in keyof ActionsOf<D>]: {
    readonly action: K;
    readonly args: NamedArgs<ActionsOf<D>[K]>;
  };
}[keyof ActionsOf<D>];

/** An action that is not possible now, and why. */
export interface RefusedStep<D extends AnySpec> {
  readonly action: keyof ActionsOf<D>;
  /** Absent where there are no arguments to choose from, such as a message to receive. */
  readonly args?: { readonly [name: string]: Json };
  /** The named condition of the guard that does not hold. */
  readonly condition?: string;
  /** The source of that condition, as compiled. */
  readonly text?: string;
  /** In words: `everyonePrepared does not hold`. */
  readonly reason: string;
}

export interface Walk<D extends AnySpec> {
  /** The present state, as properties read it. With ids by name it is `trace().steps.at(-1).state`. */
  readonly state: Read<D["state"]>;
  /** The steps that led here. */
  readonly path: readonly WalkStep<D>[];
  /** The steps that are possible now, in declared order. */
  enabled(): readonly WalkStep<D>[];
  /** The others, each with what refuses it. */
  refused(): readonly RefusedStep<D>[];
  /**
   * Takes a step: `take("rmPrepare", { rm: "rm1" })`. Arguments can be left out where one choice alone is possible.
   * @throws SpecError if the step is not possible now.
   */
  take<K extends keyof ActionsOf<D>>(action: K, ...args: OptionalArgs<ActionsOf<D>[K]>): this;
  /** Goes back by one step, or by several. */
  back(steps?: number): this;
  /** The properties that the present state breaks, or the step that led to it. */
  violated(): readonly string[];
  /** The run so far, with the first property that it ends up breaking. `replay` takes it, and so does `quorate replay`, from a file. */
  trace(): Trace;
}

/**
 * Steps through a spec by hand:
 *
 * ```ts
 * const run = walk(instance(lock, { nodes: 2 }));
 * run.enabled(); // [{ action: "request", args: { n: "node1" } }, ...]
 * run.take("request", { n: "node1" }).back();
 * ```
 *
 * `initial` is the index of the initial state, where there are several.
 */
export const walk = <D extends AnySpec>(
  instance: Instance<D>,
  options: { readonly initial?: number } = {},
): Walk<D> =>
  new Walker(buildModel(instance, undefined, false), options.initial ?? 0) as unknown as Walk<D>;
