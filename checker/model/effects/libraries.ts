// Lets `structuredClone` and immer's `produce` copy parts of the state, which are not plain objects.
import { COLLECTION_KIND } from "../../../specs/language/equal.ts";
import { REJECTED_WRITE } from "../../../specs/language/rejected-write.ts";
import { IMMER_DRAFTABLE, IMMER_STATE } from "../../../specs/language/strict.ts";
import type { Untyped } from "../schema/schema.ts";
import { isEffectRunning, isObject, requestRerun } from "./checked-writes.ts";

/** Immer would edit or freeze an engine's draft itself, so its first look ends the run on it. */
export const rerunOnImmer = <T extends object>(draft: T): T =>
  Object.defineProperties(draft, { [IMMER_STATE]: RERUN, [IMMER_DRAFTABLE]: RERUN });

const RERUN: PropertyDescriptor = { get: () => (isEffectRunning() ? requestRerun() : undefined) };

/** The same for a draft that is a proxy, whose `get` trap calls this. */
export const rerunIfImmerAsks = (name: PropertyKey): void => {
  if (name === IMMER_STATE && isEffectRunning()) requestRerun();
};

const nativeClone = structuredClone;

let replacedClone: typeof structuredClone | undefined;

/** Runs a function of the spec that sees the state through proxies. */
export const withCopyingLibraries = <T>(run: () => T): T => {
  if (replacedClone !== undefined) return run();
  replacedClone = globalThis.structuredClone;
  globalThis.structuredClone = cloneProxies;
  REJECTED_WRITE.areRecordsDraftable = true;
  try {
    return run();
  } finally {
    restoreCopyingLibraries();
  }
};

/** A timeout ends a function without its `finally` blocks, so its handler must call this too. */
export const restoreCopyingLibraries = (): void => {
  globalThis.structuredClone = replacedClone ?? globalThis.structuredClone;
  replacedClone = undefined;
  REJECTED_WRITE.areRecordsDraftable = false;
};

/** The native function rejects every proxy. */
const cloneProxies: typeof structuredClone = (value: Untyped, options) => {
  try {
    return nativeClone(value, options);
  } catch {
    return copyDeeply(value);
  }
};

const copyDeeply = (value: Untyped): Untyped => {
  // The audit puts boxed bigints in place of ids.
  if (!isObject(value) || value instanceof BigInt) return value;
  if (Array.isArray(value)) return Array.from(value, copyDeeply);
  if (value instanceof Map) return new Map(Array.from(value, copyDeeply));
  if (value instanceof Set || value[COLLECTION_KIND] === "set")
    return new Set(Array.from(value, copyDeeply));
  if (value[COLLECTION_KIND] !== undefined) return value.toJSON().map(copyDeeply);
  return Object.fromEntries(Object.keys(value).map((name) => [name, copyDeeply(value[name])]));
};

/**
 * Immer freezes what its result shares with the state. A proxy can be frozen only if its target has
 * the same keys and prototype. The members are accessors, which may still change.
 */
export const freezeProxyTarget = (proxy: Untyped, target: object): boolean => {
  if (!Object.isExtensible(target)) return true;
  for (const name of Object.keys(proxy))
    Object.defineProperty(target, name, { get: () => proxy[name], set() {}, enumerable: true });
  return Reflect.preventExtensions(Object.setPrototypeOf(target, Object.getPrototypeOf(proxy)));
};
