// A cluster's lineage lists the incarnations of its first nodes. Peers pass it on whenever they meet,
// so two nodes that have never met can tell their own cluster from another one of the same name.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isMatching, P } from "ts-pattern";
import { replaceFile } from "../wal/files.ts";
import { realFiles } from "../wal/real-files.ts";

/** The name starts with a dot, because the log rejects any other unknown file in its folder. */
const LINEAGE_FILE = ".lineage.json";

/** The list travels in each hello. The oldest entries stay, since most nodes know those. */
const MAX_INCARNATIONS = 16;

export interface Lineage {
  list(): readonly string[];
  /** Adds the lineage of a peer that was accepted. */
  merge(other: readonly string[]): void;
  /** Resolves when all updates have been written, or have failed to be. */
  written(): Promise<void>;
}

/** `known` has the incarnations of this node, and of the peers that it has met. */
export const openLineage = (data: string, known: readonly string[]): Lineage => {
  let stored = readLineage(data);
  let writing = Promise.resolve();
  const write = (): Promise<void> =>
    replaceFile(realFiles, data, LINEAGE_FILE, Buffer.from(JSON.stringify(stored))).catch(() => {
      // The log reports a disk that is full or missing.
    });
  return {
    list: () => unite(stored, known),
    merge: (other) => {
      const merged = unite(stored, other, known);
      if (merged.length === stored.length) return;
      stored = merged;
      writing = writing.then(write);
    },
    written: () => writing,
  };
};

/** Returns the incarnations that a folder's node knows to be of its cluster, its own included. */
export const listIncarnations = (
  data: string,
  own: string,
  peers: Iterable<string>,
): readonly string[] => [...new Set([own, ...peers, ...readLineage(data)])];

const unite = (...lists: (readonly string[])[]): readonly string[] =>
  [...new Set(lists.flat())].slice(0, MAX_INCARNATIONS);

/** A missing or damaged file is rebuilt from the peers. */
const readLineage = (data: string): readonly string[] => {
  try {
    const json: unknown = JSON.parse(readFileSync(join(data, LINEAGE_FILE), "utf8"));
    return isMatching(P.array(P.string), json) ? json : [];
  } catch {
    return [];
  }
};
