// Catch-up. A node that starts pages through the keys of every peer, and pulls the copies that are
// newer than its own. Without it, a replica that was down stays stale until a key is written or read
// again. That is safe as long as the quorums stay the same.

import { EARLY } from "../../kit/protocol.ts";
import type { NodeId } from "../../runtime/core.ts";
import { discardRepliesFrom } from "./coordinator.ts";
import { getStored, isNewer, listKeysAfter } from "./copies.ts";
import { createProgress, FENCE, isFencing, isJoining, onCaughtUpWith } from "./joining.ts";
import { answerRange, onRange } from "./listing.ts";
import { getRules, type StoreNode } from "./protocol.ts";
import { getCopy, storeCopy } from "./replica.ts";
import type { KeyCopy, KeyVersion, Message } from "./schema.ts";
import type { CatchUp } from "./state.ts";

type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export const beginCatchUp = (node: StoreNode): void => {
  if (isJoining(node)) requestFromAll(node, FENCE);
  else if (node.config.catchUp) requestFromAll(node, null);
};

const requestFromAll = (node: StoreNode, after: string | null): void => {
  node.state.catchUp = node.config.nodes
    .filter((peer) => peer !== node.self)
    .map((peer) => ({ ...createProgress(peer), after }));
  retryCatchUp(node);
};

/**
 * Restarts catch-up with a peer that may have dropped messages to this node, for example while this
 * node was suspended or cut off.
 */
export const onMissed = (
  node: StoreNode,
  from: NodeId,
  { node: peer }: MessageOf<"Missed">,
): void => {
  const { config, self } = node;
  const { catchUp } = node.state;
  if (from !== self || isFencing(node.state) || (!config.catchUp && !isJoining(node))) return;
  const progress = createProgress(peer);
  node.state.catchUp = [...catchUp.filter((one) => one.node !== peer), progress];
  if (catchUp.length === 0) retryCatchUp(node);
  else requestNext(node, progress);
};

/** Retries until every peer has answered, because one that is down may hold missing copies. */
export const retryCatchUp = (node: StoreNode): void => {
  const { config } = node;
  const { catchUp } = node.state;
  if (catchUp.length === 0) return;
  for (const progress of catchUp) requestNext(node, progress);
  node.expireIn({ type: "catchUp" }, config.retry.milliseconds);
};

const requestNext = (node: StoreNode, { node: peer, after, wanted }: CatchUp): void => {
  const joining = isJoining(node) && { joining: true as const };
  node.send(
    peer,
    wanted.length > 0 ? { type: "Pull", keys: wanted } : { type: "List", after, ...joining },
    EARLY,
  );
};

// The serving side, which keeps no state.

export const onList = (node: StoreNode, from: NodeId, list: MessageOf<"List">): void => {
  if (list.range) return answerRange(node, from, list.range, list.after ?? "");
  if (list.joining) discardRepliesFrom(node, from);
  const { after } = list;
  const { config } = node;
  const { copies } = node.state;
  const maxKeys = config.limits.chunk.keys;
  const keys = listKeysAfter(copies, after, maxKeys + 1);
  const versions = keys
    .slice(0, maxKeys)
    .map((key) => ({ key, version: getStored(copies, key)!.copy.version }));
  const joining = isJoining(node) ? { joining: true as const } : {};
  node.send(
    from,
    { type: "Versions", after, versions, more: keys.length > maxKeys, ...joining },
    EARLY,
  );
};

/**
 * The reply waits until the copies are durable, because one may be this node's own write, which no
 * other node may see before then.
 */
export const onPull = (node: StoreNode, from: NodeId, { keys }: MessageOf<"Pull">): void => {
  const { chunk } = node.config.limits;
  const copies: KeyCopy[] = [];
  let units = 0;
  let after = 0;
  for (const key of keys.slice(0, chunk.keys)) {
    const stored = getStored(node.state.copies, key);
    units += stored?.copy.value.length ?? 0;
    if (copies.length > 0 && units > chunk.units) break;
    copies.push({ key, copy: getCopy(node, key) });
    if (stored) after = Math.max(after, getRules(node).answerAfter(stored));
  }
  node.send(from, { type: "Copies", copies }, { after });
};

// The requesting side, which ignores unsolicited and duplicate replies.

export const onVersions = (node: StoreNode, from: NodeId, message: MessageOf<"Versions">): void => {
  if (message.op) return onRange(node, from, message.op, message);
  const { after, versions, more, joining } = message;
  const progress = node.state.catchUp.find(({ node }) => node === from);
  if (!progress || progress.wanted.length > 0 || progress.after !== after) return;
  if (after === FENCE) return onFenced(node, from);
  const isBehind = ({ key, version }: KeyVersion) =>
    version.counter > 0 && isNewer({ version, value: "" }, getCopy(node, key));
  const next = more ? (versions.at(-1)?.key ?? null) : null;
  const wanted = versions.filter(isBehind).map(({ key }) => key);
  advanceCatchUp(node, { ...progress, next, wanted, ...(joining && { joining }) });
};

/** A peer has stopped counting this node's old replies. Once all have, the second round starts. */
const onFenced = (node: StoreNode, from: NodeId): void => {
  node.state.catchUp = node.state.catchUp.filter(({ node }) => node !== from);
  if (node.state.catchUp.length === 0) requestFromAll(node, null);
};

export const onCopies = (node: StoreNode, from: NodeId, { copies }: MessageOf<"Copies">): void => {
  const progress = node.state.catchUp.find(({ node }) => node === from);
  const pulled = copies.filter(({ key }) => progress?.wanted.includes(key));
  if (!progress || pulled.length === 0) return;
  const rules = getRules(node);
  for (const { key, copy } of pulled) {
    const stored = getStored(node.state.copies, key);
    if (copy === null || !rules.keepsPulled(stored?.copy ?? null, copy, rules.newer)) continue;
    if (rules.bars(stored?.promised, copy.version)) noteBlocked(node, key);
    else storeCopy(node, key, copy);
  }
  advanceCatchUp(node, {
    ...progress,
    wanted: progress.wanted.filter((key) => !pulled.some((one) => one.key === key)),
  });
};

/** If the `cas` was abandoned, the replica stays behind until the key is used, so its status tells. */
const noteBlocked = ({ state }: StoreNode, key: string): void => {
  const { blocked = [] } = state;
  if (!blocked.includes(key)) state.blocked = [...blocked, key];
};

const advanceCatchUp = (node: StoreNode, progress: CatchUp): void => {
  const { node: peer, wanted, next } = progress;
  if (wanted.length === 0 && next === null) return finishCatchUp(node, progress);
  const updated = wanted.length > 0 ? progress : { ...progress, after: next, next: null };
  node.state.catchUp = node.state.catchUp.map((one) => (one.node === peer ? updated : one));
  requestNext(node, updated);
};

const finishCatchUp = (node: StoreNode, { node: peer, joining }: CatchUp): void => {
  node.state.catchUp = node.state.catchUp.filter((one) => one.node !== peer);
  onCaughtUpWith(node, peer, !joining);
  if (node.state.catchUp.length === 0) node.cancel({ type: "catchUp" });
};
