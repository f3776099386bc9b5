// The copies of a replica, by key.
import type { z } from "zod";
import type { Frozen } from "../../kit/schema.ts";
import {
  type Buckets,
  bucketEntries,
  copyWithValue,
  createBuckets,
  getValue,
  namesAfter,
} from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import type { copy, version } from "./schema.ts";

// What is kept of a key: its value, and the version as which it was written.

export type Version = Frozen<z.infer<typeof version>>;
export type Copy = Frozen<z.infer<typeof copy>>;

/** Null stands for no value. */
export const createCopy = (version: Version, value: string | null): Copy =>
  value === null ? { version, value: "", deleted: true } : { version, value };

export const getCopyValue = (copy: Copy | null): string | null =>
  copy === null || copy.deleted ? null : copy.value;

/** Negative when the one comes first. By the counters, and where these are equal by the writers. */
export const compareVersions = (one: Version, other: Version): number =>
  one.counter - other.counter ||
  (one.node === other.node ? 0 : one.node < other.node ? -1 : 1) ||
  one.start - other.start ||
  one.operation - other.operation;

/** What a replica holds of a key that nobody wrote, once it has promised something of it. */
export const ABSENT: Copy = {
  version: { counter: 0, node: "", start: 0, operation: 0 },
  value: "",
  deleted: true,
};

/** Whether the one is a newer copy than the other; null is what there is before anything is written. */
export const isNewer = (one: Copy | null, other: Copy | null): boolean =>
  one !== null && (other === null || compareVersions(one.version, other.version) > 0);

export const maxVersion = (
  one: Version | undefined,
  other: Version | undefined,
): Version | undefined =>
  one === undefined || (other !== undefined && compareVersions(other, one) > 0) ? other : one;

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
