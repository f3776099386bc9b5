// The replica role. It keeps the newest copy of each key, and reveals a copy only once it is
// durable.

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import {
  ABSENT,
  type Copy,
  compareVersions,
  getStored,
  type StoredCopy,
  type Version,
} from "./copies.ts";
import { isJoining } from "./joining.ts";
import { getRules, type StoreNode } from "./protocol.ts";
import type { Message } from "./schema.ts";

type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

/** Returns null if the key was never written, even if it has a promise. */
export const getCopy = ({ state: { copies } }: StoreNode, key: string): Copy | null =>
  toWrittenCopy(getStored(copies, key)?.copy);

const toWrittenCopy = (copy: Copy | undefined): Copy | null =>
  copy === undefined || copy.version.counter === 0 ? null : copy;

/** Logs a copy in place of `before`, and returns the new entry. */
export const storeCopy = (
  node: StoreNode,
  key: string,
  copy: Copy,
  before: StoredCopy | undefined,
): StoredCopy => {
  // A rejoining replica may have promised this version before it lost its disk, so it must not
  // acknowledge an older one.
  if (isJoining(node))
    return {
      copy,
      lsn: node.append({ type: "Copy", key, copy, promised: copy.version }),
      promised: copy.version,
    };
  const lsn = node.append({ type: "Copy", key, copy });
  return before?.promised ? { copy, lsn, promised: before.promised } : { copy, lsn };
};

/** Logs a promise. Once its record is durable, so is everything else stored for the key. */
export const storePromise = (node: StoreNode, key: string, version: Version): StoredCopy => {
  if (getStored(node.state.copies, key) === undefined) storeCopy(node, key, ABSENT, undefined);
  node.append({ type: "Promised", key, version });
  return getStored(node.state.copies, key)!;
};

export const onAsk = (
  node: StoreNode,
  from: NodeId,
  { op, key, claim }: MessageOf<"Ask">,
): void => {
  if (isJoining(node)) return;
  const stored = getStored(node.state.copies, key);
  const later = claim && findLaterVersion(node, stored, claim);
  if (later)
    return node.send(
      from,
      { type: "Answer", op, copy: null, promised: later, outbid: "claim" },
      EARLY,
    );
  const isNewClaim =
    claim && (stored?.promised === undefined || compareVersions(stored.promised, claim) !== 0);
  sendAnswer(node, from, op, isNewClaim ? storePromise(node, key, claim) : stored);
};

/** Returns the stored or promised version that rules out a promise for `version`, if any. */
const findLaterVersion = (
  node: StoreNode,
  stored: StoredCopy | undefined,
  version: Version,
): Version | undefined => {
  if (stored !== undefined && compareVersions(stored.copy.version, version) >= 0)
    return stored.copy.version;
  return getRules(node).bars(stored?.promised, version) ? stored?.promised : undefined;
};

const sendAnswer = (
  node: StoreNode,
  to: NodeId,
  op: MessageOf<"Answer">["op"],
  stored: StoredCopy | undefined,
): void => {
  const copy = toWrittenCopy(stored?.copy);
  const message: Message = stored?.promised
    ? { type: "Answer", op, copy, promised: stored.promised }
    : { type: "Answer", op, copy };
  node.send(to, message, { after: stored ? getRules(node).answerAfter(stored) : 0 });
};

/** Acknowledges once the replica durably holds this copy or a newer one. */
export const onStore = (
  node: StoreNode,
  from: NodeId,
  { op, key, copy }: MessageOf<"Store">,
): void => {
  const stored = onRepair(node, { key, copy });
  if (isJoining(node)) return;
  if (stored?.promised !== undefined && getRules(node).bars(stored.promised, copy.version))
    return node.send(
      from,
      { type: "Answer", op, copy: null, promised: stored.promised, outbid: "store" },
      EARLY,
    );
  node.send(
    from,
    { type: "Stored", op },
    { after: stored ? getRules(node).acknowledgeAfter(stored) : 0 },
  );
};

/** Stores the copy if it is newer and no promise forbids it. Returns the key's entry afterwards. */
export const onRepair = (
  node: StoreNode,
  { key, copy }: { readonly key: string; readonly copy: Copy },
): StoredCopy | undefined => {
  const rules = getRules(node);
  const stored = getStored(node.state.copies, key);
  const isAccepted =
    !rules.bars(stored?.promised, copy.version) &&
    rules.keeps(stored?.copy ?? null, copy, rules.newer);
  return isAccepted ? storeCopy(node, key, copy, stored) : stored;
};
