// Runs a program's read so that it cannot change the replica. Often only one node runs a read, so
// even `scores.sort()` would make that node differ from the others.
import { copyGraph } from "../values.ts";
import { withViews } from "./copy-on-write.ts";
import { warnIfSlow } from "./slow-reads.ts";

/** A slow read that opened fewer views than this is not slow because of them. */
const MIN_SCANNED_VIEWS = 1_000;

/**
 * Calls `read` with a view of the state, so its result may hold views too. If the read needs real
 * objects, it runs again on the result of `copy`, which takes time for the whole state.
 */
export const runIsolatedRead = <S, T>(
  machineName: string,
  state: S,
  read: (state: S) => T,
  copy: (state: S) => S = copyPlainState,
): T =>
  withViews((views) => {
    const startedAt = performance.now();
    try {
      const result = withCloneOfViews(() => read(views.open(state)));
      if (!views.needsRealObjects) {
        if (views.openCount >= MIN_SCANNED_VIEWS)
          warnIfSlow(
            machineName,
            startedAt,
            `It reached objects through a view ${views.openCount} times.`,
          );
        return result;
      }
    } catch (error) {
      const needsRealObjects =
        views.needsRealObjects ||
        (error as Error | null | undefined)?.name === "DataCloneError" ||
        (views.hasInstances && error instanceof TypeError);
      if (!needsRealObjects) throw error;
    }
    const copied = copy(state);
    warnIfSlow(machineName, startedAt, COPY_EXPLANATION);
    return read(copied);
  });

/** The copy of a frozen or sealed object is so too, because a read can tell. */
const copyPlainState = <S>(state: S): S => {
  const copies = new Map<unknown, unknown>();
  const copied = copyGraph(state, copies);
  for (const [original, copy] of copies) {
    if (Object.isExtensible(original)) continue;
    if (Object.isFrozen(original)) Object.freeze(copy);
    else if (Object.isSealed(original)) Object.seal(copy);
    else Object.preventExtensions(copy);
  }
  return copied;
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

const COPY_EXPLANATION =
  "It ran on a copy of the whole state, because it freezes a part of the state, edits a Map or Set in a loop over it, or reaches a class with #private fields or a built-in class other than Map, Set, Date and RegExp.";
