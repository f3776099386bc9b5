// A search warms up hundreds of functions at once. With its usual budget for inlining, V8 optimises them for longer than most searches
// run, on the cores that the search needs. The setting holds for the whole process, so only commands make it, and never the library.
import { setFlagsFromString } from "node:v8";

/** Bytes of bytecode that one function may inline; V8 allows 920. */
const INLINED = 200;

/** It was measured with Node 20. Another V8 may optimise differently, or complain of the flag. */
const isMeasured = (): boolean => process.versions.v8.startsWith("11.");

/** Gives the command back, once its modules are loaded: after a flag has changed, Node compiles its own modules without their cache. */
export const tuned = <Command>(command: Command): Command => {
  if (isMeasured()) setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${INLINED}`);
  return command;
};
