// The methods of `Set`, written in terms of `has`, `remove` and iteration. Every kind of set in every engine shares them.

import { equal } from "../equal.ts";
import { hasMembers } from "../iterable.ts";
import type { SetOperand } from "./set-types.ts";

interface BasicSet extends Iterable<unknown> {
  has(value: unknown): boolean;
  remove(value: unknown): void;
}

type Operand = SetOperand<unknown>;

/** The keys of a partial map are an array. Those of other operands need only be an iterator. */
const listKeys = (other: { keys(): Iterator<unknown> }): unknown[] => {
  const keys = other.keys();
  return Array.isArray(keys) ? keys : [...{ [Symbol.iterator]: () => keys }];
};

const listOperand = (other: Operand): unknown[] =>
  hasMembers(other) && !(other instanceof Map) ? [...(other as Iterable<unknown>)] : listKeys(other as Map<unknown, unknown>);

/** Returns a test that compares by content, since the operand may hold literals. */
const createMemberTest = (other: Operand): ((value: unknown) => boolean) => {
  const values = listOperand(other);
  return (value) => values.some((one) => equal(one, value));
};

/** Lists the distinct values of the operand that the set lacks. */
const listNewValues = (set: BasicSet, other: Operand): unknown[] =>
  listOperand(other).filter((value, i, all) => !set.has(value) && all.findIndex((one) => equal(one, value)) === i);

const listOwnValues = (set: BasicSet, other: Operand): unknown[] => {
  const isInOther = createMemberTest(other);
  return [...set].filter((member) => !isInOther(member));
};

export const SET_METHODS = {
  delete(this: BasicSet, value: unknown): boolean {
    const wasMember = this.has(value);
    this.remove(value);
    return wasMember;
  },
  forEach(this: BasicSet, visit: (value: unknown, key: unknown, set: unknown) => void): void {
    for (const member of [...this]) visit(member, member, this);
  },
  values(this: BasicSet): IterableIterator<unknown> {
    return [...this].values();
  },
  keys(this: BasicSet): IterableIterator<unknown> {
    return [...this].values();
  },
  entries(this: BasicSet): IterableIterator<[unknown, unknown]> {
    return Array.from(this, (member): [unknown, unknown] => [member, member]).values();
  },
  union(this: BasicSet, other: Operand): Set<unknown> {
    return new Set([...this, ...listNewValues(this, other)]);
  },
  intersection(this: BasicSet, other: Operand): Set<unknown> {
    return new Set([...this].filter(createMemberTest(other)));
  },
  difference(this: BasicSet, other: Operand): Set<unknown> {
    return new Set(listOwnValues(this, other));
  },
  symmetricDifference(this: BasicSet, other: Operand): Set<unknown> {
    const values = listOperand(other);
    return new Set([...listOwnValues(this, values), ...listNewValues(this, values)]);
  },
  isSubsetOf(this: BasicSet, other: Operand): boolean {
    return [...this].every(createMemberTest(other));
  },
  isSupersetOf(this: BasicSet, other: Operand): boolean {
    return listOperand(other).every((value) => this.has(value));
  },
  isDisjointFrom(this: BasicSet, other: Operand): boolean {
    return !listOperand(other).some((value) => this.has(value));
  },
};

export const isSetMethod = (name: PropertyKey): name is keyof typeof SET_METHODS => Object.hasOwn(SET_METHODS, name);

/** Adds the methods to a set or a prototype, without making them enumerable. */
export const addSetMethods = <T extends object>(owner: T): T => {
  for (const [name, value] of Object.entries(SET_METHODS)) Object.defineProperty(owner, name, { value, writable: true });
  return owner;
};
