// Remembers the version that a coordinator chose for each write, so that a retry is the same write.
// The entries are logged and survive a restart. Only recent ones are kept, in two generations: when
// the young one is full, it replaces the old one.
import {
  type Buckets,
  bucketEntries,
  copyWithValue,
  getValue,
  setValueInPlace,
} from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { fingerprintText } from "../../runtime/fnv1a.ts";
import { defineLimit } from "../../runtime/limit.ts";
import type { Version } from "./copies.ts";
import type { KeyCommand, StoreRecord } from "./schema.ts";

export interface Write {
  readonly session: string;
  readonly seq: number;
  readonly version: Version;
  /** A hash of the command. The value is not stored, because a retry carries it again. */
  readonly digest: string;
  /** The LSN of the write's record. */
  readonly lsn: Lsn;
  /** Whether a write quorum has stored it. This is not logged. */
  readonly isStored: boolean;
  /** The `minRead` of its result, which a retry gets too. This is not logged. */
  readonly minRead?: number;
}

/** Writes grouped by session and by runs of sequence numbers, which keeps each group small. */
type Generation = Buckets<readonly Write[]>;

export interface Writes {
  readonly young: Generation;
  readonly old: Generation;
  /** Number of writes in each generation. */
  readonly sizes: { readonly young: number; readonly old: number };
}

type RequestKey = Pick<Write, "session" | "seq">;
export type WriteRecord = Extract<StoreRecord, { type: "Write" }>;

const REQUESTS_PER_BUCKET = defineLimit("quorum-store.requestsPerBucket", 16, { tiny: 1 });
const getBucketName = ({ session, seq }: RequestKey): string =>
  `${Math.floor(seq / REQUESTS_PER_BUCKET.value)} ${session}`;

const isSameRequest = (one: RequestKey, other: RequestKey): boolean =>
  one.seq === other.seq && one.session === other.session;

export const findWrite = ({ young, old }: Writes, request: RequestKey): Write | undefined => {
  const name = getBucketName(request);
  const matches = (write: Write) => isSameRequest(write, request);
  return getValue(young, name)?.find(matches) ?? getValue(old, name)?.find(matches);
};

/** Adds or updates a write. `capacity` is the size of one generation. */
export const withWrite = (
  { young, old, sizes }: Writes,
  write: Write,
  capacity: number,
  set = copyWithValue,
): Writes => {
  const name = getBucketName(write);
  const group = getValue(young, name) ?? [];
  const index = group.findIndex((one) => isSameRequest(one, write));
  if (index >= 0) return { young: set(young, name, group.with(index, write)), old, sizes };
  if (sizes.young >= capacity)
    return {
      young: copyWithValue({}, name, [write]),
      old: young,
      sizes: { young: 1, old: sizes.young },
    };
  return {
    young: set(young, name, [...group, write]),
    old,
    sizes: { young: sizes.young + 1, old: sizes.old },
  };
};

/** Rebuilds the table from log records. */
export const replayWrites = (records: Iterable<WriteRecord>, capacity: number): Writes => {
  let writes: Writes = { young: {}, old: {}, sizes: { young: 0, old: 0 } };
  for (const record of records)
    writes = withWrite(writes, createWrite(record, 0), capacity, setValueInPlace);
  return writes;
};

export const createWrite = (
  { session, seq, version, digest }: Omit<WriteRecord, "type">,
  lsn: Lsn,
  isStored = false,
): Write => ({
  session,
  seq,
  version,
  digest,
  lsn,
  isStored,
});

/** Returns all writes, the old generation first. */
export const listWrites = ({ young, old }: Writes): readonly Write[] =>
  [...bucketEntries(old), ...bucketEntries(young)].flatMap(([, group]) => group);

export const toWriteRecord = ({
  session,
  seq,
  version,
  digest,
}: Omit<Write, "lsn" | "isStored">): WriteRecord => ({
  type: "Write",
  session,
  seq,
  version,
  digest,
});

/** Hashes a command, to detect a client that reuses a sequence number for a different one. */
export const hashCommand = (command: KeyCommand): string => {
  const { type, key, r = "", w = "" } = command;
  return fingerprintText(`${type} ${r} ${w} ${key.length} ${key}${formatValues(command)}`);
};

const formatValues = (command: KeyCommand): string => {
  if (command.type === "put") return command.value;
  return command.type === "cas" ? JSON.stringify([command.expected, command.value]) : "";
};
