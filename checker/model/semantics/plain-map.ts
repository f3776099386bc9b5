import { immerable } from "immer";
import { expecting, strict } from "../../../specs/language/strict.ts";
import { oncePer } from "../definition/once-per.ts";
import { isDense, type ScalarSchema } from "../definition/schema.ts";
import { Misread, noSuchKey, PARTS } from "./misread.ts";
import { domainText, nameOf } from "./show.ts";

/** Objects of another prototype than their own are draftable only when they say so. */
const DRAFTABLE = { [immerable]: true };

const prototypes = new Map<string, object>();

const prototypeOf = oncePer((keys: ScalarSchema): object => {
  const names = new Map(keys.values.map((key) => [String(key), nameOf(keys, key)]));
  // isDeepStrictEqual compares prototypes, so maps over equal domains share one.
  const signature = JSON.stringify([domainText(keys), [...names]]);
  const known = prototypes.get(signature);
  if (known) return known;
  const prototype = strict(isDense(keys) ? Array.prototype : DRAFTABLE, (name, map) => {
    // A draft may have deleted it, to set it anew.
    if (names.has(name)) return undefined;
    throw new Misread(map, noSuchKey(keys, name));
  });
  if (!isDense(keys)) expecting(prototype, [...names.keys()]);
  PARTS.set(prototype, (path, name) => `${path}[${names.get(name)}]`);
  prototypes.set(signature, prototype);
  return prototype;
});

/** A frozen map of the state, with these values in the order of its keys. */
export const plainMap = (keys: ScalarSchema, values: readonly unknown[]): unknown => {
  if (isDense(keys)) return Object.freeze(Object.setPrototypeOf([...values], prototypeOf(keys)));
  const map = Object.create(prototypeOf(keys));
  for (let i = 0; i < values.length; i++) map[keys.values[i] as string] = values[i];
  return Object.freeze(map);
};
