// The kit's own metadata about a replica. It is stored in the table of sessions, under an id
// that no client has, so that the snapshots of every protocol and every release include it.
import type { Replica } from "./replica.ts";
import type { Manifest } from "./snapshot-parts.ts";

export const METADATA_SESSION = "";

export interface Metadata {
  /** The active version of the state machine. See versions.ts. */
  version?: number;
  /** Set once an upgrade with `strict` has run. */
  strict?: true;
  periods?: Periods;
  evictions?: Evictions;
  /** Only a saved replica has this. */
  manifest?: Manifest;
}

/** Tracks which sessions are idle, so that log/sessions.ts can drop their results. */
export interface Periods {
  number: number;
  /** The net number of results added in this period. */
  grown: number;
  /** The sessions that were used in this period, and in the one before. */
  used: string[];
  usedBefore: string[];
}

/** A replica's summary of all sessions that it has evicted. */
export interface Evictions {
  readonly rounds: number;
  readonly count: number;
  /** Every evicted client was born before this. */
  readonly minBirth: number;
}

export type SessionHolder = Pick<Replica, "answered">;

export const getMetadata = ({ answered }: SessionHolder): Metadata | undefined =>
  answered[METADATA_SESSION] as Metadata | undefined;

/** Returns the metadata for editing in place. */
export const getOrCreateMetadata = ({ answered }: SessionHolder): Metadata =>
  (answered[METADATA_SESSION] ??= {}) as Metadata;

/** Leaves the old object unchanged, since a copy of the table may share it. */
export const replaceMetadata = ({ answered }: SessionHolder, metadata: Metadata): void => {
  if (Object.keys(metadata).length === 0) delete answered[METADATA_SESSION];
  else answered[METADATA_SESSION] = metadata as Replica["answered"][string];
};
