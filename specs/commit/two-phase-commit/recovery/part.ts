// A helper for the parts of the spec that have their own files.
import type { Action } from "../../../language/spec.ts";
import type { Schema } from "./commit-state.ts";

/** Returns the actions unchanged. It only gives the compiler the type of the state that they act on. */
export const actions = <A>(some: { readonly [K in keyof A]: Action<Schema, A[K]> }): typeof some => some;
