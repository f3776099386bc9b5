// A host is one node as an immutable value: its core's state, its disk, its timers, and the effects
// that wait for the disk. The transition system and the simulator share it, so they agree on what
// survives a crash.
import type { Effect, Lsn, NodeId, Protocol } from "./core.ts";

/** A simulated node with its disk. It is either running or crashed. */
export type Host<P extends Protocol> = UpHost<P> | DownHost<P>;

/** A simulated node that is running. */
export interface UpHost<P extends Protocol> {
  readonly up: true;
  readonly core: P["state"];
  readonly disk: Disk<P>;
  /** Sends, replies and discards that wait for the disk, in the order the core returned them. */
  readonly held: readonly DeferredEffect<P>[];
  /** The armed timers, with their intervals in milliseconds. */
  readonly timers: ArmedTimers<P>;
  /** A choice that must be answered before the core gets any other input. */
  readonly choice: Choice | undefined;
}

/** A crashed node. Only its disk remains, with no pending records. */
export interface DownHost<P extends Protocol> {
  readonly up: false;
  readonly core: undefined;
  readonly disk: Disk<P>;
  readonly held: readonly [];
  readonly timers: ArmedTimers<P>;
  readonly choice: undefined;
}

export interface Disk<P extends Protocol> {
  /** The log is durable up to here. */
  readonly lsn: Lsn;
  /** The durable records. The last has the number `lsn`. */
  readonly records: readonly P["record"][];
  /** Records that are appended but not durable, from `lsn + 1`. A crash keeps a prefix of them. */
  readonly pending: readonly P["record"][];
  /** Records up to here are obsolete. A disk that keeps them may pass some or all to `boot`. */
  readonly discarded: Lsn;
}

export type ArmedTimers<P extends Protocol> = Readonly<
  Partial<Record<P["timer"], readonly [min: number, max: number]>>
>;

export interface Choice {
  readonly label: string;
  readonly of: number;
}

/** The effect that sends a message to another node. */
export type SendEffect<P extends Protocol> = Extract<Effect<P>, { readonly kind: "send" }>;
/** The effect that sends a result to a client. */
export type ReplyEffect<P extends Protocol> = Extract<Effect<P>, { readonly kind: "reply" }>;
export type DiscardEffect<P extends Protocol> = Extract<Effect<P>, { readonly kind: "discard" }>;
/** An effect that may have to wait for the disk. */
export type DeferredEffect<P extends Protocol> = SendEffect<P> | ReplyEffect<P> | DiscardEffect<P>;
/** An effect that leaves the node. */
export type OutgoingEffect<P extends Protocol> = SendEffect<P> | ReplyEffect<P>;

/** The result of one transition of a host. */
export interface HostStep<P extends Protocol> {
  readonly host: UpHost<P>;
  /** The messages and replies that leave now, in order, including ones that were deferred. */
  readonly leaving: readonly OutgoingEffect<P>[];
  /** All effects that the core returned in this step, including those that wait for the disk. */
  readonly effects: readonly Effect<P>[];
}

/** The number of the last record that was appended, durable or not. */
export const lastLsn = <P extends Protocol>(disk: Disk<P>): Lsn => disk.lsn + disk.pending.length;

/** The number of the first record on the disk, or of the next record if the disk holds none. */
export const firstLsn = <P extends Protocol>(disk: Disk<P>): Lsn =>
  disk.lsn - disk.records.length + 1;

/** A disk that was never written to. */
export const emptyDisk: Disk<never> = Object.freeze({
  lsn: 0,
  records: Object.freeze([]),
  pending: Object.freeze([]),
  discarded: 0,
});

/** Creates the disk of a node that replaces a lost one. It holds only this record. */
export const createReplacementDisk = <P extends Protocol>(record: P["record"]): Disk<P> => ({
  ...emptyDisk,
  lsn: 1,
  records: [record],
});

/** The nodes of a cluster, each with its configuration. */
export type Configs<P extends Protocol> = Readonly<Record<NodeId, P["config"]>>;
