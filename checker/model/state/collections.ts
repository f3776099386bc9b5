// The collections of plain states, from what they hold. Members and messages may come in any order, those of channels as they were sent.
import { immerable } from "immer";
import { COLLECTION_KIND, type CollectionKind } from "../../../specs/language/equal.ts";
import { count, every, filter, some } from "../../../specs/language/quantify.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { ReadSet, WriteSet } from "../../../specs/language/state.ts";
import { createStrictPrototype, declareFields } from "../../../specs/language/strict.ts";
import { formatValue } from "../schema/format.ts";
import {
  getMessageSchema,
  type NetworkSchema,
  type Schema,
  type SetSchema,
  type Untyped,
} from "../schema/schema.ts";
import { findTypeMismatch, type TypeMismatch } from "../schema/type-check.ts";
import { canonicalize, compareValues, isValueOf } from "../schema/values.ts";
import { describeUnknownMethod, StateReadError } from "./read-errors.ts";

/** What a collection is of. An instance of a class, so that immer neither drafts nor freezes the schemas in it. */
export class CollectionType {
  readonly schema: SetSchema | NetworkSchema;
  /** Of its members. */
  readonly of: Schema;
  /** What messages and quantifiers call it: the variable of a network, the title of a set. */
  readonly name: string;

  constructor(schema: SetSchema | NetworkSchema, of: Schema, name: string) {
    this.schema = schema;
    this.of = of;
    this.name = name;
  }

  /** The value as a member, or an error that says why it cannot be one. */
  toMember(value: unknown): unknown {
    if (isValueOf(this.of, value)) return canonicalize(this.of, value);
    const found = findTypeMismatch(this.of, value) as TypeMismatch;
    if (found.problem) {
      const given = found.found.startsWith("of type")
        ? `one ${found.found}`
        : formatValue(this.of, value);
      throw new SpecError(`${this.name} was given ${given}: ${found.problem}`);
    }
    const what = found.path
      ? `${formatValue(this.of, value)}, where ${found.path} is ${found.found}`
      : found.found;
    throw new SpecError(
      `${this.name} was given ${what}, outside ${found.allowed}. Bound it in a guard or in within, or widen the domain.`,
    );
  }

  /** The values as members: sorted, each once. */
  toSortedMembers(values: Iterable<unknown>): readonly unknown[] {
    const order = (a: unknown, b: unknown) => compareValues(this.of, a, b);
    const sorted = Array.from(values, (value) => this.toMember(value));
    if (sorted.every((value, i) => i === 0 || order(sorted[i - 1], value) < 0)) return sorted;
    return sorted.sort(order).filter((value, i) => i === 0 || order(sorted[i - 1], value) !== 0);
  }

  throwFull(value: unknown, most: string): never {
    throw new SpecError(
      `${this.name} is full: ${formatValue(this.of, value)} would be one more than ${most}. Raise atMost, or bound it in a guard or in within.`,
    );
  }
}

/** The members of a collection, and how often each is held: never changed, only replaced, and no draft of immer's. */
export class CollectionContents {
  readonly members: readonly unknown[];
  /** Of a bag: the copies of each member. */
  readonly copies: readonly number[];

  constructor(members: readonly unknown[], copies: readonly number[] = []) {
    this.members = Object.freeze(members);
    this.copies = Object.freeze(copies);
    Object.freeze(this);
  }
}

/** What a set and every network can be asked. Members stand in declared order. */
export abstract class PlainCollection implements ReadSet<Untyped> {
  static readonly [immerable] = true;
  readonly holding: CollectionType;
  protected kept: CollectionContents;

  constructor(holding: CollectionType, kept: CollectionContents) {
    this.holding = holding;
    this.kept = kept;
  }

  get size(): number {
    return this.kept.members.length;
  }
  has(value: unknown): boolean {
    return this.position(value) >= 0;
  }
  some(holds: (value: Untyped) => boolean): boolean {
    return some(this.holding.name, this.kept.members, holds);
  }
  every(holds: (value: Untyped) => boolean): boolean {
    return every(this.holding.name, this.kept.members, holds);
  }
  filter(keep: (value: Untyped) => boolean): Untyped[] {
    return filter(this.holding.name, this.kept.members, keep);
  }
  count(keep: (value: Untyped) => boolean): number {
    return count(this.holding.name, this.kept.members, keep);
  }
  [Symbol.iterator](): IterableIterator<Untyped> {
    return this.kept.members[Symbol.iterator]();
  }
  get [COLLECTION_KIND](): CollectionKind {
    const { schema } = this.holding;
    return schema.kind === "set" ? "set" : schema.discipline;
  }
  /** The members as an array, with each copy of a message. */
  toJSON(): unknown[] {
    const { members, copies } = this.kept;
    return members.flatMap((member, i) => Array(copies[i] ?? 1).fill(member));
  }

  /** Where the value stands among the sorted members; of one that is not there, the complement of where it would. */
  protected position(value: unknown): number {
    const { of } = this.holding;
    if (!isValueOf(of, value)) return ~0;
    const { members } = this.kept;
    let low = 0;
    let high = members.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const order = compareValues(of, members[middle], value);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return ~low;
  }
}

const rejectUnknownMethod = (name: string, of: object): never => {
  throw new StateReadError(
    of,
    describeUnknownMethod(name, (of as Partial<PlainCollection>).holding?.name ?? "a set"),
  );
};
Object.setPrototypeOf(
  PlainCollection.prototype,
  createStrictPrototype(Object.prototype, rejectUnknownMethod),
);
declareFields(PlainCollection.prototype, ["holding", "kept"]);

/** A set of values in a plain state. */
export class PlainSet extends PlainCollection implements WriteSet<Untyped> {
  add(value: unknown): void {
    const member = this.holding.toMember(value);
    const position = this.position(member);
    if (position >= 0) return;
    const { atMost } = this.holding.schema as SetSchema;
    if (atMost !== undefined && this.size >= atMost)
      this.holding.throwFull(value, `its ${atMost} members`);
    this.kept = new CollectionContents(this.kept.members.toSpliced(~position, 0, member));
  }

  remove(value: unknown): void {
    const position = this.position(value);
    if (position >= 0) this.kept = new CollectionContents(this.kept.members.toSpliced(position, 1));
  }

  clear(): void {
    if (this.size > 0) this.kept = new CollectionContents([]);
  }

  assign(values: Iterable<unknown>): void {
    const members = [...values];
    this.clear();
    for (const value of members) this.add(value);
  }
}

export const EMPTY_CONTENTS = new CollectionContents([]);

export const createDistinctContents = (
  holding: CollectionType,
  values: Iterable<unknown>,
): CollectionContents => {
  const members = holding.toSortedMembers(values);
  const { atMost, kind } = holding.schema;
  if (atMost !== undefined && members.length > atMost)
    holding.throwFull(members[atMost], `its ${atMost} ${kind === "set" ? "members" : "messages"}`);
  return members.length > 0 ? new CollectionContents(members) : EMPTY_CONTENTS;
};

/** `Object.freeze` would hide the protected members from the compiler. */
export const freezeCollection = <T>(collection: T): T => {
  Object.freeze(collection);
  return collection;
};

const collectionTypes = new WeakMap<SetSchema | NetworkSchema, CollectionType>();

/** One for each schema, and one more for each other name that a network goes by. */
export const getCollectionType = (
  schema: SetSchema | NetworkSchema,
  name: string,
): CollectionType => {
  const known = collectionTypes.get(schema);
  if (known?.name === name) return known;
  const holding = new CollectionType(
    schema,
    schema.kind === "set" ? schema.of : getMessageSchema(schema),
    name,
  );
  collectionTypes.set(schema, holding);
  return holding;
};

export const createPlainSet = (schema: SetSchema, values: Iterable<unknown>): PlainSet => {
  const holding = getCollectionType(schema, schema.title);
  return freezeCollection(new PlainSet(holding, createDistinctContents(holding, values)));
};
