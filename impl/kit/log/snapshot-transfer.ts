// Sends a replica to a peer, for any protocol with a message that holds a whole snapshot.
//
// A large replica goes in parts, which the receiver logs. part-sender.ts paces them. The last part
// carries the protocol's own message, so to the protocol, a transfer is one message that took a long
// time to arrive.

import { z } from "zod";
import type { NodeId } from "../../runtime/core.ts";
import { isDeepEqual } from "../../runtime/plain-data.ts";
import { natural } from "../fields.ts";
import { UnsavableStateError } from "../machine/capture.ts";
import { getObserver, type MachineFinder, type Replica } from "../machine/replica.ts";
import type { FieldTypes, Tagged } from "../schema.ts";
import { deepCopy } from "../values.ts";
import { MAX_RESENT_SIZE, MAX_UNSTREAMED_SIZE } from "./limits.ts";
import { type PartAck, type PartMessage, PartSender } from "./part-sender.ts";
import {
  captureReplica,
  countReceivedParts,
  discardParts,
  isReceivingSnapshot,
  MAX_PART_INTERVAL_MS,
  type SnapshotPart,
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
  send(to: NodeId, message: never): void;
  append(record: SnapshotPart): unknown;
}

type Saved = { readonly machine: unknown; readonly answered: unknown };

// The sender.

/** Describes the sender at the moment when a peer needs its replica. */
export interface SnapshotOffer {
  /** The log index of the replica. */
  readonly index: number;
  /** The index of the oldest snapshot that the sender's log can continue. */
  readonly logBase: number;
  /**
   * The fields of the message that name the sender's term. A transfer may outlast several elections,
   * so it ends with those of the latest offer.
   */
  readonly leadership: object;
}

interface Transfer {
  readonly offer: SnapshotOffer;
  readonly message: Tagged;
  readonly sender: PartSender;
}

/** Keyed by the replica's results, so that its transfers end when a snapshot replaces it. */
const transfers = new WeakMap<Replica["answered"], Map<NodeId, Transfer>>();
/** When a replica last turned out to be unsavable. */
const failures = new WeakMap<Replica, number>();

/** The wait before an unsavable state is inspected again. */
const RETRY_MS = 1_000;
/** The time that a peer has after a transfer to fetch the entries that follow the snapshot. */
const CATCH_UP_MS = 10_000;

/** Returns the transfers that are under way or have just ended, and forgets the others. */
const getTransfers = ({ answered }: Replica): Map<NodeId, Transfer> | undefined => {
  const all = transfers.get(answered);
  for (const [to, { sender }] of all ?? []) {
    const timeoutMs = sender.isDone ? CATCH_UP_MS : MAX_PART_INTERVAL_MS;
    if (sender.isRejected || performance.now() - sender.acknowledgedAt > timeoutMs) all?.delete(to);
  }
  return all;
};

/**
 * Returns the index up to which to drop the log, if the protocol would drop it up to `wanted`. The
 * entries after a snapshot that is being sent stay for its receiver, as long as they fit in memory.
 */
export const chooseLogBase = (replica: Replica, wanted: number): number => {
  const observer = getObserver(replica);
  if (observer === undefined) return wanted;
  let base = wanted;
  for (const { offer } of getTransfers(replica)?.values() ?? [])
    if (offer.index >= observer.minLogBase) base = Math.min(base, offer.index);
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
  if (observer === undefined) return saveReplica(state, node.findMachine?.(state));
  if (performance.now() - (failures.get(state) ?? -RETRY_MS) < RETRY_MS) return undefined;
  return catchUnsavable(state, () => {
    const all = getTransfers(state) ?? new Map<NodeId, Transfer>();
    let transfer = all.get(to);
    if (transfer === undefined || !canContinue(transfer, offer)) {
      const maxSize = observer.streamingPeers.has(to) ? MAX_RESENT_SIZE : MAX_UNSTREAMED_SIZE;
      const captured = captureReplica(state, observer.machine, maxSize);
      if ("saved" in captured) return captured.saved;
      const message = deepCopy(createMessage(STREAMED));
      transfer = { offer: deepCopy(offer), message, sender: new PartSender(captured.parts) };
      transfers.set(state.answered, all.set(to, transfer));
    }
    const message = { ...transfer.message, ...deepCopy(offer.leadership) };
    transfer.sender.advance((part) => node.send(to, part as never), message);
    return undefined;
  });
};

/**
 * In a later term, the peer may hold committed entries up to the base of the sender's log, which an
 * older snapshot would erase.
 */
const canContinue = ({ sender, offer: first }: Transfer, latest: SnapshotOffer): boolean =>
  !sender.isDone &&
  (first.index >= latest.logBase || isDeepEqual(first.leadership, latest.leadership));

/** Like `offerSnapshot`, but sends a small replica itself. Returns whether it did. */
export const sendSnapshot = <N extends TransferNode>(
  node: N,
  to: NodeId,
  offer: SnapshotOffer,
  createMessage: (saved: Saved) => NoInfer<Parameters<N["send"]>[1]>,
): boolean => {
  const saved = offerSnapshot(node, to, offer, createMessage as (saved: Saved) => Tagged);
  if (saved !== undefined) node.send(to, createMessage(saved) as never);
  return saved !== undefined;
};

/** The supervisor has raised an alarm, and the node goes on. */
const catchUnsavable = <T>(replica: Replica, run: () => T): T | undefined => {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof UnsavableStateError)) throw error;
    failures.set(replica, performance.now());
    transfers.delete(replica.answered);
    return undefined;
  }
};

export const handleSnapshotPartAck = (node: TransferNode, ack: PartAck, from: NodeId): void => {
  const sender = transfers.get(node.state.answered)?.get(from)?.sender;
  catchUnsavable(node.state, () =>
    sender?.handleAck((part) => node.send(from, part as never), ack),
  );
};

// The receiver.

/** The transfer whose parts a replica has accepted last. */
const incoming = new WeakMap<
  Replica,
  { readonly id: string; readonly from: NodeId; isComplete: boolean }
>();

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
  let current = incoming.get(state);
  if (current?.id !== id) {
    // Several nodes may offer a snapshot at once. Only the leader may interrupt another.
    const isBusy =
      current !== undefined &&
      current.from !== from &&
      from !== leader &&
      isReceivingSnapshot(state);
    if (at > 0 || isBusy) return acknowledge(null);
    discardParts(state);
    incoming.set(state, (current = { id, from, isComplete: false }));
  }
  if (current.isComplete || at < countReceivedParts(state)) return acknowledge(at + 1);
  // Either a part was lost, which the sender will notice, or this node has given up.
  if (at > countReceivedParts(state)) return acknowledge(countReceivedParts(state) || null);
  node.append({ type: "SnapshotPart", at, text });
  if (message !== undefined) {
    current.isComplete = true;
    deliver(message);
    // The protocol may have had no use for the snapshot.
    discardParts(state);
  }
  acknowledge(at + 1);
};
