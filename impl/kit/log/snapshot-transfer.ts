// Sends a replica to a peer, for any protocol with a message that holds a whole snapshot.
//
// A large replica goes in parts, which the receiver logs. The last part carries the protocol's own
// message, so to the protocol, a transfer is one message that took a long time to arrive.
//
// The states of a transfer, and what holds in each, are listed in machine/outgoing-transfer.ts for
// the sender and in machine/snapshot-parts.ts for the receiver.

import { z } from "zod";
import type { NodeId } from "../../runtime/core.ts";
import { natural } from "../fields.ts";
import { UnsavableStateError } from "../machine/capture.ts";
import {
  OutgoingTransfer,
  type PartAck,
  type PartMessage,
  type SnapshotOffer,
} from "../machine/outgoing-transfer.ts";
import {
  getContext,
  getObserver,
  type MachineFinder,
  type Replica,
  type ReplicaObserver,
} from "../machine/replica.ts";
import type { SnapshotPart } from "../machine/snapshot-parts.ts";
import type { SendTiming } from "../protocol.ts";
import type { FieldTypes, Tagged } from "../schema.ts";
import { deepCopy } from "../values.ts";
import {
  captureReplica,
  countReceivedParts,
  discardParts,
  isReceivingSnapshot,
  STREAMED,
  saveReplica,
} from "./snapshots.ts";

/** Returns the messages of a transfer. `fields` are those of the protocol's snapshot message. */
export const transferMessages = <T extends string, F extends FieldTypes>(type: T, fields: F) => ({
  SnapshotPart: {
    id: z.string(),
    at: natural,
    text: z.string(),
    /** Only the last part has it. */
    message: z.object({ type: z.literal(type), ...fields }).optional(),
  },
  /** `next` is the part that the receiver needs, or null if it does not want this snapshot. */
  SnapshotPartAck: { id: z.string(), next: natural.nullable() },
});

/** The members that a node needs for transfers. */
interface TransferNode extends MachineFinder {
  readonly state: Replica;
  send(to: NodeId, message: never, when?: SendTiming): void;
  append(record: SnapshotPart): unknown;
}

type Saved = { readonly machine: unknown; readonly answered: unknown };

// The sender.

/** The wait before an unsavable state is inspected again. */
const RETRY_MS = 1_000;

const toTiming = (isEarly = false): SendTiming | undefined =>
  isEarly ? { early: true } : undefined;

/** Returns the transfers that are under way or have just ended, and forgets the others. */
const getTransfers = (replica: Replica): Map<NodeId, OutgoingTransfer> => {
  const { outgoing } = getContext(replica);
  for (const [to, transfer] of outgoing) if (transfer.isObsolete) outgoing.delete(to);
  return outgoing;
};

/**
 * Returns the index up to which to drop the log, if the protocol would drop it up to `wanted`. The
 * entries after a snapshot that is being sent stay for its receiver, as long as they fit in memory.
 * If members can leave, pass `isMember`, so that nothing stays for one that has left.
 */
export const chooseLogBase = (
  replica: Replica,
  wanted: number,
  isMember: (id: NodeId) => boolean = () => true,
): number => {
  const observer = getObserver(replica);
  if (observer === undefined) return wanted;
  let base = wanted;
  for (const [to, { offer }] of getTransfers(replica))
    if (offer.index >= observer.minLogBase && isMember(to)) base = Math.min(base, offer.index);
  return Math.max(base, observer.minLogBase);
};

/**
 * Call this repeatedly while a peer needs the replica. It returns a small replica for the caller to
 * send. For a large one it starts or continues a transfer, which ends with the result of
 * `createMessage`. It also returns undefined if the state cannot be saved.
 */
export const offerSnapshot = (
  node: TransferNode,
  to: NodeId,
  offer: SnapshotOffer,
  createMessage: (saved: Saved) => Tagged,
): Saved | undefined => {
  const { state } = node;
  const observer = getObserver(state);
  if (offer.onlyIfOverdue && !(observer && getContext(state).outgoing.get(to)?.isLastPartOverdue))
    return undefined;
  if (observer === undefined) return saveReplica(state, node.findMachine?.(state));
  const { environment } = observer;
  if (environment.clock.monotonicMs() - getContext(state).unsavableAt < RETRY_MS) return undefined;
  return catchUnsavable(state, observer, () => {
    const transfers = getTransfers(state);
    let transfer = transfers.get(to);
    if (transfer === undefined || !transfer.canContinue(offer)) {
      const { maxResentSize, maxUnstreamedSize } = environment.sizes;
      const maxSize = observer.streamingPeers.has(to) ? maxResentSize : maxUnstreamedSize;
      const captured = captureReplica(state, observer.machine, maxSize);
      if ("saved" in captured) return captured.saved;
      const message = deepCopy(createMessage(STREAMED));
      transfer = new OutgoingTransfer(deepCopy(offer), captured.parts, message, environment);
      transfers.set(to, transfer);
    }
    transfer.isEarly = offer.early ?? false;
    transfer.advance(
      (part) => node.send(to, part as never, toTiming(offer.early)),
      deepCopy(offer.leadership),
    );
    return undefined;
  });
};

/** Like `offerSnapshot`, but sends a small replica itself. Returns whether it did. */
export const sendSnapshot = <N extends TransferNode>(
  node: N,
  to: NodeId,
  offer: SnapshotOffer,
  createMessage: (saved: Saved) => NoInfer<Parameters<N["send"]>[1]>,
): boolean => {
  const saved = offerSnapshot(node, to, offer, createMessage as (saved: Saved) => Tagged);
  if (saved !== undefined) node.send(to, createMessage(saved) as never, toTiming(offer.early));
  return saved !== undefined;
};

/** The supervisor has raised an alarm, and the node goes on. */
const catchUnsavable = <T>(
  replica: Replica,
  { environment }: ReplicaObserver,
  run: () => T,
): T | undefined => {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof UnsavableStateError)) throw error;
    const context = getContext(replica);
    context.unsavableAt = environment.clock.monotonicMs();
    context.outgoing.clear();
    return undefined;
  }
};

/** Handles the acknowledgement of a snapshot part, and sends the parts that may follow it. */
export const handleSnapshotPartAck = (node: TransferNode, ack: PartAck, from: NodeId): void => {
  const { observer, outgoing } = getContext(node.state);
  const transfer = outgoing.get(from);
  if (observer === undefined || transfer === undefined) return;
  catchUnsavable(node.state, observer, () =>
    transfer.handleAck((part) => node.send(from, part as never, toTiming(transfer.isEarly)), ack),
  );
};

// The receiver.

/**
 * Logs a part. After the last one, it passes the protocol's own message to `deliver`. `leader` is
 * the node that this one follows, if any.
 */
export const handleSnapshotPart = <M>(
  node: TransferNode,
  { id, at, text, message }: PartMessage<M>,
  from: NodeId,
  leader: NodeId | null,
  deliver: (message: M) => void,
): void => {
  const { state } = node;
  const acknowledge = (next: number | null) =>
    node.send(from, { type: "SnapshotPartAck", id, next } as never);
  const context = getContext(state);
  let current = context.incoming;
  if (current?.id !== id || current.state === "abandoned") {
    // Several nodes may offer a snapshot at once. Only the leader may interrupt another.
    const isBusy =
      current !== undefined &&
      current.from !== from &&
      from !== leader &&
      isReceivingSnapshot(state);
    if (at > 0 || isBusy) return acknowledge(null);
    discardParts(state);
    current = context.incoming = { id, from, state: "receiving" };
  }
  const next = countReceivedParts(state);
  if (current.state === "complete" || at < next) return acknowledge(at + 1);
  // A part was lost, which the sender will notice.
  if (at > next) return acknowledge(next);
  node.append({ type: "SnapshotPart", at, text });
  if (message !== undefined) {
    current.state = "complete";
    deliver(message);
    // The protocol may have had no use for the snapshot.
    discardParts(state);
  }
  acknowledge(at + 1);
};
