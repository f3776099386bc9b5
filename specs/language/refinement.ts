// Refinement: the property that one spec implements another.
import type { Instance } from "./instance.ts";
import type { Abstract } from "./property.ts";
import type { AnySpec } from "./spec.ts";
import type { Initial } from "./types/type.ts";

/**
 * States that this spec implements an abstract one: under the mapping, each step is a step of the abstract spec or leaves its
 * state unchanged. The mapping returns the abstract state in the form of its `init`: `refinement(upper, (s) => ({ node: (n) =>
 * ({ state: s.node[n].state }) }))`.
 *
 * The abstract instance's `within` does not apply. Its fairness is checked only if this spec's instance sets
 * `fairRefinement: true`.
 */
export const refinement = <D extends AnySpec, S>(
  of: Instance<D>,
  mapping: (state: S) => Initial<D["state"]>,
): ((state: S) => Abstract) => Object.assign((state: S) => ({ state: mapping(state) }) as unknown as Abstract, { of, mapping });
