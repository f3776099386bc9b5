// The parts of a streamed snapshot, and what their receiver builds from them. log/snapshots.ts
// writes and reads the parts, and log/snapshot-transfer.ts sends them.
import type { NodeId } from "../../runtime/core.ts";
import { defineLimit } from "../../runtime/limit.ts";
import type { Tagged } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import type { Alias } from "./capture.ts";
import type { Repair } from "./repairs.ts";

export interface SnapshotPart {
  readonly type: "SnapshotPart";
  readonly at: number;
  readonly text: string;
}

/** A snapshot is given up if its next part takes longer than this. It allows for a slow link. */
export const MAX_PART_INTERVAL_MS = defineLimit("snapshots.maxPartIntervalMs", 120_000, {
  tiny: 10_000,
});

/** Says that the sessions of a snapshot up to each position were last used by that Unix time. */
export type SessionTimes = readonly (readonly [position: number, seconds: number])[];

/** Describes a saved state. It is stored in the replica's metadata, where all releases keep it. */
export interface Manifest {
  readonly version: number;
  /** The fields of the machine's initial state. */
  readonly fields: readonly string[];
  readonly aliases: readonly Alias[];
  /** Earlier releases wrote none. In a streamed snapshot, later parts add to them. */
  readonly repairs?: Repair[];
  /** Only running nodes write these, and earlier releases ignore them. */
  readonly sessionTimes?: SessionTimes;
}

/** A replica that is being built from logged parts, beside the one that still serves. */
export interface PartialReplica {
  readonly active: AnyStateMachine;
  readonly manifest: Manifest;
  readonly isChunked: boolean;
  readonly state: { root: unknown };
  readonly answered: Record<string, Record<number, Tagged>>;
  /** The number of parts so far, which is also the `at` of the next one. */
  parts: number;
  /** The time of the last part, and the serving replica's index then. */
  updatedAt: number;
  index?: number | undefined;
}

/**
 * The receiver's side of a transfer. It begins as `receiving`, and ends in one of the other states.
 *
 * - `receiving`: The partial replica holds exactly the first parts of this transfer, and they are
 *   all in the log after the last checkpoint's beginning.
 * - `complete`: The protocol has got its message. It never gets it again, and there is no partial
 *   replica. Repeated parts are only acknowledged.
 * - `abandoned`: The next part took too long, and the partial replica was discarded. Later parts
 *   are rejected, but a repeated first part begins the transfer again.
 *
 * A restart forgets the transfer. It rebuilds the partial replica from the log, but nothing can
 * continue that.
 */
export interface IncomingTransfer {
  readonly id: string;
  readonly from: NodeId;
  state: "receiving" | "complete" | "abandoned";
}
