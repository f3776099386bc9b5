// Wraps the immer draft that an effect edits, so that it behaves as in the compiled engine.
//
// A bare draft is too permissive. It accepts writes that the compiled engine leaves to a working
// copy (effects/run-effect.ts). It also returns undefined for unknown fields, and returns drafts of
// immutable values, which would break `===`.

import {
  createPrintableProxy,
  createProxyTarget,
  makePrintable,
} from "../../../specs/language/inspect.ts";
import { rejectWrite } from "../../../specs/language/rejected-write.ts";
import { isProbedName } from "../../../specs/language/strict.ts";
import {
  copyElements,
  copyOnStore,
  DRAFT_ARRAYS,
  requestRerun,
  SEARCH_METHODS,
} from "../effects/checked-writes.ts";
import { IMMER_STATE, rerunIfImmerAsks } from "../effects/libraries.ts";
import type { StateLocation } from "../effects/state-location.ts";
import { extendsType, isScalar, type Schema, type Untyped } from "../schema/schema.ts";
import { normalize } from "../schema/values.ts";
import { MAP_METHODS } from "../state/map-methods.ts";

// These map each wrapper of `withInternedElements` to its container, and back.
const targets = new WeakMap<object, object>();
const proxies = new WeakMap<object, object>();

/** Whether some values of this type are objects. */
export const hasObjectValues = (schema: Schema): boolean =>
  !isScalar(schema) ||
  schema.kind === "subsets" ||
  (extendsType(schema) && hasObjectValues(schema.of));

/**
 * Wraps a list or a map of values, so that reading an element gives the interned value even if the
 * effect has just written a literal there. Both engines use it.
 */
export const withInternedElements = <T extends object>(
  container: T,
  element: Schema,
  createProxy: typeof createElementsProxy = createElementsProxy,
): T => {
  // A proxy must return a frozen target's own values. Nothing can be written to it, so a copy will
  // do.
  if (Object.isFrozen(container)) return copyWithInternedElements(container, element);
  const cached = proxies.get(container);
  if (cached) return cached as T;
  const traps: ProxyHandler<T> = {
    get: (target: Untyped, name) => {
      const value = target[name];
      if (typeof value === "object" && value !== null && typeof name === "string") {
        const interned = normalize(element, value);
        return interned === value || Object.isFrozen(target) ? value : interned;
      }
      if (typeof value !== "function" || !SEARCH_METHODS.has(name)) return value;
      return (sought: unknown, ...rest: unknown[]) =>
        value.call(proxy, normalize(element, sought), ...rest);
    },
    set: (target, name, value) => Reflect.set(target, name, copyOnStore(element, value)),
  };
  const proxy: T = createProxy(container, element, traps);
  DRAFT_ARRAYS.add(proxy);
  targets.set(proxy, container);
  proxies.set(container, proxy);
  return proxy;
};

/** Creates the proxy of immer's draft of a list. As a target, Node would print immer's internals. */
const createListProxy: typeof createElementsProxy = (list, _element, traps) => {
  // Immer stores `undefined` in place of a deleted element, so `shift` would fill the holes.
  const holes = new Set<PropertyKey>();
  return new Proxy(createProxyTarget(list) as typeof list, {
    get: (_, name, receiver) => {
      rerunIfImmerAsks(name);
      return traps.get!(list, name, receiver);
    },
    set: (_, name, value, receiver) => {
      holes.delete(name);
      return traps.set!(list, name, value, receiver);
    },
    has: (_, name) => !holes.has(name) && name in list,
    deleteProperty: (_, name) => {
      holes.add(name);
      return Reflect.deleteProperty(list, name);
    },
    ownKeys: () => Reflect.ownKeys(list),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(list, name),
    defineProperty: (_, name, member) => Reflect.defineProperty(list, name, member),
    getPrototypeOf: () => Reflect.getPrototypeOf(list),
    preventExtensions: requestRerun,
  });
};

/** Creates a proxy of a list or a map. Only one that Node would misprint gets the slower kind. */
export const createElementsProxy = <T extends object>(
  container: T,
  element: Schema,
  traps: ProxyHandler<T>,
): T =>
  Array.isArray(container) && !extendsType(element)
    ? new Proxy(container, traps)
    : createPrintableProxy(container, traps);

const copyWithInternedElements = <T extends object>(container: T, element: Schema): T => {
  const entries = Object.entries(container).map(([key, value]) => [key, normalize(element, value)]);
  const copy = Object.freeze(
    Object.assign(Array.isArray(container) ? [] : {}, Object.fromEntries(entries)),
  );
  targets.set(copy, container);
  return copy;
};

/** Returns the container behind a wrapper of `withInternedElements`. Other values are unchanged. */
export const unwrapElements = <T>(value: T): T =>
  (targets.get(value as object) as T | undefined) ?? value;

/** The traps of one draft's proxy. A class, because closures would be created for every draft. */
class DraftHandler implements ProxyHandler<object> {
  readonly #guard: DraftGuard;
  readonly #draft: Untyped;
  readonly #part: StateLocation;

  constructor(guard: DraftGuard, draft: Untyped, part: StateLocation) {
    this.#guard = guard;
    this.#draft = draft;
    this.#part = part;
  }

  get(_: object, name: string | symbol): unknown {
    rerunIfImmerAsks(name);
    const part = this.#part;
    const inner = part.at(name);
    // Immer's copy of an array does not keep the prototype that has these methods.
    if (inner === undefined && part.schema.kind === "map" && Object.hasOwn(MAP_METHODS, name))
      return MAP_METHODS[name as keyof typeof MAP_METHODS];
    const value = this.#draft[name];
    if (inner === undefined && this.#isUnknown(name) && !isProbedName(name))
      throw part.createReadError(name);
    if (inner === undefined || typeof value !== "object" || value === null) return value;
    return this.#guard.expose(value, inner);
  }

  #isUnknown(name: PropertyKey): name is string {
    return typeof name === "string" && !(name in this.#draft);
  }

  set(_: object, name: string | symbol, value: unknown): boolean {
    const part = this.#part;
    const inner = part.at(name);
    if (inner === undefined && this.#isUnknown(name)) rejectWrite(part.createWriteError(name));
    if (inner === undefined) return Reflect.set(this.#draft, name, value);
    if (inner.isValue) return Reflect.set(this.#draft, name, copyOnStore(inner.schema, value));
    if (!inner.holdsOnlyValues) requestRerun();
    // A list or a map can be assigned, but not moved.
    if (DRAFT_ARRAYS.has(value as object)) return value === this.get(_, name) || requestRerun();
    copyElements(inner.schema, value);
    return Reflect.set(this.#draft, name, unwrapElements(value));
  }

  has(_: object, name: PropertyKey): boolean {
    return Reflect.has(this.#draft, name);
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.#draft);
  }

  getOwnPropertyDescriptor(_: object, name: PropertyKey): PropertyDescriptor | undefined {
    return Reflect.getOwnPropertyDescriptor(this.#draft, name);
  }

  deleteProperty(): never {
    return requestRerun();
  }

  defineProperty(_: object, name: PropertyKey, descriptor: PropertyDescriptor): boolean {
    return Reflect.defineProperty(this.#draft, name, descriptor);
  }

  getPrototypeOf(): object | null {
    return Reflect.getPrototypeOf(this.#draft);
  }

  setPrototypeOf(_: object, prototype: object | null): boolean {
    return Reflect.setPrototypeOf(this.#draft, prototype);
  }

  preventExtensions(): never {
    return requestRerun();
  }
}

/** Intercepts the reads and writes of one run of an effect. */
export class DraftGuard {
  readonly #proxies = new Map<unknown, Untyped>();

  /** Returns the proxy that the effect gets in place of the draft. */
  wrap(draft: Untyped, part: StateLocation): Untyped {
    const cached = this.#proxies.get(draft);
    if (cached) return cached;
    // The target is an empty object. The runtime checks each result against the target, which would
    // be slow on a draft.
    const proxy = new Proxy(createProxyTarget(draft), new DraftHandler(this, draft, part));
    this.#proxies.set(draft, proxy);
    if (part.schema.kind === "map") DRAFT_ARRAYS.add(proxy);
    return proxy;
  }

  /**
   * Returns what the effect sees of a part. Immutable values are interned, so that === compares
   * them.
   */
  expose(value: object, part: StateLocation): unknown {
    const { schema } = part;
    if (part.hasNamedParts) return this.wrap(value, part);
    if (schema.kind === "list") return withInternedElements(value, schema.of, createListProxy);
    if (part.isValue) return normalize(schema, value);
    // Node prints the target of a proxy, which for the draft of a set is immer's own state.
    const target = (value as Untyped)[IMMER_STATE];
    if (target !== undefined) makePrintable(target);
    return value;
  }
}
