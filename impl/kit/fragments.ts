// Splits plain data of any size into fragments of bounded size, and joins them again.
//
// A record that holds a whole state or the tail of a log has no size limit, but the write-ahead log
// has one. So the kit writes such a record as a run of fragments. The run counts only if it is
// complete, which keeps the record atomic across a crash.

import type { Path } from "./json-check.ts";
import type { Tagged } from "./schema.ts";
import { separateCheckpoint } from "./streamed-checkpoint.ts";
import { estimateSize } from "./values.ts";

/**
 * The largest record or fragment, as `estimateSize` counts. Its encoding is at most three times as
 * long, or six times as JSON.
 */
export const MAX_FRAGMENT_SIZE = 2 ** 24;

/**
 * Items, fields or characters to append to the value at `path`. A null stands in for a value that
 * later fragments supply.
 */
export interface Fragment {
  readonly path: Path;
  readonly value: unknown;
}

type Container = Record<string | number, unknown>;

/** The first fragment has the empty path. Fragments share their contents with `value`. */
export function* splitValue(value: unknown, maxSize: number, path: Path = []): Iterable<Fragment> {
  if (typeof value === "string") {
    let at = 0;
    do {
      const text = sliceText(value, at, Math.max(2, maxSize));
      yield { path, value: text };
      at += text.length;
    } while (at < value.length);
  } else if (isSplittable(value)) yield* splitContainer(value as Container, maxSize, path);
  else yield { path, value };
}

function* splitContainer(container: Container, maxSize: number, path: Path): Iterable<Fragment> {
  const isArray = Array.isArray(container);
  const oversized: [key: string | number, child: unknown][] = [];
  let group = (isArray ? [] : {}) as Container;
  let [groupLength, groupSize] = [0, 0];
  for (const key of isArray ? container.keys() : Object.keys(container)) {
    let child = container[key];
    let size = estimateSize(child);
    if (size > maxSize && isSplittable(child)) {
      oversized.push([key, child]);
      child = null;
      size = estimateSize(null);
    }
    size += typeof key === "string" ? key.length : 1;
    if (groupLength > 0 && groupSize + size > maxSize) {
      yield { path, value: group };
      group = (isArray ? [] : {}) as Container;
      [groupLength, groupSize] = [0, 0];
    }
    setField(group, isArray ? groupLength : key, child);
    groupLength++;
    groupSize += size;
  }
  yield { path, value: group };
  for (const [key, child] of oversized) yield* splitValue(child, maxSize, [...path, key]);
}

/** An instance of a class stays whole, so that the encoder treats it as it treats a small one. */
const isSplittable = (value: unknown): boolean => {
  if (typeof value === "string" || Array.isArray(value)) return true;
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

/** The inverse of `splitValue`. It does not modify the fragments. */
export const joinFragments = (fragments: Iterable<Fragment>): unknown => {
  const holder = { root: null };
  for (const fragment of fragments) addFragment(holder, fragment);
  return holder.root;
};

/** Adds the next fragment to `holder.root`, which starts as null. */
export const addFragment = (holder: { root: unknown }, { path, value }: Fragment): void => {
  let parent: Container = holder;
  let key: string | number = "root";
  for (const step of path) [parent, key] = [parent[key] as Container, step];
  parent[key] = extend(parent[key], value);
};

const extend = (target: unknown, addition: unknown): unknown => {
  if (typeof addition === "string") return `${target ?? ""}${addition}`;
  if (typeof addition !== "object" || addition === null) return addition;
  if (Array.isArray(addition)) {
    const items = (target ?? []) as unknown[];
    for (const item of addition) items.push(item);
    return items;
  }
  const fields = (target ?? {}) as Container;
  for (const key of Object.keys(addition)) setField(fields, key, (addition as Container)[key]);
  return fields;
};

/** An assignment to `__proto__` would change the prototype instead of adding a field. */
const setField = (container: Container, key: string | number, value: unknown): void => {
  if (key === "__proto__")
    Object.defineProperty(container, key, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
  else container[key] = value;
};

/**
 * Returns up to `length` characters from `at`. It never ends inside a surrogate pair, because half
 * a pair cannot be encoded.
 */
export const sliceText = (text: string, at: number, length: number): string => {
  const slice = text.slice(at, at + length);
  const last = slice.charCodeAt(slice.length - 1);
  return at + length < text.length && last >= 0xd800 && last <= 0xdbff ? slice.slice(0, -1) : slice;
};

const FRAGMENT_TYPE = "$fragment";

export interface FragmentRecord extends Fragment {
  readonly type: typeof FRAGMENT_TYPE;
  /** Position in the run, from 0. */
  readonly index: number;
  /** Length of the run. */
  readonly count: number;
}

export const isFragment = (record: Tagged): record is FragmentRecord =>
  record.type === FRAGMENT_TYPE;

/** The records to write in place of one that is larger than `maxSize`. */
export const splitRecord = (record: Tagged, maxSize: number): Tagged[] =>
  [...splitValue(record, maxSize)].map(
    ({ path, value }, index, all): FragmentRecord => ({
      type: FRAGMENT_TYPE,
      index,
      count: all.length,
      path,
      value,
    }),
  );

/** Returns the records of a log as the protocol must apply them. */
export const joinRecords = <R extends Tagged>(records: Iterable<R>): Iterable<R> => {
  const { checkpoint, later } = separateCheckpoint(joinFragmentRuns(records));
  return checkpoint.concat(later);
};

/**
 * Yields the records of a log as they were before they were split. An incomplete run is skipped: either a
 * crash cut off its end, so it was never durable, or its start was discarded, so a later checkpoint
 * replaces it.
 */
export function* joinFragmentRuns<R extends Tagged>(records: Iterable<R>): Iterable<R> {
  let run: FragmentRecord[] = [];
  for (const record of records) {
    if (record.type !== FRAGMENT_TYPE) {
      yield record;
      continue;
    }
    const fragment = record as Tagged as FragmentRecord;
    if (fragment.index === 0) run = [];
    if (fragment.index !== run.length) continue;
    if (run.push(fragment) < fragment.count) continue;
    yield joinFragments(run) as R;
    run = [];
  }
}
