// The methods of a partial map. It is stored as a map of optional values, in which a missing key
// has the value null. Other maps have no methods, so that `s.inbox.size` without an id is an error.
import { YIELDS_ENTRIES } from "../../../specs/language/iterable.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import { hasMissingKeys, type MapSchema, type Untyped } from "../schema/schema.ts";

/** The result of the latest call of `set` or `delete`. */
let lastResult: unknown;

const noteResult = <T>(result: T): T => (lastResult = result);

/** Returns that result and forgets it. An effect may return it: `(s) => s.cache.delete(key)`. */
export const takeLastMapResult = (): unknown => {
  const result = lastResult;
  lastResult = undefined;
  return result;
};

const createMapMethods = (keys: readonly PropertyKey[]) => {
  const listKeys = (map: Untyped) => keys.filter((key) => map[key] !== null);
  /** As with a `Map`, a loop skips the entries that it deletes and visits those that it adds. */
  function* iterate(this: Untyped): Generator<[PropertyKey, unknown]> {
    const visited = new Set<PropertyKey>();
    let visitedBefore: number;
    do {
      visitedBefore = visited.size;
      for (const key of keys) {
        if (visited.has(key) || this[key] === null) continue;
        visited.add(key);
        yield [key, this[key]];
      }
    } while (visited.size > visitedBefore);
  }
  return {
    has(this: Untyped, key: PropertyKey): boolean {
      return this[key] !== null;
    },
    get(this: Untyped, key: PropertyKey): unknown {
      return this[key] ?? undefined;
    },
    get size(): number {
      return listKeys(this).length;
    },
    /** A map may have a key with this name. */
    set size(value: unknown) {
      const member = { value, writable: true, enumerable: true, configurable: true };
      Object.defineProperty(this, "size", member);
    },
    keys(this: Untyped): PropertyKey[] {
      return listKeys(this);
    },
    values(this: Untyped): unknown[] {
      return listKeys(this).map((key) => this[key]);
    },
    entries(this: Untyped): [PropertyKey, unknown][] {
      return listKeys(this).map((key) => [key, this[key]]);
    },
    forEach(this: Untyped, visit: (value: unknown, key: PropertyKey, map: unknown) => void): void {
      for (const [key, value] of iterate.call(this)) visit(value, key, this);
    },
    [Symbol.iterator]: Object.assign(iterate, { [YIELDS_ENTRIES]: true }),
    set(this: Untyped, key: PropertyKey, value: unknown): unknown {
      this[key] = value;
      return noteResult(this);
    },
    delete(this: Untyped, key: PropertyKey): boolean {
      const hadValue = this[key] !== null;
      this[key] = null;
      return noteResult(hadValue);
    },
    clear(this: Untyped): void {
      for (const key of keys) this[key] = null;
    },
  };
};

const getMapMethods = memoizeByObject((schema: MapSchema): object => {
  const methods = createMapMethods(schema.keys.values as PropertyKey[]);
  // A `mapOf` with optional values may be an array, which has these two with another meaning.
  if (!hasMissingKeys(schema))
    for (const name of ["forEach", Symbol.iterator]) Reflect.deleteProperty(methods, name);
  return methods;
});

export const MAP_METHOD_NAMES: readonly string[] = Object.keys(createMapMethods([]));

export const isMapMethod = (name: PropertyKey, schema: MapSchema): boolean =>
  Object.hasOwn(getMapMethods(schema), name);

/** Returns a method of a map that is a proxy, or its `size`. */
export const readMapMethod = (schema: MapSchema, name: PropertyKey, map: object): unknown =>
  Reflect.get(getMapMethods(schema), name, map);

/** Adds the methods to a map or its prototype. A key with the same name hides a method. */
export const addMapMethods = (schema: MapSchema, owner: object): object => {
  const methods: Untyped = Object.getOwnPropertyDescriptors(getMapMethods(schema));
  for (const name of Reflect.ownKeys(methods))
    if (!Object.hasOwn(owner, name))
      Object.defineProperty(owner, name, { ...methods[name], enumerable: false });
  return owner;
};
