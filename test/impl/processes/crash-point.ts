// A crash point is a log record and a stage of its write at which a node kills itself.

export const MOMENTS = [
  /** The core has requested the append, but nothing is written. */
  "requested",
  /** Half of its frame is in the file. */
  "torn",
  /** All of it is in the file, which is not synced. */
  "written",
  /** The record is on disk, but no message that depends on it has been sent. */
  "synced",
  /** The messages that waited for the record have been sent. */
  "sent",
] as const;

export interface CrashPoint {
  /** The type of the record. */
  readonly record: string;
  readonly moment: (typeof MOMENTS)[number];
}

/** Sent by the test to the node's process. */
export interface ParentMessage {
  readonly crashAt: CrashPoint;
}
export type ChildMessage = { readonly ready: true } | { readonly armed: true };
