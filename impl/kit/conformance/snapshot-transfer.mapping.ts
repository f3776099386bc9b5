// Helpers for mappings of protocols whose snapshots may be sent in parts.

import { type SavedReplica, STREAMED } from "../log/snapshots.ts";
import type { PartMessage } from "../machine/outgoing-transfer.ts";
import type { Tagged } from "../schema.ts";

/** Returns the protocol's own message if this is the last part of a transfer, or else `message`. */
export const unwrapTransfer = <M extends Tagged>(message: M): M =>
  message.type === "SnapshotPart"
    ? ((message as Tagged as PartMessage<M>).message ?? message)
    : message;

/** Whether a message only stands for earlier parts. Those are compared once they are installed. */
export const isStreamed = ({ answered }: SavedReplica): boolean => answered === STREAMED.answered;
