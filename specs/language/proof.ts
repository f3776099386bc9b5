// What an instance declares for `quorate prove`.
import type { AnySpec } from "./spec.ts";
import type { Read } from "./types/type.ts";

/**
 * For each lemma or property, the others that its proof may assume. The list under `"*"` is added to all lists, and
 * `"no errors"` is the claim that nothing throws or leaves its types. Pass the names as `Name` to have them type-checked.
 */
export type Premises<Name extends string = string> = {
  readonly [Fact in Name | "*" | "no errors"]?:
    | readonly Name[]
    | {
        /** What is assumed before a step, besides the fact itself. A plain list means the same. */
        readonly uses?: readonly Name[];
        /** Replaces `uses` for single actions. */
        readonly actions?: { readonly [action: string]: readonly Name[] };
      }
    | {
        /** These imply the fact within one state, so it needs no induction. */
        readonly followsFrom: readonly Name[];
      };
};

/** Settings for the proof of a spec for every size. `check` ignores them. */
export interface Proof<D extends AnySpec = AnySpec, C = any> {
  /** The properties to prove. By default these are all invariants and step properties, but no refinement. */
  readonly properties?: readonly string[];
  /**
   * Invariants that help the proof, and are proved with it. They must fit every size, so take their domains from the arguments:
   * `({ state }) => ({ holderIsInside: (s) => state.inside.keys.every((n) => ...) })`.
   */
  readonly lemmas?: (spec: D, constants: C) => Readonly<Record<string, (state: Read<D["state"]>) => boolean>>;
  /** Speeds up a large proof, by naming what each lemma needs: `{ oneLeader: ["leaderHasVotes"] }`. No lemmas are then sought. */
  readonly premises?: Premises;
  /** Limits the theorem to some values of the constants: `({ write, read, replicas }) => write + read > replicas`. */
  readonly assuming?: (constants: C) => boolean;
  /** Numeric constants that keep the instance's values. All others vary. */
  readonly fixed?: readonly string[];
  /** Assumes that no step throws or leaves its types, instead of proving it. The result says so. */
  readonly assumeNoErrors?: boolean;
  /** Sentences to print with the theorem, such as a step of the argument that is only on paper. */
  readonly notes?: readonly string[];
}
