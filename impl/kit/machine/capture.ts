// Reads a machine's state for a snapshot or a digest, and finds whatever JSON would change in it.

import { defineLimit } from "../../runtime/limit.ts";
import {
  describeNonJson,
  formatPath,
  isWellFormed,
  MAX_JSON_DEPTH,
  type Path,
} from "../json-check.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { getIntegrity, type Repair } from "./repairs.ts";

/** A snapshot of this state would differ from the state itself. */
export class UnsavableStateError extends TypeError {
  override readonly name = "UnsavableStateError";

  constructor({ name }: AnyStateMachine, problem: string) {
    super(
      `${name}: ${problem}, which a snapshot cannot hold. Keep the state plain JSON, or pass snapshot: { save, load } to convert it.`,
    );
  }
}

/** Chunks cannot keep an object in two places as one, so the next snapshot does not use them. */
export class SharedChunksError extends UnsavableStateError {}

/** An object that is in two places. JSON would turn it into two objects. */
export type Alias = readonly [path: Path, original: Path];

export interface Inspection {
  /** The approximate size in characters. */
  readonly size: number;
  readonly aliases: readonly Alias[];
  /** Everything else that must be undone when the JSON is loaded. */
  readonly repairs: readonly Repair[];
  /** Whether only JSON text can carry the value, and not a field of a message or record. */
  readonly needsText: boolean;
  /** False if the inspection stopped at `maxValues`. */
  readonly isComplete: boolean;
}

interface InspectOptions {
  /** The name of the value in errors. Default: "state". */
  readonly root?: string;
  /** Also finds aliases, repairs and hidden fields. Without it, only the values are checked. */
  readonly isExact?: boolean;
  /** The objects of earlier inspections, to which this one adds its own. */
  readonly seen?: SeenObjects;
  readonly maxValues?: number;
}

/** A path as a linked list, which is cheap to keep for every object. */
type Place = { readonly parent: Place; readonly step: string | number } | null;

export interface SeenObjects {
  get(object: object): Place | undefined;
  set(object: object, place: Place): unknown;
}

/** V8 pauses whenever it grows a set, for a time that depends on the set's size. */
const MAX_OBJECTS_PER_SET = defineLimit("capture.maxObjectsPerSet", 2 ** 18, { tiny: 4 });

/** Remembers any number of objects without their places, and without keeping them alive. */
export const trackObjectsWeakly = (): SeenObjects => {
  const sets: WeakSet<object>[] = [];
  let count = 0;
  return {
    get: (object) => (sets.some((set) => set.has(object)) ? null : undefined),
    set: (object) => {
      if (count++ % MAX_OBJECTS_PER_SET.value === 0) sets.unshift(new WeakSet());
      sets[0].add(object);
    },
  };
};

/** Messages may be nested 48 levels deep, and need some of those themselves. */
const MAX_UNENCODED_DEPTH = defineLimit("capture.maxUnencodedDepth", 40, { tiny: 1 });

const toPath = (place: Place): Path => {
  const path: (string | number)[] = [];
  for (let at = place; at !== null; at = at.parent) path.push(at.step);
  return path.reverse();
};

/** Measures a value. @throws UnsavableStateError with the path of a part that JSON would change. */
export const inspectJson = (
  machine: AnyStateMachine,
  value: unknown,
  options: InspectOptions,
): Inspection => {
  const { root = "state", isExact = false, maxValues = Number.POSITIVE_INFINITY } = options;
  const seen: SeenObjects | undefined = isExact ? (options.seen ?? new Map()) : undefined;
  const aliases: Alias[] = [];
  const repairs: Repair[] = [];
  let needsText = false;
  let [size, count] = [0, 0];

  const fail = (place: Place, what: string): never => {
    throw new UnsavableStateError(
      machine,
      `${formatPath(root, toPath(place).slice(0, 20))} is ${what}`,
    );
  };

  const visit = (part: unknown, place: Place, depth: number, isInAlias: boolean): void => {
    count++;
    size += typeof part === "string" ? part.length + 2 : 8;
    const what = describeNonJson(part);
    if (what !== undefined) fail(place, what);
    if (isExact && Object.is(part, -0)) repairs.push([toPath(place), "negative zero"]);
    if (isExact && typeof part === "string") needsText ||= !isWellFormed(part);
    if (typeof part !== "object" || part === null) return;
    if (depth > MAX_JSON_DEPTH) fail(place, "part of a cycle, or nested too deeply");
    needsText ||= depth > MAX_UNENCODED_DEPTH.value;
    const isAlias = isInAlias || recordPlace(part, place);
    if (isExact && !isAlias) inspectObject(part, place);
    const isArray = Array.isArray(part);
    let hasUndefined = false;
    for (const step of isArray ? part.keys() : Object.keys(part)) {
      if (count > maxValues) return;
      const child = (part as Record<string | number, unknown>)[step];
      if (typeof step === "string") {
        size += step.length;
        needsText ||= isExact && (step === "__proto__" || !isWellFormed(step));
      }
      if (child === undefined && !isArray) hasUndefined = true;
      else visit(child, { parent: place, step }, depth + 1, isAlias);
    }
    if (isExact && hasUndefined) repairs.push([toPath(place), "fields", Object.keys(part)]);
  };

  /** Returns whether the object is an alias. A frozen one cannot be edited, so it needs no warning. */
  const recordPlace = (object: object, place: Place): boolean => {
    if (seen === undefined) return false;
    const original = seen.get(object);
    if (original === undefined) {
      seen.set(object, place);
      return false;
    }
    const isFrozen = Object.isFrozen(object);
    if (isFrozen) repairs.push([toPath(place), "alias", toPath(original)]);
    else aliases.push([toPath(place), toPath(original)]);
    return !isFrozen;
  };

  const inspectObject = (object: object, place: Place): void => {
    if (Object.getPrototypeOf(object) === null) repairs.push([toPath(place), "no prototype"]);
    if (!Object.isExtensible(object)) repairs.push([toPath(place), getIntegrity(object)]);
    // A machine with chunks keeps its own structures behind getters, and rebuilds them itself.
    if (machine.chunks !== undefined) return;
    if (hasCustomPrototype(object)) fail(place, "an object with a prototype of its own");
    const isFrozen = Object.isFrozen(object);
    const keys = Reflect.ownKeys(object);
    // The keys of an array are its indexes, then `length`, and then any others.
    for (const key of Array.isArray(object) ? keys.slice(object.length + 1) : keys) {
      const what = describeHiddenField(object, key, isFrozen);
      if (what !== undefined) fail({ parent: place, step: String(key) }, what);
    }
  };

  visit(value, null, 0, false);
  return { size, aliases, repairs, needsText, isComplete: count <= maxValues };
};

/** Finds what `describeNonJson` accepts. It compares names, to allow objects of another realm. */
const hasCustomPrototype = (object: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(object);
  const expected = Array.isArray(object) ? "Array" : "Object";
  return prototype !== null && prototype.constructor?.name !== expected;
};

/** Says what a field is if JSON would omit it, or store only its present value. */
const describeHiddenField = (
  object: object,
  key: string | symbol,
  isFrozen: boolean,
): string | undefined => {
  if (typeof key === "symbol") return "a field whose name is a symbol";
  if (Array.isArray(object)) return "a named field of an array";
  const field = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
  if (!("value" in field)) return "a getter or setter";
  if (!field.enumerable) return "a field that is not enumerable";
  return field.writable || isFrozen ? undefined : "a read-only field";
};

export const describeAlias = ({ name }: AnyStateMachine, [path, original]: Alias): string =>
  `${name}: ${formatPath("state", path)} and ${formatPath("state", original)} are the same object. Snapshots keep them one, but the checker and the simulator do not; store an id in one of the places.`;

/** Reads the first item now, so that a generator captures the state before it changes. */
export const startIterating = <T>(items: Iterable<T>): Iterable<T> => {
  const iterator = items[Symbol.iterator]();
  const first = iterator.next();
  return (function* () {
    for (let next = first; next.done !== true; next = iterator.next()) yield next.value;
  })();
};
