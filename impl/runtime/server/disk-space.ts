// Tells an operator how much space a node with a full disk needs.
import { LogError } from "../wal/log-error.ts";
import { readFreeBytes } from "../wal/real-files.ts";

const MIB = 2 ** 20;

/** The node did not begin a write that would have filled the disk. */
class LackOfSpaceError extends LogError {}

const describeNeed = (neededBytes: number, freeBytes: number): string => {
  const [needed, free] = [Math.ceil(neededBytes / MIB), Math.floor(freeBytes / MIB)];
  // A quota can make a write fail although the disk has room.
  const present = free < needed ? `, and has ${free} MiB` : "";
  return `To compact its log, the node needs ${needed} MiB of free space${present}. Do not delete files of the log.`;
};

/** @throws LogError if the disk of `data` has less room than that. */
export const requireFreeSpace = (data: string, neededBytes: number): void => {
  const freeBytes = readFreeBytes(data);
  if (freeBytes >= neededBytes) return;
  throw new LackOfSpaceError(
    "disk-full",
    `The disk of ${data} is too full. ${describeNeed(neededBytes, freeBytes)} Free more space, and start the node again. Nothing is lost.`,
  );
};

/** Whether an error is that of a full disk, and does not say yet how much space is needed. */
export const lacksNeededSpace = (error: unknown): error is LogError =>
  error instanceof LogError && error.code === "disk-full" && !(error instanceof LackOfSpaceError);

export const addNeededSpace = (error: LogError, data: string, neededBytes: number): LogError =>
  new LackOfSpaceError(
    error.code,
    `${error.message} ${describeNeed(neededBytes, readFreeBytes(data))}`,
    error,
  );
