// A replica: it keeps the newest copy of each key that it was ever sent, and tells of it once it is on disk.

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

/** Null too where the key has nothing but a promise. */
export const getCopy = ({ state: { copies } }: StoreNode, key: string): Copy | null =>
  toWrittenCopy(getStored(copies, key)?.copy);

const toWrittenCopy = (copy: Copy | undefined): Copy | null =>
  copy === undefined || copy.version.counter === 0 ? null : copy;

/** What is held now, in place of what was before. */
export const storeCopy = (
  node: StoreNode,
  key: string,
  copy: Copy,
  before: StoredCopy | undefined,
): StoredCopy => {
  // It may have promised this version before its disk was lost, and must not acknowledge an older one.
  if (isJoining(node))
    return {
      copy,
      lsn: node.append({ type: "Copy", key, copy, promised: copy.version }),
      promised: copy.version,
    };
  const lsn = node.append({ type: "Copy", key, copy });
  return before?.promised ? { copy, lsn, promised: before.promised } : { copy, lsn };
};

/** Everything held of the key is on disk where the promise is. */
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
  const held = getStored(node.state.copies, key);
  const later = claim && findLaterVersion(node, held, claim);
  if (later)
    return node.send(
      from,
      { type: "Answer", op, copy: null, promised: later, outbid: "claim" },
      EARLY,
    );
  const isNews =
    claim && (held?.promised === undefined || compareVersions(held.promised, claim) !== 0);
  sendAnswer(node, from, op, isNews ? storePromise(node, key, claim) : held);
};

/** What keeps the replica from promising to take nothing older than this version. */
const findLaterVersion = (
  node: StoreNode,
  held: StoredCopy | undefined,
  version: Version,
): Version | undefined => {
  if (held !== undefined && compareVersions(held.copy.version, version) >= 0)
    return held.copy.version;
  return getRules(node).bars(held?.promised, version) ? held?.promised : undefined;
};

const sendAnswer = (
  node: StoreNode,
  to: NodeId,
  op: MessageOf<"Answer">["op"],
  held: StoredCopy | undefined,
): void => {
  const copy = toWrittenCopy(held?.copy);
  const message: Message = held?.promised
    ? { type: "Answer", op, copy, promised: held.promised }
    : { type: "Answer", op, copy };
  node.send(to, message, { after: held ? getRules(node).answerAfter(held) : 0 });
};

/** Acknowledged is what the replica holds now, whether it is this copy, was before, or is newer. */
export const onStore = (
  node: StoreNode,
  from: NodeId,
  { op, key, copy }: MessageOf<"Store">,
): void => {
  const held = onRepair(node, { key, copy });
  if (isJoining(node)) return;
  if (held?.promised !== undefined && getRules(node).bars(held.promised, copy.version))
    return node.send(
      from,
      { type: "Answer", op, copy: null, promised: held.promised, outbid: "store" },
      EARLY,
    );
  node.send(
    from,
    { type: "Stored", op },
    { after: held ? getRules(node).acknowledgeAfter(held) : 0 },
  );
};

/** What is held then. */
export const onRepair = (
  node: StoreNode,
  { key, copy }: { readonly key: string; readonly copy: Copy },
): StoredCopy | undefined => {
  const rules = getRules(node);
  const held = getStored(node.state.copies, key);
  const isTaken =
    !rules.bars(held?.promised, copy.version) && rules.keeps(held?.copy ?? null, copy, rules.newer);
  return isTaken ? storeCopy(node, key, copy, held) : held;
};
