// Runs a program's read so that it cannot change the replica. Often only one node runs a read, so
// even `scores.sort()` would make that node differ from the others.
import { StateViews, UnsupportedByViewError } from "./copy-on-write.ts";

/** A copy that takes longer than this is worth a warning. */
const MAX_QUIET_COPY_MS = 50;

const warnedMachines = new Set<string>();

/**
 * Calls `read` with a view of the state, so its result may hold views too. If the read needs real
 * objects, it runs again on the result of `copy`, which takes time for the whole state.
 */
export const runIsolatedRead = <S, T>(
  machineName: string,
  state: S,
  read: (state: S) => T,
  copy: (state: S) => S,
): T => {
  const views = new StateViews();
  try {
    const result = withCloneOfViews(() => read(views.open(state)));
    if (!views.hasPrivateFields) return result;
  } catch (error) {
    const needsRealObjects =
      views.hasPrivateFields ||
      error instanceof UnsupportedByViewError ||
      (error as Error | null | undefined)?.name === "DataCloneError" ||
      (views.hasInstances && error instanceof TypeError);
    if (!needsRealObjects) throw error;
  }
  const startedAt = performance.now();
  const copied = copy(state);
  warnIfSlow(machineName, performance.now() - startedAt);
  return read(copied);
};

/**
 * `structuredClone` rejects a proxy. A careful read uses it on a small part of the state, and must
 * not pay for a copy of all of it. Reads are synchronous, so no other code sees the replacement.
 */
const withCloneOfViews = <T>(run: () => T): T => {
  const clone = globalThis.structuredClone;
  globalThis.structuredClone = (value, options) => clone(replaceViews(value, new Map()), options);
  try {
    return run();
  } finally {
    globalThis.structuredClone = clone;
  }
};

/** Copies the objects, arrays, maps and sets in a value, whether they are views or real. */
const replaceViews = <T>(value: T, copies: Map<unknown, unknown>): T => {
  if (typeof value !== "object" || value === null) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const replace = (part: unknown): unknown => replaceViews(part, copies);
  if (value instanceof Map) {
    const copy = new Map();
    copies.set(value, copy);
    for (const [key, item] of value) copy.set(replace(key), replace(item));
  } else if (value instanceof Set) {
    const copy = new Set();
    copies.set(value, copy);
    for (const item of value) copy.add(replace(item));
  } else if (Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]") {
    const copy = Array.isArray(value) ? [] : Object.create(null);
    copies.set(value, copy);
    for (const [key, item] of Object.entries(value)) copy[key] = replace(item);
  } else return value;
  return copies.get(value) as T;
};

const warnIfSlow = (machineName: string, copyMs: number): void => {
  if (copyMs <= MAX_QUIET_COPY_MS || warnedMachines.has(machineName)) return;
  warnedMachines.add(machineName);
  globalThis.process?.emitWarning(
    `${machineName}: a read ran on a copy of the whole state, which took ${Math.round(copyMs)} ms. That happens if it freezes a part of the state, or reaches a class with #private fields or a built-in class other than Map, Set and Date. Use public fields and plain values instead.`,
  );
};
