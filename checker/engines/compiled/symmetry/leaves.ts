// The parts of a state that hold values: what they say of which ids, and what they become when ids are exchanged.

import type { NetworkSchema, ScalarSchema, Schema } from "../../../model/schema/schema.ts";
import type { BitField } from "../state/encoding/bit-fields.ts";
import { readField, writeField } from "../state/encoding/bit-fields.ts";
import type { Codec } from "../state/encoding/codec.ts";
import type { Layout, PartLayout, QueuesLayout } from "../state/encoding/layout.ts";
import type { Facts } from "./facts.ts";
import { hashText } from "./hash.ts";
import { type IdValue, IdValues, type SymmetricIds } from "./id-values.ts";

/** Where values stand; `keys` are the ids that lead there, by number. */
export interface StateLeaf {
  readonly values: IdValues;
  /** Adds what it says. */
  addFacts(W: Int32Array, facts: Facts, place: number, keys: readonly number[]): void;
  /** Writes what it holds, with ids exchanged, into another leaf of the same kind, whose bits are zeros. */
  move(W: Int32Array, to: StateLeaf, into: Int32Array, images: Int32Array): void;
}

/** All bits of a leaf, by number; leaves of one place have theirs in the same order. */
export const listLeafBits = (leaf: StateLeaf): number[] => {
  if (leaf instanceof BitsLeaf) return leaf.all().map((_, rank) => leaf.firstBit + rank);
  if (leaf instanceof ValueLeaf) return leaf.fields.flatMap(listFieldBits);
  if (leaf instanceof ListLeaf) return [leaf.length, ...leaf.items.flat()].flatMap(listFieldBits);
  return (leaf as SlotsLeaf).slots.flat().flatMap(listFieldBits);
};

export const listFieldBits = ({ word, shift, width }: BitField): number[] =>
  Array.from({ length: width }, (_, i) => word * 32 + shift + i);

const readRanks = (W: Int32Array, fields: readonly BitField[]): number[] =>
  fields.map((field) => readField(W, field));
const writeRanks = (into: Int32Array, fields: readonly BitField[], { ranks }: IdValue): void => {
  for (let i = 0; i < fields.length; i++) writeField(into, fields[i], ranks[i]);
};

/** One value. */
export class ValueLeaf implements StateLeaf {
  readonly fields: readonly BitField[];
  readonly values: IdValues;

  constructor(fields: readonly BitField[], values: IdValues) {
    this.fields = fields;
    this.values = values;
  }

  addFacts(W: Int32Array, facts: Facts, place: number, keys: readonly number[]): void {
    facts.addValue(place, keys, this.values.get(readRanks(W, this.fields)), 0);
  }
  move(W: Int32Array, to: ValueLeaf, into: Int32Array, images: Int32Array): void {
    writeRanks(
      into,
      to.fields,
      this.values.image(this.values.get(readRanks(W, this.fields)), images),
    );
  }
}

/** A list or a queue: so many values in an order, and zeros behind. */
export class ListLeaf implements StateLeaf {
  readonly length: BitField;
  readonly items: readonly (readonly BitField[])[];
  readonly values: IdValues;

  constructor(length: BitField, items: readonly (readonly BitField[])[], values: IdValues) {
    this.length = length;
    this.items = items;
    this.values = values;
  }

  addFacts(W: Int32Array, facts: Facts, place: number, keys: readonly number[]): void {
    const length = readField(W, this.length);
    for (let i = 0; i < length; i++)
      facts.addValue(place, keys, this.values.get(readRanks(W, this.items[i])), i);
    facts.addNumber(place, keys, length);
  }
  move(W: Int32Array, to: ListLeaf, into: Int32Array, images: Int32Array): void {
    const length = readField(W, this.length);
    writeField(into, to.length, length);
    for (let i = 0; i < length; i++)
      writeRanks(
        into,
        to.items[i],
        this.values.image(this.values.get(readRanks(W, this.items[i])), images),
      );
  }
}

/** A set with a bit for each possible member. */
export class BitsLeaf implements StateLeaf {
  readonly firstBit: number;
  readonly #size: number;
  readonly values: IdValues;
  readonly #rank = [0];

  constructor(firstBit: number, size: number, values: IdValues) {
    this.firstBit = firstBit;
    this.#size = size;
    this.values = values;
  }

  /** Every possible member, by rank. */
  all(): readonly IdValue[] {
    return this.values.all(this.#size);
  }

  addFacts(W: Int32Array, facts: Facts, place: number, keys: readonly number[]): void {
    this.#each(W, (value) => facts.addValue(place, keys, value, 0));
  }
  move(W: Int32Array, to: BitsLeaf, into: Int32Array, images: Int32Array): void {
    this.#each(W, (value) => {
      const bit = to.firstBit + this.values.image(value, images).ranks[0];
      into[bit >>> 5] |= 1 << (bit & 31);
    });
  }

  #each(W: Int32Array, visit: (value: IdValue) => void): void {
    for (let rank = 0; rank < this.#size; ) {
      const bit = this.firstBit + rank;
      const rest = W[bit >>> 5] >>> (bit & 31);
      if (rest === 0) {
        rank += 32 - (bit & 31);
        continue;
      }
      rank += 31 - Math.clz32(rest & -rest);
      if (rank >= this.#size) return;
      this.#rank[0] = rank++;
      visit(this.values.get(this.#rank));
    }
  }
}

/** A set or a bag as an ascending list of its members. */
export class SlotsLeaf implements StateLeaf {
  readonly slots: readonly (readonly BitField[])[];
  readonly #counted: boolean;
  readonly values: IdValues;
  readonly #ranks: number[];
  readonly #copies: number[];

  constructor(slots: readonly (readonly BitField[])[], counted: boolean, values: IdValues) {
    this.slots = slots;
    this.#counted = counted;
    this.#ranks = slots.map(() => 0);
    this.#copies = slots.map(() => 0);
    this.values = values;
  }

  addFacts(W: Int32Array, facts: Facts, place: number, keys: readonly number[]): void {
    for (const [value, copies] of this.#members(W)) facts.addValue(place, keys, value, copies);
  }
  move(W: Int32Array, to: SlotsLeaf, into: Int32Array, images: Int32Array): void {
    if (this.values.isNarrow) {
      this.#moveNarrow(W, to, into, images);
      return;
    }
    const moved = this.#members(W).map(
      ([value, copies]) => [this.values.image(value, images).ranks, copies] as const,
    );
    moved.sort(([one], [other]) => compareRows(one, other));
    moved.forEach(([ranks, copies], i) => {
      const fields = to.slots[i];
      for (let part = 0; part < ranks.length; part++)
        writeField(into, fields[part], part === 0 ? ranks[0] + 1 : ranks[part]);
      if (this.#counted) writeField(into, fields[ranks.length], copies);
    });
  }

  /** The same where each member is one number, without making anything of it. */
  #moveNarrow(W: Int32Array, to: SlotsLeaf, into: Int32Array, images: Int32Array): void {
    const { slots } = this;
    const [ranks, copies] = [this.#ranks, this.#copies];
    let count = 0;
    for (; count < slots.length; count++) {
      const marked = readField(W, slots[count][0]);
      if (marked === 0) break;
      const rank = this.values.imageRank(marked - 1, images);
      const times = this.#counted ? readField(W, slots[count][1]) : 0;
      let at = count;
      for (; at > 0 && ranks[at - 1] > rank; at--) {
        ranks[at] = ranks[at - 1];
        copies[at] = copies[at - 1];
      }
      ranks[at] = rank;
      copies[at] = times;
    }
    for (let i = 0; i < count; i++) {
      writeField(into, to.slots[i][0], ranks[i] + 1);
      if (this.#counted) writeField(into, to.slots[i][1], copies[i]);
    }
  }

  /** With the copies less one. */
  #members(W: Int32Array): (readonly [IdValue, number])[] {
    const members: (readonly [IdValue, number])[] = [];
    for (const fields of this.slots) {
      const row = readRanks(W, fields);
      if (row[0] === 0) break;
      const copies = this.#counted ? row.pop()! : 0;
      row[0]--;
      members.push([this.values.get(row), copies]);
    }
    return members;
  }
}

const compareRows = (one: readonly number[], other: readonly number[]): number => {
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return one[i] - other[i];
  return 0;
};

// A layout as leaves, those together that differ only in the ids that lead to them.

/** A place: one leaf for each choice of the ids that lead to it, the last of them changing fastest. */
export interface LeafGroup {
  readonly hash: number;
  readonly leaves: readonly { readonly leaf: StateLeaf; readonly keys: readonly number[] }[];
}

interface NamedGroup {
  readonly path: string;
  readonly leaves: readonly { readonly leaf: StateLeaf; readonly keys: readonly number[] }[];
}

/** All places of a layout. */
export const groupLeaves = (layout: Layout, symmetric: SymmetricIds): LeafGroup[] =>
  new LeafCollector(symmetric)
    .of(layout.root, "")
    .map(({ path, leaves }) => ({ hash: hashText(path), leaves }));

/** Writes a state with its ids exchanged. */
export const permuteLeaves = (
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
  W: Int32Array,
  images: Int32Array,
  into: Int32Array,
): void => {
  into.fill(0);
  for (const { leaves } of places) {
    for (const { leaf, keys } of leaves)
      leaf.move(W, leaves[symmetric.leafIndex(keys, images)].leaf, into, images);
  }
};

class LeafCollector {
  readonly #symmetric: SymmetricIds;

  constructor(symmetric: SymmetricIds) {
    this.#symmetric = symmetric;
  }

  of(place: PartLayout, path: string): NamedGroup[] {
    switch (place.kind) {
      case "record":
        return place.fields.flatMap((field, i) => this.of(field, `${path}.${place.names[i]}`));
      case "map":
        return this.#byKey(place.keys, path, (i, inside) => this.of(place.items[i], inside));
      case "value":
        return [
          createGroup(path, new ValueLeaf(place.fields, this.#values(place.schema, place.codec))),
        ];
      case "array": {
        const { schema, codec, length, items } = place;
        if (schema.kind === "list")
          return [createGroup(path, new ListLeaf(length!, items, this.#values(schema.of, codec)))];
        const values = this.#values(schema.values, codec);
        return this.#byKey(schema.keys, path, (i, inside) => [
          createGroup(inside, new ValueLeaf(items[i], values)),
        ]);
      }
      case "bits":
        return [
          createGroup(
            path,
            new BitsLeaf(place.firstBit, place.size, this.#members(place.schema, place.codec)),
          ),
        ];
      case "slots":
        return [
          createGroup(
            path,
            new SlotsLeaf(place.slots, place.isBag, this.#members(place.schema, place.codec)),
          ),
        ];
      case "queues":
        return this.#queues(place, path);
    }
  }

  #queues({ schema, encoding: queued, queues }: QueuesLayout, path: string): NamedGroup[] {
    const between = schema.between!;
    const values = this.#values(queued.schema, queued.codec);
    return this.#byKey(between, path, (sender, inside) =>
      this.#byKey(between, inside, (receiver, within) => {
        const { length, items } = queues[sender * between.values.length + receiver];
        return [createGroup(within, new ListLeaf(length, items, values))];
      }),
    );
  }

  /** What lies under each key: together, where the keys are symmetric. */
  #byKey(
    keys: ScalarSchema,
    path: string,
    under: (i: number, path: string) => NamedGroup[],
  ): NamedGroup[] {
    const first = this.#symmetric.first(keys);
    if (first === undefined) return keys.values.flatMap((_, i) => under(i, `${path}[${i}]`));
    const all = keys.values.map((_, i) => under(i, `${path}[#]`));
    return all[0].map(({ path: inside }, place) => ({
      path: inside,
      leaves: all.flatMap((found, i) =>
        found[place].leaves.map(({ leaf, keys }) => ({ leaf, keys: [first + i, ...keys] })),
      ),
    }));
  }

  #members(schema: Parameters<typeof getMemberSchema>[0], codec: Codec): IdValues {
    return this.#values(getMemberSchema(schema), codec);
  }

  #values(schema: Schema, codec: Codec): IdValues {
    return new IdValues(schema, codec, this.#symmetric);
  }
}

const createGroup = (path: string, leaf: StateLeaf): NamedGroup => ({
  path,
  leaves: [{ leaf, keys: [] }],
});
const getMessageSchema = ({ shapes }: NetworkSchema): Schema => ({ kind: "variants", shapes });
const getMemberSchema = (
  schema: { readonly kind: "set"; readonly of: Schema } | NetworkSchema,
): Schema => (schema.kind === "set" ? schema.of : getMessageSchema(schema));
