// A map with names that users choose, in a core's state: in buckets, since a change copies the objects on its way (immer), and one
// of all names is long. The buckets stand in rows for the same reason.
import type { Draft } from "immer";
import { fnv1a } from "./fnv1a.ts";
import { undraft } from "./plain-data.ts";

/** A name as a property's. With the sign in front none is `__proto__`, or a number that would be sorted. */
type Slot = `=${string}`;
type Slots<V> = Readonly<Record<Slot, V>>;
export type Buckets<V> = Slots<Slots<Slots<V>>>;

const ROWS = 16;
const BUCKETS = ROWS * ROWS;
/** Made once: to make a text of a number takes longer than to look it up. */
const SLOTS: readonly Slot[] = Array.from({ length: ROWS }, (_, i): Slot => `=${i}`);

/** FNV-1a of the name's UTF-16 units: the same at every node. */
const bucketIndex = (name: string): number => fnv1a(name) % BUCKETS;

const bucketAt = <V>(buckets: Buckets<V>, number: number): Slots<V> | undefined =>
  buckets[SLOTS[Math.floor(number / ROWS)]]?.[SLOTS[number % ROWS]];

export const getValue = <V>(buckets: Buckets<V>, name: string): V | undefined => {
  const found = bucketAt(buckets, bucketIndex(name))?.[`=${name}`];
  return found === undefined ? undefined : undraft(found);
};

export const setValue = <V>(buckets: Draft<Buckets<V>>, name: string, value: V): void => {
  const rows = buckets as Record<Slot, Record<Slot, Record<Slot, V>>>;
  const number = bucketIndex(name);
  const [row, slot] = [SLOTS[Math.floor(number / ROWS)], SLOTS[number % ROWS]];
  rows[row] ??= {};
  rows[row][slot] ??= {};
  rows[row][slot][`=${name}`] = value;
};

export const createBuckets = <V>(all: Iterable<readonly [name: string, value: V]>): Buckets<V> => {
  const buckets: Buckets<V> = {};
  for (const [name, value] of all) setValue(buckets as Draft<Buckets<V>>, name, value);
  return buckets;
};

/** The map with this value as well: a copy of what is on the way to it, and else the same. */
export const copyWithValue = <V>(buckets: Buckets<V>, name: string, value: V): Buckets<V> => {
  const number = bucketIndex(name);
  const [row, slot] = [SLOTS[Math.floor(number / ROWS)], SLOTS[number % ROWS]];
  const slots = buckets[row];
  return { ...buckets, [row]: { ...slots, [slot]: { ...slots?.[slot], [`=${name}`]: value } } };
};

/** As `having`, but the map itself is changed. */
export const setValueInPlace: typeof copyWithValue = (buckets, name, value) => {
  setValue(buckets as Draft<typeof buckets>, name, value);
  return buckets;
};

export const bucketEntries = <V>(buckets: Buckets<V>): (readonly [name: string, value: V])[] =>
  Object.values(undraft(buckets))
    .flatMap((row) => Object.values(row))
    .flatMap((bucket) =>
      Object.entries(bucket).map(([slot, value]) => [slot.slice(1), value] as const),
    );

/**
 * The first names after this one, at most so many, in an order that is the same at every node: by bucket, and within it by name.
 * So a node can be asked chunk by chunk and need not remember by whom.
 */
export const namesAfter = (
  buckets: Buckets<unknown>,
  after: string | null,
  most: number,
): string[] => {
  const found: string[] = [];
  const first = after === null ? 0 : bucketIndex(after);
  for (let bucket = first; bucket < BUCKETS && found.length < most; bucket++) {
    const names = sortedNames(bucketAt(buckets, bucket));
    found.push(
      ...(after !== null && bucket === first ? names.filter((name) => name > after) : names),
    );
  }
  return found.slice(0, most);
};

const sortedNames = (bucket: Slots<unknown> | undefined): string[] =>
  Object.keys(bucket ?? {})
    .map((slot) => slot.slice(1))
    .sort();

/** The map with this value. It is edited in place, unless it is frozen: then an earlier state shares it, and what changes is copied. */
export const setValueCopyOnWrite = <V>(buckets: Buckets<V>, name: string, value: V): Buckets<V> =>
  Object.isFrozen(buckets)
    ? Object.freeze(copyWithValue(buckets, name, value))
    : setValueInPlace(buckets, name, value);
