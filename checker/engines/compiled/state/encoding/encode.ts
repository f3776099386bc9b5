// Plain states, and states in the form of `init`, as words.

import type { Untyped } from "../../../../model/schema/schema.ts";
import { createCopyCounter } from "../../../../model/state/networks.ts";
import { type BitField, writeField } from "./bit-fields.ts";
import type { Codec } from "./codec.ts";
import { SpecRuleError } from "./errors.ts";
import type {
  ArrayLayout,
  BitsetLayout,
  PartLayout,
  QueuesLayout,
  RecordLayout,
  SlotsLayout,
} from "./layout.ts";

/** `init` gives a map by one value for all keys or a function of the key, a plain state key by key. */
type StateForm = "plain" | "init";

const splitValue = (codec: Codec, value: unknown, path: string): number[] => {
  const ranks: number[] = [];
  if (!codec.split(value, ranks, 0))
    throw new SpecRuleError(`${path} is ${JSON.stringify(value)}, outside its domain`);
  return ranks;
};

const writeFields = (fields: readonly BitField[], ranks: readonly number[], W: Int32Array) => {
  fields.forEach((field, i) => {
    writeField(W, field, ranks[i]);
  });
};

const valueAtKey = (value: Untyped, key: unknown, form: StateForm): Untyped => {
  if (form === "plain") return value[key as PropertyKey];
  return typeof value === "function" ? value(key) : value;
};

const encodeArray = (
  { schema, codec, length, items }: ArrayLayout,
  value: Untyped,
  W: Int32Array,
  form: StateForm,
  path: string,
) => {
  const elements: unknown[] =
    schema.kind === "list"
      ? [...value]
      : schema.keys.values.map((key) => valueAtKey(value, key, form));
  if (elements.length > items.length)
    throw new SpecRuleError(
      `${path} holds ${elements.length} elements, more than its ${items.length}; raise atMost`,
    );
  if (length) writeField(W, length, elements.length);
  elements.forEach((element, i) => {
    writeFields(items[i], splitValue(codec, element, path), W);
  });
};

const compareRows = (one: readonly number[], other: readonly number[]) => {
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return one[i] - other[i];
  return 0;
};

const encodeSlots = (
  { codec, slots, isBag: counted }: SlotsLayout,
  value: Untyped,
  W: Int32Array,
  path: string,
) => {
  const entries = countMembers(value, createCopyCounter(value), codec, path);
  const rows = entries.map(([member, copies]) => [
    ...splitValue(codec, member, path),
    ...(counted ? [copies - 1] : []),
  ]);
  const size = counted ? entries.reduce((sum, [, copies]) => sum + copies, 0) : rows.length;
  if (size > slots.length)
    throw new SpecRuleError(
      `${path} holds ${size} members, more than its ${slots.length}; raise atMost`,
    );
  rows.sort(compareRows).forEach((row, i) => {
    writeFields(slots[i], [row[0] + 1, ...row.slice(1)], W);
  });
};

const encodeBitset = (
  { schema, codec, firstBit }: BitsetLayout,
  value: Untyped,
  W: Int32Array,
  path: string,
) => {
  const ranks = new Set<number>();
  for (const member of value) ranks.add(splitValue(codec, member, path)[0]);
  const { atMost = ranks.size } = schema;
  if (ranks.size > atMost)
    throw new SpecRuleError(
      `${path} holds ${ranks.size} members, more than its ${atMost}; raise atMost`,
    );
  for (const rank of ranks) W[(firstBit + rank) >>> 5] |= 1 << ((firstBit + rank) & 31);
};

/** Each member with its copies. Several may be one here: those that differ only in fields that are not of this type. */
const countMembers = (
  members: Iterable<unknown>,
  copies: (member: unknown) => number,
  codec: Codec,
  path: string,
): [unknown, number][] => {
  const counts = new Map<string, [unknown, number]>();
  for (const member of members) {
    const key = splitValue(codec, member, path).join();
    const known = counts.get(key);
    if (known) known[1] += copies(member);
    else counts.set(key, [member, copies(member)]);
  }
  return [...counts.values()];
};

const encodeQueues = (
  { schema, codec, encoding: queued, queues }: QueuesLayout,
  value: Untyped,
  W: Int32Array,
  path: string,
) => {
  const between = schema.between!.values;
  const filled = queues.map(() => 0);
  for (const message of value) {
    const queue = between.indexOf(message.from) * between.length + between.indexOf(message.to);
    const { length, items } = queues[queue];
    if (filled[queue] === items.length)
      throw new SpecRuleError(
        `${path}: a queue holds more than its ${items.length} messages; raise atMost`,
      );
    writeFields(items[filled[queue]], splitValue(codec, message, path).map(queued.toStored), W);
    writeField(W, length, ++filled[queue]);
  }
};

/** Not a face of a state, of which a mapping may hand on a record. */
const isLiteral = (value: object) => Object.getPrototypeOf(value) === Object.prototype;

export const encodePart = (
  place: PartLayout,
  value: Untyped,
  W: Int32Array,
  form: StateForm,
  path: string,
): void => {
  switch (place.kind) {
    case "value":
      writeFields(place.fields, splitValue(place.codec, value, path), W);
      return;
    case "record":
      if (isLiteral(value) && Object.keys(value).length > place.names.length)
        throw new SpecRuleError(`${path || "the state"} has other fields`);
      place.names.forEach((name, i) => {
        encodePart(place.fields[i], value[name], W, form, path === "" ? name : `${path}.${name}`);
      });
      return;
    case "map":
      place.keys.values.forEach((key, i) => {
        encodePart(place.items[i], valueAtKey(value, key, form), W, form, path);
      });
      return;
    case "array":
      encodeArray(place, value, W, form, path);
      return;
    case "bits":
      encodeBitset(place, value, W, path);
      return;
    case "slots":
      encodeSlots(place, value, W, path);
      return;
    case "queues":
      encodeQueues(place, value, W, path);
  }
};

/** Writes a state over the words, all of which are first set to zero. */
export const encode = (
  root: RecordLayout,
  state: Untyped,
  W: Int32Array,
  words: number,
  form: StateForm,
): void => {
  W.fill(0, 0, words);
  encodePart(root, state, W, form, "");
};

const zeroFields = (fields: readonly BitField[], W: Int32Array) => {
  for (const field of fields) writeField(W, field, 0);
};

const zeroBits = ({ firstBit, size }: BitsetLayout, W: Int32Array) => {
  for (let bit = firstBit; bit < firstBit + size; bit++) W[bit >>> 5] &= ~(1 << (bit & 31));
};

const clearPart = (place: PartLayout, W: Int32Array): void => {
  switch (place.kind) {
    case "array":
      if (place.length) zeroFields([place.length], W);
      for (const item of place.items) zeroFields(item, W);
      return;
    case "bits":
      zeroBits(place, W);
      return;
    case "slots":
      for (const slot of place.slots) zeroFields(slot, W);
      return;
    case "queues":
      for (const { length, items } of place.queues) {
        zeroFields([length], W);
        for (const item of items) zeroFields(item, W);
      }
  }
};

/**
 * Turns the words of one plain state into those of its successor. Parts that a step leaves alone are the same objects in both,
 * so that only what it changed is encoded.
 */
export const encodeChanges = (
  place: PartLayout,
  before: Untyped,
  after: Untyped,
  W: Int32Array,
  path = "",
): void => {
  if (before === after) return;
  if (place.kind === "record") {
    for (let i = 0; i < place.names.length; i++) {
      const name = place.names[i];
      encodeChanges(
        place.fields[i],
        before[name],
        after[name],
        W,
        path === "" ? name : `${path}.${name}`,
      );
    }
  } else if (place.kind === "map") {
    const keys = place.keys.values as readonly PropertyKey[];
    for (let i = 0; i < keys.length; i++)
      encodeChanges(place.items[i], before[keys[i]], after[keys[i]], W, path);
  } else {
    clearPart(place, W);
    encodePart(place, after, W, "plain", path);
  }
};
