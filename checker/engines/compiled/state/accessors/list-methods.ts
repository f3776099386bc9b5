// V8 runs an array's methods about ten times slower if it is frozen, has getters or is a proxy. So
// such lists get methods of the same meaning, which read the elements from a faster source.
import { memoizeByObject } from "../../../../model/schema/memoize.ts";
import type { Untyped } from "../../../../model/schema/schema.ts";
import type { ArrayLayout } from "../encoding/layout.ts";
import { Adopter, specialize } from "./specialize.ts";

/** Gives the same length and elements as the list that it stands for. */
export interface ListSource {
  readonly length: number;
  at(index: number): unknown;
}

type FindSource = (list: unknown) => ListSource | undefined;

/**
 * Called through `specialize`, so it may refer only to its arguments. Unusual calls, such as those
 * with a `thisArg`, are left to the native method. The loops are written out, because V8 optimizes
 * each for its own callbacks.
 */
const defineMethods = (findSource: FindSource) => {
  const native: Untyped = Array.prototype;
  const findSourceFor = (list: unknown, visit: unknown, thisArg: unknown) =>
    typeof visit === "function" && thisArg === undefined ? findSource(list) : undefined;
  // A draft may have holes, or shrink during the loop.
  const isPresent = (item: unknown, i: number, list: object) => item !== undefined || i in list;
  return {
    some(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.some.call(this, visit, thisArg);
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this) && visit(item, i, this)) return true;
      }
      return false;
    },
    every(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.every.call(this, visit, thisArg);
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this) && !visit(item, i, this)) return false;
      }
      return true;
    },
    find(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.find.call(this, visit, thisArg);
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (visit(item, i, this)) return item;
      }
      return undefined;
    },
    findIndex(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.findIndex.call(this, visit, thisArg);
      for (let i = 0, { length } = source; i < length; i++)
        if (visit(source.at(i), i, this)) return i;
      return -1;
    },
    forEach(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.forEach.call(this, visit, thisArg);
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this)) visit(item, i, this);
      }
      return undefined;
    },
    filter(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.filter.call(this, visit, thisArg);
      const kept: unknown[] = [];
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this) && visit(item, i, this)) kept.push(item);
      }
      return kept;
    },
    map(visit: Untyped, thisArg?: unknown): unknown {
      const source = findSourceFor(this, visit, thisArg);
      if (source === undefined) return native.map.call(this, visit, thisArg);
      const results = new Array(source.length);
      for (let i = 0, { length } = source; i < length; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this)) results[i] = visit(item, i, this);
      }
      return results;
    },
    includes(sought: unknown, start?: number): unknown {
      // Only NaN is found although it is not `===` to an element.
      const source = start === undefined && !Number.isNaN(sought) ? findSource(this) : undefined;
      if (source === undefined) return native.includes.call(this, sought, start);
      for (let i = 0, { length } = source; i < length; i++)
        if (source.at(i) === sought) return true;
      return false;
    },
    slice(start = 0, end?: number): unknown {
      const areIntegers = Number.isInteger(start) && (end === undefined || Number.isInteger(end));
      const source = areIntegers ? findSource(this) : undefined;
      if (source === undefined) return native.slice.call(this, start, end);
      const { length } = source;
      const toIndex = (at: number) => (at < 0 ? Math.max(0, length + at) : Math.min(at, length));
      const items: unknown[] = [];
      for (let i = toIndex(start), stop = toIndex(end ?? length); i < stop; i++) {
        const item = source.at(i);
        if (isPresent(item, i, this)) items.push(item);
        else items.length++;
      }
      return items;
    },
  };
};

/** Returns the methods by name. Each kind of list has its own copy of their code. */
export const getListMethods = (
  kind: "decoded" | "traced" | "draft",
  findSource: FindSource,
): Readonly<Record<string, unknown>> =>
  specialize(`methods of a ${kind} list`, defineMethods, findSource);

/** Says whether the views of a list get the methods. It changes only between calls of the spec. */
export interface MethodSwitch {
  isOn: boolean;
}

export const getMethodSwitch: (list: ArrayLayout) => MethodSwitch = memoizeByObject(() => ({
  isOn: false,
}));

/** Keeps the source of a view in a private field, where no spec can reach it. */
class ViewSource extends Adopter {
  readonly #source: ListSource;

  constructor(view: object, source: ListSource) {
    super(view);
    this.#source = source;
  }

  static find: FindSource = (list) =>
    typeof list === "object" && list !== null && #source in list ? list.#source : undefined;
}

/**
 * Gives a view the methods. They are own properties that are not enumerable, because with another
 * prototype `isDeepStrictEqual` would tell the view from an equal array.
 */
export const addListMethods = (view: object, source: ListSource): void => {
  const methods = getListMethods(Array.isArray(source) ? "decoded" : "traced", ViewSource.find);
  new ViewSource(view, source);
  for (const name in methods) Object.defineProperty(view, name, { value: methods[name] });
};
