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

export interface Held {
  readonly copy: Copy;
  /** Where the log says so: it outlives a crash once the log is durable up to here. */
  readonly lsn: Lsn;
  /** The replica takes no copy older than this, for the sake of a change that depends on what it held. */
  readonly promised?: Version;
}

export type Copies = Buckets<Held>;

export const heldOf = (copies: Copies, key: string): Held | undefined => getValue(copies, key);

export const copiesOf = (held: Iterable<readonly [key: string, held: Held]>): Copies =>
  createBuckets(held);

/** Those, and this one. */
export const withHeld = (copies: Copies, key: string, held: Held): Copies =>
  copyWithValue(copies, key, held);

export const keysAfter = (copies: Copies, after: string | null, most: number): string[] =>
  namesAfter(copies, after, most);

/** All that is held. */
export const entriesOf = (copies: Copies): ({ readonly key: string } & Omit<Held, "lsn">)[] =>
  bucketEntries(copies).map(([key, { copy, promised }]) => ({
    key,
    copy,
    ...(promised && { promised }),
  }));
