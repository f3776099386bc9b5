// The writes that a coordinator has chosen versions for: a client that asks again asks for the same write. They are in the log,
// and outlive a restart. The latest alone are kept, in two generations.
import {
  type Buckets,
  bucketEntries,
  copyWithValue,
  getValue,
  setValueInPlace,
} from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { fingerprintText } from "../../runtime/fnv1a.ts";
import type { Version } from "./copies.ts";
import type { KeyCommand, StoreRecord } from "./schema.ts";

export interface Write {
  readonly session: string;
  readonly seq: number;
  readonly version: Version;
  /** Of the command, which is asked for again with its value. */
  readonly digest: string;
  /** Where the log says so. */
  readonly lsn: Lsn;
  /** As many replicas as it asked for have stored it. The log does not say so. */
  readonly isStored: boolean;
}

/** By sessions, and stretches of their numbers: what a session writes comes together, and is few. */
type Generation = Buckets<readonly Write[]>;

export interface Writes {
  readonly young: Generation;
  readonly old: Generation;
  /** How many each holds. */
  readonly sizes: { readonly young: number; readonly old: number };
}

type RequestKey = Pick<Write, "session" | "seq">;
export type WriteRecord = Extract<StoreRecord, { type: "Write" }>;

const REQUESTS_PER_BUCKET = 16;
const getBucketName = ({ session, seq }: RequestKey): string =>
  `${Math.floor(seq / REQUESTS_PER_BUCKET)} ${session}`;

const isSameRequest = (one: RequestKey, other: RequestKey): boolean =>
  one.seq === other.seq && one.session === other.session;

export const findWrite = ({ young, old }: Writes, asked: RequestKey): Write | undefined => {
  const name = getBucketName(asked);
  const isIt = (write: Write) => isSameRequest(write, asked);
  return getValue(young, name)?.find(isIt) ?? getValue(old, name)?.find(isIt);
};

/** Those, and this one: a new one, or more of one that is known. */
export const withWrite = (
  { young, old, sizes }: Writes,
  write: Write,
  most: number,
  set = copyWithValue,
): Writes => {
  const name = getBucketName(write);
  const stretch = getValue(young, name) ?? [];
  const at = stretch.findIndex((one) => isSameRequest(one, write));
  if (at >= 0) return { young: set(young, name, stretch.with(at, write)), old, sizes };
  if (sizes.young >= most)
    return {
      young: copyWithValue({}, name, [write]),
      old: young,
      sizes: { young: 1, old: sizes.young },
    };
  return {
    young: set(young, name, [...stretch, write]),
    old,
    sizes: { young: sizes.young + 1, old: sizes.old },
  };
};

/** What a log says of them. */
export const replayWrites = (records: Iterable<WriteRecord>, most: number): Writes => {
  let writes: Writes = { young: {}, old: {}, sizes: { young: 0, old: 0 } };
  for (const record of records)
    writes = withWrite(writes, createWrite(record, 0), most, setValueInPlace);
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

/** The older generation first. */
export const listWrites = ({ young, old }: Writes): readonly Write[] =>
  [...bucketEntries(old), ...bucketEntries(young)].flatMap(([, stretch]) => stretch);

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

/** What tells commands apart: a client that has numbered two alike by mistake finds out. */
export const hashCommand = (command: KeyCommand): string => {
  const { type, key, r = "", w = "" } = command;
  return fingerprintText(`${type} ${r} ${w} ${key.length} ${key}${formatValues(command)}`);
};

const formatValues = (command: KeyCommand): string => {
  if (command.type === "put") return command.value;
  return command.type === "cas" ? JSON.stringify([command.expected, command.value]) : "";
};
