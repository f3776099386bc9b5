// Lets a part tell the checker that its code uses the records of a type only through their fields.
//
// An optional record is stored as one number, so code that looks at one field seems to depend on all of them. The checker
// cannot assume otherwise by itself, because a spec may also compare two records with ===.
import type { AnyType } from "./types/type.ts";

const readByField = new WeakSet<object>();

/** Declares that no action depends on the identity of a value of this `optional(record(...))`. Returns the type. */
export const markReadByField = <T extends AnyType>(type: T): T => {
  readByField.add(type);
  return type;
};

export const isReadByField = (type: object): boolean => readByField.has(type);
