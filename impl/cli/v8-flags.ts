// Settings of V8. They hold for the whole process, so only commands make them, and never the library.
import { setFlagsFromString } from "node:v8";

/**
 * Bytes of bytecode that one function may inline; V8 allows 920. A search warms up hundreds of functions at once, and with that budget
 * V8 optimises them for longer than most searches run, on the cores that the search needs.
 */
const MAX_INLINED_BYTES = 200;

/**
 * Percent by which the heap may grow until it is collected again. V8 allows a busy process up to 300. But once the process has been
 * idle for a minute, V8 keeps the heap small, and collects all of it several times a second when the load comes back.
 */
const HEAP_GROWTH_PERCENT = 200;

/** They were measured with Node 20. Another V8 may optimise differently, or complain of a flag. */
const isMeasuredV8 = (): boolean => process.versions.v8.startsWith("11.");

/** Gives the command back, once its modules are loaded: after a flag has changed, Node compiles its own modules without their cache. */
export const tuneForSearch = <Command>(command: Command): Command => {
  if (isMeasuredV8())
    setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${MAX_INLINED_BYTES}`);
  return command;
};

export const tuneForServing = (): void => {
  if (isMeasuredV8()) setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
};
