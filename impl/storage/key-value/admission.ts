// Checks a write before it is logged, on the node that the client called. Unlike the store's
// commands, these checks depend on the node: on its memory and its clock.
import { MAX_CLOCK_SKEW_MS } from "../../kit/clock.ts";
import { REQUEST_DEADLINE_MS } from "../../kit/log/forwarding.ts";
import type { AdmitContext } from "../../kit/state-machine.ts";
import { estimateSize } from "../../kit/values.ts";
import { getUsableHeapBytes } from "../../runtime/heap.ts";
import { findKey, getKeys, getTime, getWriteCount, type Store } from "./store.ts";
import { MAX_VALUE_BYTES } from "./string-commands.ts";

/**
 * A node that restarts holds its state, and the writes since its last complete checkpoint. Those can
 * be a quarter larger than the state. The rest is for retained commands, results and sessions.
 */
const HEAP_PER_STORED_BYTE = 3.5;

export const MAX_STORE_BYTES: number = Math.floor(getUsableHeapBytes() / HEAP_PER_STORED_BYTE);

/** The Redis commands that can add data. A full store still accepts all others. */
const GROWING_COMMANDS = new Set(
  "APPEND DECR DECRBY GETSET INCR INCRBY MSET MSETNX PSETEX SET SETEX SETNX SETRANGE".split(" "),
);

interface Write {
  readonly value?: string | null;
  readonly calls?: readonly (readonly string[])[];
  readonly now?: number | undefined;
  readonly rewind?: true | undefined;
}

const canGrow = ({ value, calls = [] }: Write): boolean =>
  typeof value === "string" || calls.some(([name]) => GROWING_COMMANDS.has(name.toUpperCase()));

/** Padding consists of zeros, which count as their JSON form `\u0000`. */
const BYTES_PER_ZERO = 6;

/** The bytes that a command may add to the store beyond its own length. */
const estimatePadding = (store: Store, [name, key = "", offset]: readonly string[]): number => {
  const upperName = name.toUpperCase();
  if (upperName !== "SETRANGE" && !upperName.startsWith("RENAME")) return 0;
  const length = findKey(store, key)?.value.length ?? 0;
  // A value that moves away can be padded again, by a request that is admitted before it has moved.
  if (upperName !== "SETRANGE") return length;
  return Number(offset) < MAX_VALUE_BYTES ? Math.max(0, Number(offset) - length) : 0;
};

/** The padding that was admitted in this period and in the last, and may not be applied yet. */
const recentPadding = new WeakMap<Store, { period: number; current: number; previous: number }>();

/**
 * `SETRANGE` turns 20 bytes into 512 KiB, so a few requests could exhaust the heap of every node
 * before the store's size shows it. Returns whether the padding of these commands fits.
 */
const reservePadding = (store: Store, calls: NonNullable<Write["calls"]>): boolean => {
  const padding =
    BYTES_PER_ZERO * calls.reduce((sum, call) => sum + estimatePadding(store, call), 0);
  const canPad = calls.some(([name]) => name.toUpperCase() === "SETRANGE");
  if (padding === 0 && !canPad) return true;
  const period = Math.floor(performance.now() / REQUEST_DEADLINE_MS.value);
  let recent = recentPadding.get(store);
  if (recent?.period !== period) {
    recent = { period, current: 0, previous: recent?.period === period - 1 ? recent.current : 0 };
    recentPadding.set(store, recent);
  }
  const total = getKeys(store).bytes + recent.previous + recent.current + padding;
  if (canPad && total >= MAX_STORE_BYTES) return false;
  recent.current += padding;
  return true;
};

/** Smaller writes are not worth counting, because it takes thousands of them at once to matter. */
const MIN_RESERVED_LENGTH = 2 ** 12;
/** Writes under way may overwrite keys instead of adding them, so they may exceed the limit a little. */
const MAX_OVERSHOOT = 1 / 8;

/** The large writes that were admitted and are probably not applied yet, oldest first. */
interface WritesUnderWay {
  readonly lengths: number[];
  totalLength: number;
  /** The store's count of writes, and the time, when the last one was admitted. */
  writeCount: number;
  admittedAt: number;
}

const writesUnderWay = new WeakMap<Store, WritesUnderWay>();

const measureWrite = ({ value, calls }: Write): number =>
  calls === undefined ? (value?.length ?? 0) : estimateSize(calls);

/**
 * Many large writes at once would all be admitted before the store's size shows any of them. Returns
 * whether this one fits beside the others.
 */
const reserveWrite = (store: Store, write: Write): boolean => {
  const length = measureWrite(write);
  if (length < MIN_RESERVED_LENGTH || !canGrow(write)) return true;
  const [writeCount, now] = [getWriteCount(store), performance.now()];
  let underWay = writesUnderWay.get(store);
  if (underWay === undefined || now - underWay.admittedAt > REQUEST_DEADLINE_MS.value) {
    underWay = { lengths: [], totalLength: 0, writeCount, admittedAt: now };
    writesUnderWay.set(store, underWay);
  }
  for (const applied of underWay.lengths.splice(0, writeCount - underWay.writeCount))
    underWay.totalLength -= applied;
  underWay.writeCount = writeCount;
  if (getKeys(store).bytes + underWay.totalLength >= (1 + MAX_OVERSHOOT) * MAX_STORE_BYTES)
    return false;
  underWay.lengths.push(length);
  underWay.totalLength += length;
  underWay.admittedAt = now;
  return true;
};

const toMiB = (bytes: number): number => Math.round(bytes / 2 ** 20);

/** Returns the write to log, or the reason to refuse it. */
export const admitWrite = <W extends Write>(
  store: Store,
  write: W,
  context: AdmitContext,
): W | string => {
  const { bytes } = getKeys(store);
  if (bytes >= MAX_STORE_BYTES && canGrow(write))
    return `the store is full: it holds ${toMiB(bytes)} MiB, and this node's memory allows ${toMiB(MAX_STORE_BYTES)} MiB. Delete keys, or restart the nodes with a larger --max-old-space-size in NODE_OPTIONS`;
  if (write.rewind !== undefined) return "rewind: only a node may set this field";
  if (write.calls !== undefined && !reservePadding(store, write.calls))
    return `the padding of this and other recent SETRANGE commands may not fit into the ${toMiB(MAX_STORE_BYTES)} MiB that this node's memory allows. Send fewer of them, or try again later`;
  if (!reserveWrite(store, write))
    return `the store is full if the writes that are under way add to it: this node's memory allows ${toMiB(MAX_STORE_BYTES)} MiB. Send fewer large writes at once, or delete keys`;
  const aheadMs = getTime(store) - (write.now ?? Number.POSITIVE_INFINITY);
  if (aheadMs <= MAX_CLOCK_SKEW_MS || !context.isClockConfirmed) return write;
  context.warn(
    `the store's time is ${Math.round(aheadMs / 1_000)} s ahead of the clock, because a clock was wrong. It is set back now. Keys that were written meanwhile expire that much later.`,
  );
  return { ...write, rewind: true };
};
