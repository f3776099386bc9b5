// A state's words as the plain values of the reference engine.
import type { NetworkSchema, SetSchema } from "../../../../model/schema/schema.ts";
import { createPlainSet } from "../../../../model/state/collections.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
} from "../../../../model/state/networks.ts";
import type { PlainState } from "../../../../model/state/plain-state.ts";
import { createPlainMap, createPlainRecord } from "../../../../model/state/plain-state.ts";
import { readField } from "./fields.ts";
import type {
  ArrayLayout,
  BitsetLayout,
  PartLayout,
  QueuesLayout,
  RecordLayout,
  SlotsLayout,
} from "./layout.ts";

type StateWords = ArrayLike<number>;

const decodeArray = (place: ArrayLayout, W: StateWords): unknown => {
  const { schema, codec, length, items } = place;
  const count = length ? readField(W, length) : items.length;
  const values = items.slice(0, count).map((fields) =>
    codec.join(
      fields.map((field) => readField(W, field)),
      0,
    ),
  );
  if (schema.kind === "list") return Object.freeze(values);
  return createPlainMap(schema.keys, values);
};

const decodeBitset = ({ firstBit, size, codec }: BitsetLayout, W: StateWords): unknown[] => {
  const members: unknown[] = [];
  for (let bit = firstBit; bit < firstBit + size; bit++)
    if ((W[bit >>> 5] >>> (bit & 31)) & 1) members.push(codec.unrank(bit - firstBit));
  return members;
};

const decodeSlots = (
  { slots, codec, isBag: counted }: SlotsLayout,
  W: StateWords,
): [unknown, number][] => {
  const rows = slots
    .map((fields) => fields.map((field) => readField(W, field)))
    .filter(([first]) => first > 0);
  return rows.map((row) => {
    const copies = counted ? 1 + row[row.length - 1] : 1;
    return [codec.join([row[0] - 1, ...row.slice(1)], 0), copies];
  });
};

const decodeQueues = (
  { queues, codec, encoding: { toRank: rankOf } }: QueuesLayout,
  W: StateWords,
): unknown[] =>
  queues.flatMap(({ length, items }, queue) =>
    items.slice(0, readField(W, length)).map((fields) =>
      codec.join(
        fields.map((field) => rankOf(queue, readField(W, field))),
        0,
      ),
    ),
  );

const toPlainSet = (
  schema: SetSchema | NetworkSchema,
  members: readonly unknown[],
  name: string,
): unknown =>
  schema.kind === "set" ? createPlainSet(schema, members) : createPlainSent(schema, members, name);

export type PartDecoder = (place: PartLayout, W: StateWords, name: string) => unknown;

/** What the place holds is decoded by `inner`. */
export const decodePart = (
  place: PartLayout,
  W: StateWords,
  name: string,
  inner: PartDecoder,
): unknown => {
  switch (place.kind) {
    case "value":
      return place.codec.join(
        place.fields.map((field) => readField(W, field)),
        0,
      );
    case "record":
      return decodeRecord(place, W, inner);
    case "map":
      return createPlainMap(
        place.keys,
        place.items.map((item) => inner(item, W, name)),
      );
    case "array":
      return decodeArray(place, W);
    case "bits":
      return toPlainSet(place.schema, decodeBitset(place, W), name);
    case "slots": {
      const entries = decodeSlots(place, W);
      const { schema } = place;
      if (schema.kind === "network" && schema.discipline === "unordered")
        return createPlainBag(schema, entries, name);
      return toPlainSet(
        schema,
        entries.map(([member]) => member),
        name,
      );
    }
    case "queues":
      return createPlainChannels(place.schema, decodeQueues(place, W), name);
  }
};

const decodeRecord = (
  { names, fields }: RecordLayout,
  W: StateWords,
  inner: PartDecoder,
): PlainState =>
  createPlainRecord(Object.fromEntries(names.map((name, i) => [name, inner(fields[i], W, name)])));

const decodeUncached: PartDecoder = (place, W, name) => decodePart(place, W, name, decodeUncached);

export const decode = (
  root: RecordLayout,
  W: StateWords,
  inner: PartDecoder = decodeUncached,
): PlainState => decodeRecord(root, W, inner);
