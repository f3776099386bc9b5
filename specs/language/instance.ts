import type { AnySpec, Choice, Spec, Step } from "./spec.ts";
import { SpecError } from "./spec-error.ts";
import { requireSync } from "./synchronous.ts";
import type { Initial, Read } from "./type.ts";

/** The part of T that is JSON. An interface has no index signature, so its members are checked one by one. */
type Json<T> = T extends string | number | boolean | null
  ? T
  : T extends (...args: never) => unknown
    ? never
    : { readonly [K in keyof T]: Json<T[K]> };

export type Verdict = "verified" | "violated" | "deadlocked" | "unwitnessed" | "incomplete" | "error";

/** What a check of the instance must find. Whatever is left out is not compared. */
export interface Expectation<P = string> {
  /** `"verified"`, unless said otherwise. */
  readonly verdict?: Verdict;
  /** The property that is broken first. */
  readonly breaks?: P;
  /** Distinct states. */
  readonly states?: number;
  /** Steps taken, also to states that were known. */
  readonly generated?: number;
  /** States on the longest of the shortest runs. */
  readonly depth?: number;
}

export type ActionsOf<D> = D extends Spec<any, infer A, any> ? A : never;
export type PropertyOf<D> = D extends Spec<any, any, infer P> ? P : never;

type Bound<F> = F | Readonly<Record<string, F>>;
type Within<D extends AnySpec> = (state: Read<D["state"]>) => boolean;
type Allow<D extends AnySpec> = (before: Read<D["state"]>, after: Read<D["state"]>, action: Step<ActionsOf<D>>) => boolean;

/** What `bounds` may set. */
export type Bounds<D extends AnySpec> = Pick<InstanceOptions<D>, "within" | "allow" | "deadlockAllowed">;

/** The bounds of an instance, and the expected result. */
export interface InstanceOptions<D extends AnySpec, Q = unknown, C = any> {
  /** Its name after the protocol's: `lock/NAME`. By default it is made of the constants: `3-2-2`. */
  readonly name?: string;
  /** `false` leaves it out when everything is checked, since it takes long. */
  readonly default?: boolean;
  /** Initial states in place of the spec's. */
  readonly init?: Initial<D["state"]> | Choice<D["state"], Q>;
  /**
   * Bounds the search: `(s) => s.network.size <= 3`. States outside are checked, but not counted or explored further. Several bounds can
   * have names: `{ fewMessages: (s) => ..., lowTerms: (s) => ... }`.
   */
  readonly within?: Bound<Within<D>>;
  /** Steps that are not allowed are not taken, nor checked: `(before, after, action) => ...`. */
  readonly allow?: Bound<Allow<D>>;
  /** The reason why a deadlock is right here, in words. Without one a deadlock is a mistake. */
  readonly deadlockAllowed?: string;
  /** Bounds that follow the constants, also those of `--constants`: `({ most }) => ({ within: (s) => s.network.size <= most })`. */
  readonly bounds?: (constants: C) => Bounds<D>;
  /** Witnesses that cannot be reached within these bounds. Reaching one is an error. */
  readonly outOfReach?: readonly PropertyOf<D>[];
  /** Whether states that differ only by an exchange of `symmetric` ids count as one. */
  readonly symmetry?: boolean;
  /**
   * Also checks that every fair run satisfies the fairness of the specs under `refines`. Without it a refinement is checked for
   * safety only. Like liveness, it needs an instance without bounds or symmetry.
   */
  readonly fairRefinement?: boolean;
  /** What a check must find: `{ states: 288, verdict: "verified" }`. */
  readonly expect?: Expectation<PropertyOf<D>>;
}

/** The module from which an instance can be imported again. */
export interface Address {
  readonly module: string;
}

/** A spec with constants and bounds. This is what `check` takes. */
export interface Instance<out D extends AnySpec> {
  readonly kind: "instance";
  readonly name: string;
  /** `two-phase-commit/3`. */
  readonly target: string;
  readonly constants: unknown;
  readonly spec: D;
  readonly options: InstanceOptions<any, any>;
  readonly address?: Address;
}

const deriveName = (constants: unknown): string =>
  Object.entries((constants ?? {}) as Record<string, unknown>)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? name : formatConstant(value)))
    .join("-") || "only";

/** Lists are joined. What is nested deeper has a digest behind its words, since different constants may have the same ones. */
const formatConstant = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value) && value.every((item) => typeof item !== "object" || item === null)) return value.join("+");
  const words = flattenValues(value)
    .join("+")
    .replace(/[^\w.+]+/g, "-")
    .slice(0, 40);
  return `${words}-${hashToBase36(JSON.stringify(value))}`;
};

const flattenValues = (value: unknown): unknown[] =>
  typeof value === "object" && value !== null ? Object.values(value).flatMap(flattenValues) : [value];

/** Six letters and digits (FNV-1a). */
const hashToBase36 = (text: string): string => {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return ((hash >>> 0) % 36 ** 6).toString(36).padStart(6, "0");
};

/** An option that is also given by itself wins. Then the bounds no longer follow the constants. */
const applyBounds = (given: InstanceOptions<any, any>, constants: unknown): InstanceOptions<any, any> => {
  const { bounds, ...others } = given;
  if (typeof bounds !== "function") return given;
  const made = requireSync(bounds(constants), "bounds");
  if (typeof made !== "object" || made === null)
    throw new SpecError(
      `bounds returned ${typeof made === "function" ? "a function" : made}; expected an object: (constants) => ({ within: ... })`,
    );
  return { ...made, ...(Object.keys(made).some((name) => name in others) ? others : given) };
};

type InstanceFactory = <C, D extends AnySpec, Q>(
  specOf: (constants: C) => D,
  constants: NoInfer<C> & Json<NoInfer<C>>,
  options?: InstanceOptions<NoInfer<D>, Q, NoInfer<C>>,
) => Instance<D>;

/**
 * An `instance` function for this module. Instances made with it know their file, so that worker threads can import them, and
 * counterexamples show the source with file and line. Write it once at the top of a file of instances:
 *
 * ```ts
 * const instance = instancesOf(import.meta.url);
 * export const three = instance(lock, { nodes: 3 });
 * ```
 */
export const instancesOf =
  (module: string | undefined): InstanceFactory =>
  (specOf, constants, given = {}) => {
    const spec = requireSync(specOf(constants), "the spec function");
    const options = applyBounds(given, constants);
    const name = options.name ?? deriveName(constants);
    const address = module === undefined ? {} : { address: { module } };
    return { kind: "instance", name, target: `${spec.name}/${name}`, constants, spec, options, ...address };
  };

/**
 * A spec with its constants and bounds: `instance(lock, { nodes: 3 }, { within: (s) => s.network.size <= 2 })`. See `instancesOf` for
 * instances that worker threads can use.
 */
export const instance: InstanceFactory = instancesOf(undefined);
