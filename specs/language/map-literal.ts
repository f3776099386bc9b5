// `init` gives a map in one of three forms: a function of the key, one value for all keys, or a literal such as
// `{ ann: 2, bob: 0 }`. This file tells the last two apart.
import { hasMembers } from "./iterable.ts";

/** The members of a type that matter here. */
interface MapType {
  readonly keys: { readonly values: readonly unknown[] };
  readonly values: any;
}

/** Holds how deeply a map that is an argument of `init` is nested. Two copies of this module must agree on the symbol. */
const CHOSEN_DEPTH = Symbol.for("quorate.chosenMapDepth");

const getDepth = ({ values }: MapType): number => (values.kind === "map" ? 1 + getDepth(values) : 1);

/** Copies a map for an argument of `init`. Its keys may be numbers, so only a mark can tell it from one value for all keys. */
export const toChosenMap = (type: MapType, map: object): object => {
  const copy = Object.assign(Array.isArray(map) ? [] : {}, map);
  Object.defineProperty(copy, CHOSEN_DEPTH, { value: getDepth(type) });
  return Object.freeze(Object.setPrototypeOf(copy, Object.getPrototypeOf(map)));
};

/** Whether the input lists the entries of a map. An object that could be one value for all keys does not. */
export const isMapLiteral = ({ keys, values }: MapType, input: any): boolean => {
  if (typeof input !== "object" || input === null) return false;
  if (CHOSEN_DEPTH in input) return input[CHOSEN_DEPTH] === getDepth({ keys, values });
  if (hasMembers(input) || couldBeValueOf(values, input)) return false;
  const names = Object.keys(input);
  return names.length === 0 ? values.kind === "optional" : keys.values.some((key) => Object.hasOwn(input, key as string));
};

const couldBeValueOf = (type: any, input: object): boolean => {
  if (type.kind === "map") return couldBeValueOf(type.values, input);
  if (type.kind === "optional" || type.kind === "union") return type.of !== undefined && couldBeValueOf(type.of, input);
  if (type.kind === "variants") return "type" in input;
  return type.fields !== undefined && Object.keys(type.fields).every((name) => name in input);
};

/** Returns what the input gives for one key. A key that the literal of a partial map omits has no value. */
export const getInitialEntry = (type: MapType, input: any, key: any): any => {
  if (typeof input === "function") return input(key);
  if (!isMapLiteral(type, input)) return input;
  if (Object.hasOwn(input, key)) return input[key];
  return type.values.kind === "optional" ? null : undefined;
};

/** Replaces the map literals in a value by functions. Returns the same value if it has none. */
export const replaceMapLiterals = (type: any, input: any): any => {
  if (typeof input !== "object" || input === null) return input;
  if (type.kind === "map") {
    if (!isMapLiteral(type, input)) return replaceMapLiterals(type.values, input);
    const entries = type.keys.values.map((key: unknown) => [
      key,
      replaceMapLiterals(type.values, getInitialEntry(type, input, key)),
    ]);
    const byKey = Object.fromEntries(entries);
    return (key: string) => byKey[key];
  }
  const replaced = Object.keys(type.fields ?? {})
    .filter((name) => name in input)
    .map((name) => [name, replaceMapLiterals(type.fields[name], input[name])]);
  return replaced.every(([name, field]) => field === input[name]) ? input : Object.fromEntries(replaced);
};

/** Returns a value of the state as `init` would give it, where a map is a function of its key. */
export const toInitialForm = (type: any, value: any): any => {
  if (type.kind === "map") return (key: string) => toInitialForm(type.values, value[key]);
  if (type.kind !== "record") return value;
  return Object.fromEntries(Object.entries(type.fields).map(([name, field]) => [name, toInitialForm(field, value[name])]));
};
