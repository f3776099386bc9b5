// A state's words as the plain values of the reference engine.
import type { NetworkSchema, SetSchema } from "../../../../model/definition/schema.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
  createPlainSet,
} from "../../../../model/semantics/collections.ts";
import type { PlainState } from "../../../../model/semantics/plain.ts";
import { createPlainMap } from "../../../../model/semantics/plain-map.ts";
import { createPlainRecord } from "../../../../model/semantics/plain-record.ts";
import { readField } from "./fields.ts";
import type {
  ArrayPlace,
  BitsPlace,
  Place,
  QueuesPlace,
  RecordPlace,
  SlotsPlace,
} from "./layout.ts";

type Words = ArrayLike<number>;

const decodeArray = (place: ArrayPlace, W: Words): unknown => {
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

const bitsOf = ({ firstBit, size, codec }: BitsPlace, W: Words): unknown[] => {
  const members: unknown[] = [];
  for (let bit = firstBit; bit < firstBit + size; bit++)
    if ((W[bit >>> 5] >>> (bit & 31)) & 1) members.push(codec.unrank(bit - firstBit));
  return members;
};

const slotsOf = ({ slots, codec, counted }: SlotsPlace, W: Words): [unknown, number][] => {
  const rows = slots
    .map((fields) => fields.map((field) => readField(W, field)))
    .filter(([first]) => first > 0);
  return rows.map((row) => {
    const copies = counted ? 1 + row[row.length - 1] : 1;
    return [codec.join([row[0] - 1, ...row.slice(1)], 0), copies];
  });
};

const queued = ({ queues, codec, queued: { rankOf } }: QueuesPlace, W: Words): unknown[] =>
  queues.flatMap(({ length, items }, queue) =>
    items.slice(0, readField(W, length)).map((fields) =>
      codec.join(
        fields.map((field) => rankOf(queue, readField(W, field))),
        0,
      ),
    ),
  );

const collection = (
  schema: SetSchema | NetworkSchema,
  members: readonly unknown[],
  name: string,
): unknown =>
  schema.kind === "set" ? createPlainSet(schema, members) : createPlainSent(schema, members, name);

export type Decode = (place: Place, W: Words, name: string) => unknown;

/** What the place holds is decoded by `inner`. */
export const decodePlace = (place: Place, W: Words, name: string, inner: Decode): unknown => {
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
      return collection(place.schema, bitsOf(place, W), name);
    case "slots": {
      const entries = slotsOf(place, W);
      const { schema } = place;
      if (schema.kind === "network" && schema.discipline === "unordered")
        return createPlainBag(schema, entries, name);
      return collection(
        schema,
        entries.map(([member]) => member),
        name,
      );
    }
    case "queues":
      return createPlainChannels(place.schema, queued(place, W), name);
  }
};

const decodeRecord = ({ names, fields }: RecordPlace, W: Words, inner: Decode): PlainState =>
  createPlainRecord(Object.fromEntries(names.map((name, i) => [name, inner(fields[i], W, name)])));

const anew: Decode = (place, W, name) => decodePlace(place, W, name, anew);

export const decode = (root: RecordPlace, W: Words, inner: Decode = anew): PlainState =>
  decodeRecord(root, W, inner);
