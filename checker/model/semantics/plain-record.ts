import { immerable } from "immer";
import { createStrictPrototype, declareFields } from "../../../specs/language/strict.ts";
import { describeUnknownField, PATH_FORMATTERS, StateReadError } from "./misread.ts";

/** A record of the state. Its class tells one that was edited in place from an object that was put there instead. */
class PlainRecord {
  static readonly [immerable] = true;
}

const rejectUnknownField = (name: string, of: object): never => {
  throw new StateReadError(of, describeUnknownField(name, Object.keys(of)));
};
Object.setPrototypeOf(
  PlainRecord.prototype,
  createStrictPrototype(Object.prototype, rejectUnknownField),
);

/** Records with the same fields share a prototype that expects them, since every step copies some records field by field. */
const recordPrototypes = new Map<string, object>();

const getRecordPrototype = (names: readonly string[]): object => {
  const key = JSON.stringify(names.toSorted());
  const known = recordPrototypes.get(key);
  if (known) return known;
  const prototype: object = Object.create(PlainRecord.prototype);
  declareFields(prototype, names);
  PATH_FORMATTERS.set(prototype, (path, name) => (path ? `${path}.${name}` : name));
  recordPrototypes.set(key, prototype);
  return prototype;
};

/** A frozen record of the state, with these fields in declared order. */
export const createPlainRecord = (
  fields: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> =>
  Object.freeze(Object.assign(Object.create(getRecordPrototype(Object.keys(fields))), fields));
