// A state's words as the plain values of the reference engine.
import type { NetworkSchema, SetSchema } from "../../../../model/schema/schema.ts";
import { createPlainSet } from "../../../../model/state/collections.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
} from "../../../../model/state/networks.ts";
import {
  createPlainMap,
  createPlainRecord,
  type PlainState,
} from "../../../../model/state/plain-state.ts";
import { readField } from "./bit-fields.ts";
import type {
  ArrayLayout,
  BitsetLayout,
  Layout,
  PartLayout,
  QueuesLayout,
  RecordLayout,
  SlotsLayout,
} from "./layout.ts";
import { computeMasks, type WordMasks } from "./masks.ts";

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

/** Parts that are remembered, over all places. */
const MAX_CACHED_PARTS = 4_096;

/** Plain values are frozen, so states can share their equal parts. Two places never share one. */
const createCachingPartDecoder = (): PartDecoder => {
  const places = new Map<
    PartLayout,
    { readonly masks: WordMasks; readonly parts: Map<string | number, unknown> }
  >();
  let remembered = 0;
  const shared: PartDecoder = (place, W, name) => {
    if (!places.has(place)) places.set(place, { masks: computeMasks(place), parts: new Map() });
    const { masks, parts } = places.get(place)!;
    const key =
      masks.length === 1
        ? W[masks[0].word] & masks[0].mask
        : masks.map(({ word, mask }) => W[word] & mask).join();
    if (parts.has(key)) return parts.get(key);
    if (++remembered % MAX_CACHED_PARTS === 0)
      for (const known of places.values()) known.parts.clear();
    const part = decodePart(place, W, name, shared);
    parts.set(key, part);
    return part;
  };
  return shared;
};

/** States as plain values. Whoever asks again for the state that was asked for last gets the same one. */
export const createStateDecoder = ({ root, words }: Layout): ((of: Int32Array) => PlainState) => {
  const last = new Int32Array(words);
  const part = createCachingPartDecoder();
  let state: PlainState | undefined;
  return (of) => {
    if (state === undefined || last.some((word, i) => word !== of[i])) {
      last.set(of.subarray(0, words));
      state = decode(root, last, part);
    }
    return state;
  };
};
