// Turns `breaks` and `running` into ordinary variables, guards and actions, so that no engine needs to know about them.

import { findBreaks } from "./connections/breaks.ts";
import { compileConnections } from "./connections/compile-connections.ts";
import { getWrittenSpec } from "./generated.ts";
import { compileRunning } from "./running.ts";

type Untyped = any;

/** The spec may have been compiled before, and changed since. One that has neither feature stays as it is. */
export const compileSpec = (spec: Untyped): Untyped => {
  // The checker reports a malformed spec.
  if (typeof spec.actions !== "object" || spec.actions === null) return spec;
  if (findBreaks(spec) !== undefined) return compileRunning(compileConnections(getWrittenSpec(spec)));
  return spec.running === undefined ? spec : compileRunning(getWrittenSpec(spec));
};
