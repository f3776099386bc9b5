// Finds how much of the heap a node can fill with data.
import { getHeapStatistics } from "node:v8";

const MIB = 2 ** 20;

/** Room for the loaded code, and for the log since the last checkpoint, which a restore replays. */
const RESERVED_BYTES = 32 * MIB;

const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=([1-9]\d*)/g;

/**
 * V8's heap limit includes the young generation, which holds no lasting data and does not shrink
 * with `--max-old-space-size`. So that flag counts instead, if it is set.
 */
export const getUsableHeapBytes = (): number => {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  const oldSpaceMiB = Number([...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1] ?? Infinity);
  const bytes = Math.min(getHeapStatistics().heap_size_limit, oldSpaceMiB * MIB);
  return Math.max(bytes - RESERVED_BYTES, bytes / 4);
};
