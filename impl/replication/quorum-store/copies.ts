// The copies of a replica, by key.
import {
  type Buckets,
  bucketEntries,
  copyWithValue,
  createBuckets,
  getValue,
  namesAfter,
} from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import type { Copy, Version } from "./version.ts";

export interface StoredCopy {
  readonly copy: Copy;
  /** Where the log says so: it outlives a crash once the log is durable up to here. */
  readonly lsn: Lsn;
  /** The replica takes no copy older than this, for the sake of a change that depends on what it held. */
  readonly promised?: Version;
}

export type Copies = Buckets<StoredCopy>;

export const getStored = (copies: Copies, key: string): StoredCopy | undefined =>
  getValue(copies, key);

export const createCopies = (held: Iterable<readonly [key: string, held: StoredCopy]>): Copies =>
  createBuckets(held);

/** Those, and this one. */
export const withStored = (copies: Copies, key: string, held: StoredCopy): Copies =>
  copyWithValue(copies, key, held);

export const listKeysAfter = (copies: Copies, after: string | null, most: number): string[] =>
  namesAfter(copies, after, most);

/** All that is held. */
export const listCopies = (
  copies: Copies,
): ({ readonly key: string } & Omit<StoredCopy, "lsn">)[] =>
  bucketEntries(copies).map(([key, { copy, promised }]) => ({
    key,
    copy,
    ...(promised && { promised }),
  }));
