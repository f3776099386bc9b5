import type { Instance } from "./instance.ts";
import type { Abstract } from "./property.ts";
import type { AnySpec } from "./spec.ts";
import type { Initial } from "./type.ts";

/**
 * This spec implements another one: seen through the mapping, each of its steps is a step of the other, or changes nothing there. The
 * mapping returns the other's state in the form of its `init`: `refinement(upper, (s) => ({ node: (n) => ({ state: s.node[n].state }) }))`.
 * The other's `within` does not apply. Its fairness is checked only if this spec's instance sets `fairRefinement: true`.
 */
export const refinement = <D extends AnySpec, S>(
  of: Instance<D>,
  mapping: (state: S) => Initial<D["state"]>,
): ((state: S) => Abstract) => Object.assign((state: S) => ({ state: mapping(state) }) as unknown as Abstract, { of, mapping });
