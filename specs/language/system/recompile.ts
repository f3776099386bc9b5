// Lets the checker compile a system again with other types, as it does for the random runs beyond the bounds.
import type { SystemDefinition, Untyped } from "./definition.ts";

/** `change` gets what the author passed to `.spec(…)`, and returns what to pass in its place. */
export type Recompile = (definition: SystemDefinition, change: (claims: Untyped) => Untyped) => Untyped;

/** The key is registered, because a spec may be loaded with another copy of this module. */
const RECOMPILER = Symbol.for("quorate.recompiler");

export const addRecompiler = (spec: Untyped, recompile: Recompile): Untyped => ({
  ...spec,
  [RECOMPILER]: { actions: spec.actions, recompile },
});

/** Returns undefined for any other spec, and for one whose actions are no longer the system's, such as a mutant. */
export const findRecompiler = (spec: Untyped): Recompile | undefined => {
  const found = spec?.[RECOMPILER];
  return found !== undefined && found.actions === spec.actions ? found.recompile : undefined;
};
