// The coordinator role. It reads as many replicas as the request's consistency level requires, and
// then writes to as many.
import type { RequestId } from "../../kit/protocol.ts";
import { getPlacement } from "./placement.ts";
import { type Copy, isLater, NO_COPY, type Operation, type SloppyQuorumNode } from "./schema.ts";

type OperationInput = Pick<Operation, "key" | "level" | "write">;

export const beginOperation = (
  node: SloppyQuorumNode,
  asked: OperationInput,
  request: RequestId,
): void => {
  const { state, config } = node;
  // The request's id is unique, even across restarts.
  const id = `${request.seq} ${request.session}`;
  state.operations[id] = {
    ...asked,
    request,
    phase: "read",
    copy: NO_COPY,
    isEverywhere: true,
    answered: [],
    asked: [],
    isDone: false,
  };
  node.sendAll(getPlacement(config).replicasOf(asked.key), { type: "Read", id, key: asked.key });
  node.expireIn({ type: "patience", id }, config.patience);
};

const hasEnoughAnswers = (
  { config, self }: SloppyQuorumNode,
  { key, level, answered }: Operation,
): boolean => {
  const { replicasOf, centreOf } = getPlacement(config);
  const isCounted = (replica: string) =>
    level !== "local-quorum" || centreOf(replica) === centreOf(self);
  const all = replicasOf(key).filter(isCounted).length;
  const majority = Math.floor(all / 2) + 1;
  return (
    answered.filter(isCounted).length >=
    { one: 1, quorum: majority, all, "local-quorum": majority }[level]
  );
};

export const onFound = (node: SloppyQuorumNode, id: string, copy: Copy, from: string): void => {
  const operation = node.state.operations[id];
  if (operation?.phase !== "read" || operation.answered.includes(from)) return;
  if (operation.answered.length > 0 && copy.by !== operation.copy.by)
    operation.isEverywhere = false;
  if (isLater(copy, operation.copy)) operation.copy = copy;
  operation.answered.push(from);
  if (!hasEnoughAnswers(node, operation)) return;
  if (operation.write !== null || !operation.isEverywhere)
    return startWritePhase(node, id, operation);
  node.reply(operation.request, { type: "value", value: operation.copy.value });
  endOperation(node, id);
};

/**
 * Starts the write phase. A read also writes if the replicas disagree (read repair), so that no
 * later read returns an older value.
 */
const startWritePhase = (node: SloppyQuorumNode, id: string, operation: Operation): void => {
  const { config } = node;
  if (operation.write !== null)
    operation.copy = {
      value: operation.write.value,
      time: Math.max(operation.write.now, operation.copy.time + 1),
      by: id,
    };
  Object.assign(operation, { phase: "write", answered: [] });
  node.sendAll(getPlacement(config).replicasOf(operation.key), {
    type: "Store",
    id,
    key: operation.key,
    copy: operation.copy,
  });
  node.expireIn({ type: "patience", id }, config.patience);
};

export const onStored = (node: SloppyQuorumNode, id: string, replica: string): void => {
  const operation = node.state.operations[id];
  if (operation?.phase !== "write" || operation.answered.includes(replica)) return;
  operation.answered.push(replica);
  if (!operation.isDone && hasEnoughAnswers(node, operation)) {
    operation.isDone = true;
    node.reply(
      operation.request,
      operation.write === null
        ? { type: "value", value: operation.copy.value }
        : { type: "written" },
    );
  }
  if (operation.answered.length === getPlacement(node.config).replicasOf(operation.key).length)
    endOperation(node, id);
};

/** Handles replicas that did not answer in time. A sloppy write goes on without them. */
export const onTimeout = (node: SloppyQuorumNode, id: string): void => {
  const operation = node.state.operations[id];
  if (operation === undefined) return;
  if (operation.phase === "read" && operation.write !== null && node.config.sloppy)
    return startWritePhase(node, id, operation);
  if (
    operation.phase === "write" &&
    operation.write !== null &&
    !hasExhaustedStandIns(node, id, operation)
  )
    return;
  if (!operation.isDone) node.reply(operation.request, { type: "unknown" });
  endOperation(node, id);
};

/**
 * Asks stand-ins to store the copy for missing replicas, and returns false if it found any. When
 * none are left, this node stores the hints itself, and they do not count towards the quorum.
 */
const hasExhaustedStandIns = (
  node: SloppyQuorumNode,
  id: string,
  { key, copy, answered, asked }: Operation,
): boolean => {
  const { config } = node;
  const { replicasOf, standInsFor } = getPlacement(config);
  const missing = replicasOf(key).filter((replica) => !answered.includes(replica));
  const before = asked.length;
  for (const replica of missing) {
    const standIn = config.sloppy
      ? standInsFor(key, replica).find((other) => !asked.includes(other))
      : undefined;
    if (standIn === undefined) continue;
    asked.push(standIn);
    node.send(standIn, { type: "StandIn", id, key, copy, replica });
  }
  if (asked.length > before) {
    node.expireIn({ type: "patience", id }, config.patience);
    return false;
  }
  for (const replica of missing) if (replica !== node.self) storeHint(node, replica, key, copy);
  return true;
};

/** Stores a copy to hand off to `replica` later. */
export const storeHint = (
  node: SloppyQuorumNode,
  replica: string,
  key: string,
  copy: Copy,
): void => {
  if (isLater(copy, node.state.hints[replica]?.[key] ?? NO_COPY))
    node.append({ type: "Hinted", replica, key, copy });
};

const endOperation = (node: SloppyQuorumNode, id: string): void => {
  delete node.state.operations[id];
  node.cancel({ type: "patience", id });
};
