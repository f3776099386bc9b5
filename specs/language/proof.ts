// What an instance declares for `quorate prove`.
import type { AnySpec } from "./spec.ts";
import type { Read } from "./type.ts";

/** Settings for the proof of a spec for every size. `check` ignores them. */
export interface Proof<D extends AnySpec = AnySpec, C = any> {
  /** The invariants and step properties to prove (default: all). */
  readonly properties?: readonly string[];
  /**
   * Invariants that help the proof, and are proved with it. They must fit every size, so take their domains from the arguments:
   * `({ state }) => ({ holderIsInside: (s) => state.inside.keys.every((n) => ...) })`.
   */
  readonly lemmas?: (spec: D, constants: C) => Readonly<Record<string, (state: Read<D["state"]>) => boolean>>;
  /** Limits the theorem to some values of the constants: `({ write, read, replicas }) => write + read > replicas`. */
  readonly assuming?: (constants: C) => boolean;
  /** Numeric constants that keep the instance's values. All others vary. */
  readonly fixed?: readonly string[];
  /** Assumes that no step throws or leaves its types, instead of proving it. The result says so. */
  readonly assumeNoErrors?: boolean;
}
