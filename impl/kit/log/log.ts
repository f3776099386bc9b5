// The log in memory. Its beginning is dropped once it is committed: then the state machine stands for it.

import type { NodeId, Member as Place } from "../../runtime/core.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import { estimateSize } from "../values.ts";

export interface Member extends Place {
  /** Whoever joins has no vote until it has caught up. */
  readonly votes: boolean;
  /** The member that leaves once this one has a vote. */
  readonly replaces?: NodeId | undefined;
}

export interface Configuration {
  /** Of the entry that says it; 0 for the first members, and less as long as no disk says who they are. */
  readonly index: number;
  readonly members: readonly Member[];
}

export interface Entry {
  readonly term: number;
  readonly request?: RequestId | undefined;
  readonly command?: Tagged | undefined;
  /** In place of one request: `count` of them. See bundle.ts. */
  readonly bundle?: string | undefined;
  readonly count?: number | undefined;
  /** Who belongs to the cluster from here on. */
  readonly members?: readonly Member[] | undefined;
}

/** The entry of one request. */
export interface RequestEntry extends Entry {
  readonly request: RequestId;
  readonly command: Tagged;
}

export interface Log {
  /** The last entry that was dropped. The first entry of all has index 1. */
  base: { index: number; term: number };
  entries: Entry[];
  /** What it says of the members: what is committed, and all that follows. Never empty. */
  configurations: Configuration[];
}

export const lastIndex = ({ base, entries }: Log): number => base.index + entries.length;

export const entryAt = ({ base, entries }: Log, index: number): Entry | undefined =>
  entries[index - base.index - 1];

/** The term of an entry; -1 where there is none, or no longer. */
export const termAt = (log: Log, index: number): number =>
  index === log.base.index ? log.base.term : (entryAt(log, index)?.term ?? -1);

export const entriesFrom = (
  { base, entries }: Log,
  index: number,
  most = entries.length,
): Entry[] => entries.slice(index - base.index - 1, index - base.index - 1 + most);

/** Limits count a bundle as the entries that it stands for. */
export const countAt = (log: Log, index: number): number => entryAt(log, index)?.count ?? 1;

/** The last index that is followed by at least `count` requests up to `end`. It may lie before the log. */
export const indexBefore = (log: Log, end: number, count: number): number => {
  let [index, left] = [end, count];
  while (left > 0 && index > log.base.index) left -= countAt(log, index--);
  return index - Math.max(0, left);
};

/** Puts entries after `prevLogIndex`. Whatever followed it is gone. */
export const replaceAfter = (log: Log, prevLogIndex: number, entries: readonly Entry[]): void => {
  log.entries.length = Math.max(0, prevLogIndex - log.base.index);
  while (
    log.configurations.length > 1 &&
    log.configurations[log.configurations.length - 1].index > prevLogIndex
  )
    log.configurations.pop();
  for (const entry of entries) {
    log.entries.push(entry);
    if (entry.members !== undefined)
      log.configurations.push({ index: lastIndex(log), members: entry.members });
  }
};

export const dropUpTo = (log: Log, index: number): void => {
  const term = termAt(log, index);
  log.entries = log.entries.slice(index - log.base.index);
  log.base = { index, term };
};

/** The entry before all those of the term that is wrong here, so that one refusal is enough for each term. */
export const indexBeforeConflict = (log: Log, index: number): number => {
  if (index > lastIndex(log)) return lastIndex(log);
  const wrong = termAt(log, index);
  let at = index;
  while (at > log.base.index && termAt(log, at) === wrong) at--;
  return at;
};

// How much of the log fits into one message.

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
