import { immerable } from "immer";
import { expecting, strict } from "../../../specs/language/strict.ts";
import { Misread, noSuchField, PARTS } from "./misread.ts";

/** A record of the state. Its class tells one that was edited in place from an object that was put there instead. */
class PlainRecord {
  static readonly [immerable] = true;
}

const refuse = (name: string, of: object): never => {
  throw new Misread(of, noSuchField(name, Object.keys(of)));
};
Object.setPrototypeOf(PlainRecord.prototype, strict(Object.prototype, refuse));

/** Records with the same fields share a prototype that expects them, since every step copies some records field by field. */
const prototypes = new Map<string, object>();

const prototypeOf = (names: readonly string[]): object => {
  const key = JSON.stringify(names.toSorted());
  const known = prototypes.get(key);
  if (known) return known;
  const prototype: object = Object.create(PlainRecord.prototype);
  expecting(prototype, names);
  PARTS.set(prototype, (path, name) => (path ? `${path}.${name}` : name));
  prototypes.set(key, prototype);
  return prototype;
};

/** A frozen record of the state, with these fields in declared order. */
export const plainRecord = (
  fields: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> =>
  Object.freeze(Object.assign(Object.create(prototypeOf(Object.keys(fields))), fields));
