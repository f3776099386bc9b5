// Where each part of a state lies in its words.

import { SpecError } from "../../../../../specs/language/spec-error.ts";
import {
  isScalar,
  type ListSchema,
  type MapSchema,
  type NetworkSchema,
  type RecordSchema,
  type ScalarSchema,
  type Schema,
  type SetSchema,
} from "../../../../model/schema/schema.ts";
import { BitAllocator, type BitField, bitsNeeded } from "./bit-fields.ts";
import { type Codec, createCodec, createVariantCodecs, isNarrow } from "./codec.ts";
import { MAX_WORDS } from "./words.ts";

// How a message lies in a queue. The queue says who sent it to whom, so that is not stored.

export interface QueueEncoding {
  /** Of what is stored. */
  readonly schema: Schema;
  readonly codec: Codec;
  /** From the rank of a whole message to what is stored, and back. */
  toStored(rank: number): number;
  toRank(queue: number, stored: number): number;
}

/** A message of several parts is stored whole. So is one with a number as the name of a field, which comes before the sender. */
export const createQueueEncoding = (
  { shapes, between }: NetworkSchema,
  whole: Codec,
): QueueEncoding => {
  if (!isNarrow(whole) || Object.values(shapes).some((fields) => Object.keys(fields)[0] !== "from"))
    return {
      schema: { kind: "variants", shapes },
      codec: whole,
      toStored: (rank) => rank,
      toRank: (_, stored) => stored,
    };
  const bodies = Object.fromEntries(
    Object.entries(shapes).map(([type, { from: _from, to: _to, ...body }]) => [type, body]),
  );
  const schema: Schema = { kind: "variants", shapes: bodies };
  const sizes = createVariantCodecs(bodies, createCodec).map(({ codec }) => codec.sizes[0]);
  const queues = between!.values.length ** 2;
  // Whole messages are ranked by type, then by queue, then by body.
  return {
    schema,
    codec: createCodec(schema)!,
    toStored: (rank) => {
      let base = 0;
      let type = 0;
      while (rank >= (base + sizes[type]) * queues) base += sizes[type++];
      return base + ((rank - base * queues) % sizes[type]);
    },
    toRank: (queue, stored) => {
      let base = 0;
      let type = 0;
      while (stored >= base + sizes[type]) base += sizes[type++];
      return base * queues + queue * sizes[type] + stored - base;
    },
  };
};

/** Members are kept as one bit each up to this number of possible ones. */
const MAX_BITSET_SIZE = 512;

/** One immutable value: a field for each of its parts. */
export interface ValueLayout {
  readonly kind: "value";
  readonly schema: Schema;
  readonly codec: Codec;
  readonly fields: readonly BitField[];
}
export interface RecordLayout {
  readonly kind: "record";
  readonly ghost: boolean;
  readonly names: readonly string[];
  readonly fields: readonly PartLayout[];
}
/** A map whose values are edited in place. */
export interface MapLayout {
  readonly kind: "map";
  readonly keys: ScalarSchema;
  readonly items: readonly PartLayout[];
}
/** A list, or a map of values: read as one array, loaded as one array to be edited. Zeros stand behind a list's end. */
export interface ArrayLayout {
  readonly kind: "array";
  readonly schema: ListSchema | MapSchema;
  readonly codec: Codec;
  /** Of a list. */
  readonly length: BitField | undefined;
  readonly items: readonly (readonly BitField[])[];
  /** All of its bits, when they fit a word. */
  readonly whole: BitField | undefined;
}
/** One bit for each possible member. */
export interface BitsetLayout {
  readonly kind: "bits";
  readonly schema: SetSchema | NetworkSchema;
  readonly codec: Codec;
  readonly firstBit: number;
  readonly size: number;
}
/** Members in ascending order, each with its number of copies if it is a bag, and zeros behind. */
export interface SlotsLayout {
  readonly kind: "slots";
  readonly schema: SetSchema | NetworkSchema;
  readonly codec: Codec;
  readonly atMost: number;
  /** Of each slot: a field for each part, the first of them one more than its rank; then one for the copies less one. */
  readonly slots: readonly (readonly BitField[])[];
  readonly isBag: boolean;
}
/** A queue from each process to each other. */
export interface QueuesLayout {
  readonly kind: "queues";
  readonly schema: NetworkSchema;
  /** Of whole messages, envelopes included. */
  readonly codec: Codec;
  readonly encoding: QueueEncoding;
  /** Sender-major. */
  readonly queues: readonly {
    readonly length: BitField;
    readonly items: readonly (readonly BitField[])[];
  }[];
}
export type PartLayout =
  | ValueLayout
  | RecordLayout
  | MapLayout
  | ArrayLayout
  | BitsetLayout
  | SlotsLayout
  | QueuesLayout;

export interface Layout {
  readonly root: RecordLayout;
  readonly words: number;
  /** Of the words' bits, those that are used, from the first on. */
  readonly bits: number;
}

const countValues = (codec: Codec) => codec.sizes.reduce((product, n) => product * n, 1);
const allocateFields = (codec: Codec, space: BitAllocator) =>
  codec.sizes.map((size) => space.field(bitsNeeded(size)));

const requireCodec = (schema: Schema, path: string): Codec => {
  const codec = createCodec(schema);
  if (!codec)
    throw new SpecError(
      `${path}: a ${schema.kind} changes in place, so it cannot be an element; use a record of values, a tuple or a list`,
    );
  return codec;
};

const createMessageCodec = (schema: NetworkSchema) =>
  createCodec({ kind: "variants", shapes: schema.shapes })!;

const isMutable = (schema: Schema): boolean =>
  schema.kind === "record" ||
  schema.kind === "ghost" ||
  schema.kind === "set" ||
  schema.kind === "network" ||
  schema.kind === "list" ||
  schema.kind === "map";

const layOutRecord = (schema: RecordSchema, path: string, space: BitAllocator): RecordLayout => {
  const names = Object.keys(schema.fields);
  const fields = names.map((name) =>
    layOutPart(schema.fields[name], path === "" ? name : `${path}.${name}`, space),
  );
  return { kind: "record", ghost: schema.kind === "ghost", names, fields };
};

const layOutArray = (
  schema: ListSchema | MapSchema,
  path: string,
  space: BitAllocator,
): ArrayLayout => {
  const isList = schema.kind === "list";
  const codec = requireCodec(isList ? schema.of : schema.values, path);
  const count = isList ? schema.atMost : schema.keys.values.length;
  const lengthWidth = isList ? bitsNeeded(count + 1) : 0;
  const bits = lengthWidth + count * codec.sizes.reduce((sum, size) => sum + bitsNeeded(size), 0);
  const whole = bits <= 32 ? space.reserve(bits) : undefined;
  const inside = whole ? BitAllocator.within(whole) : space;
  const length = isList ? inside.field(lengthWidth) : undefined;
  return {
    kind: "array",
    schema,
    codec,
    length,
    items: Array.from({ length: count }, () => allocateFields(codec, inside)),
    whole,
  };
};

const layOutSlots = (
  schema: SetSchema | NetworkSchema,
  codec: Codec,
  atMost: number,
  counted: boolean,
  space: BitAllocator,
): SlotsLayout => {
  const widths = codec.sizes.map((size, i) => bitsNeeded(i === 0 ? size + 1 : size));
  if (counted) widths.push(bitsNeeded(atMost));
  const slots = Array.from({ length: atMost }, () => {
    const whole = widths.reduce((sum, width) => sum + width, 0);
    if (whole > 32) return widths.map((width) => space.field(width));
    const inside = BitAllocator.within(space.reserve(whole));
    return widths.map((width) => inside.field(width));
  });
  return { kind: "slots", schema, codec, atMost, slots, isBag: counted };
};

const layOutSet = (
  schema: SetSchema | NetworkSchema,
  codec: Codec,
  path: string,
  space: BitAllocator,
): BitsetLayout | SlotsLayout => {
  const size = countValues(codec);
  if (isNarrow(codec) && size <= MAX_BITSET_SIZE) {
    return { kind: "bits", schema, codec, firstBit: space.bits(size), size };
  }
  if (schema.atMost === undefined) {
    throw new SpecError(
      `${path}: ${size} possible members are too many for a bit each; give it a bound, { atMost: ... }`,
    );
  }
  return layOutSlots(schema, codec, schema.atMost, false, space);
};

const layOutQueues = (schema: NetworkSchema, space: BitAllocator): QueuesLayout => {
  const codec = createMessageCodec(schema);
  const queued = createQueueEncoding(schema, codec);
  const processes = schema.between!.values.length;
  const queues = Array.from({ length: processes * processes }, () => ({
    length: space.field(bitsNeeded(schema.atMost! + 1)),
    items: Array.from({ length: schema.atMost! }, () => allocateFields(queued.codec, space)),
  }));
  return { kind: "queues", schema, codec, encoding: queued, queues };
};

const layOutPart = (schema: Schema, path: string, space: BitAllocator): PartLayout => {
  if (isScalar(schema) || schema.kind === "tuple" || schema.kind === "variants") {
    const codec = requireCodec(schema, path);
    return { kind: "value", schema, codec, fields: allocateFields(codec, space) };
  }
  switch (schema.kind) {
    case "record":
    case "ghost":
      return layOutRecord(schema, path, space);
    case "list":
      return layOutArray(schema, path, space);
    case "map":
      if (!isMutable(schema.values)) return layOutArray(schema, path, space);
      return {
        kind: "map",
        keys: schema.keys,
        items: schema.keys.values.map((key) =>
          layOutPart(schema.values, `${path}[${String(key)}]`, space),
        ),
      };
    case "set":
      return layOutSet(schema, requireCodec(schema.of, path), path, space);
    case "network":
      if (schema.discipline === "ordered") return layOutQueues(schema, space);
      if (schema.discipline === "sent")
        return layOutSet(schema, createMessageCodec(schema), path, space);
      return layOutSlots(schema, createMessageCodec(schema), schema.atMost!, true, space);
  }
};

/** The layout of a state: its variables in declared order, each field within one word. */
export const buildLayout = (
  variables: readonly { readonly name: string; readonly schema: Schema }[],
): Layout => {
  const space = new BitAllocator();
  const fields = Object.fromEntries(variables.map(({ name, schema }) => [name, schema]));
  const root = layOutRecord({ kind: "record", fields }, "", space);
  if (space.words > MAX_WORDS) {
    throw new SpecError(
      `a state takes ${space.words * 4} bytes, more than ${MAX_WORDS * 4}. Bound its lists, sets, maps and networks further.`,
    );
  }
  return { root, words: Math.max(1, space.words), bits: space.usedBits };
};
