// How much of the log fits into one message.
import { estimateSize } from "../size-of.ts";
import { countAt, type Entry, entriesFrom, type Log, lastIndex } from "./log.ts";

/** Characters of a message, roughly: in UTF-8 three times as many bytes at most, and a frame has 16 MiB. */
const MAX_BATCH_SIZE = 2 ** 22;

/** Some entries from an index on, at least one if there is one. */
export const batchFrom = (log: Log, index: number, most: number): Entry[] => {
  let end = index;
  for (let left = most; left > 0 && end <= lastIndex(log); end++) left -= countAt(log, end);
  return limitToMessageSize(entriesFrom(log, index, end - index));
};

/** As many of them as fit into one message, at least one if there is one. */
export const limitToMessageSize = <E extends Pick<Entry, "command" | "bundle">>(
  entries: E[],
): E[] => {
  let size = 0;
  const end = entries.findIndex(
    ({ command, bundle }, i) => (size += estimateSize(bundle ?? command)) > MAX_BATCH_SIZE && i > 0,
  );
  return end < 0 ? entries : entries.slice(0, end);
};
