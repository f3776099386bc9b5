// A layout as leaves, those together that differ only in the ids that lead to them.

import type { NetworkSchema, ScalarSchema, Schema } from "../../../model/definition/schema.ts";
import type { Codec } from "../state/encoding/codec.ts";
import type { Layout, PartLayout, QueuesLayout } from "../state/encoding/layout.ts";
import { hashText } from "./hash-of-text.ts";
import { BitsLeaf, ListLeaf, SlotsLeaf, type StateLeaf, ValueLeaf } from "./leaves.ts";
import { IdValues, type SymmetricIds } from "./values.ts";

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
