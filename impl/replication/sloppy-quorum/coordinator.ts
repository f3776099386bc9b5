// What the node does that a client has asked: it reads as many replicas as the level says, and then writes as many.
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
  // No other write has this name, also after a restart.
  const id = `${request.seq} ${request.session}`;
  state.operations[id] = {
    ...{ ...asked, request, phase: "read", copy: NO_COPY },
    ...{ isEverywhere: true, answered: [], asked: [], isDone: false },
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
  const one = node.state.operations[id];
  if (one?.phase !== "read" || one.answered.includes(from)) return;
  if (one.answered.length > 0 && copy.by !== one.copy.by) one.isEverywhere = false;
  if (isLater(copy, one.copy)) one.copy = copy;
  one.answered.push(from);
  if (!hasEnoughAnswers(node, one)) return;
  if (one.write !== null || !one.isEverywhere) return startWritePhase(node, id, one);
  node.reply(one.request, { type: "value", value: one.copy.value });
  endOperation(node, id);
};

/** A read writes, too, unless all that it has asked agree: then no later read finds less. */
const startWritePhase = (node: SloppyQuorumNode, id: string, one: Operation): void => {
  const { config } = node;
  if (one.write !== null)
    one.copy = { value: one.write.value, time: Math.max(one.write.now, one.copy.time + 1), by: id };
  Object.assign(one, { phase: "write", answered: [] });
  node.sendAll(getPlacement(config).replicasOf(one.key), {
    type: "Store",
    id,
    key: one.key,
    copy: one.copy,
  });
  node.expireIn({ type: "patience", id }, config.patience);
};

export const onStored = (node: SloppyQuorumNode, id: string, replica: string): void => {
  const one = node.state.operations[id];
  if (one?.phase !== "write" || one.answered.includes(replica)) return;
  one.answered.push(replica);
  if (!one.isDone && hasEnoughAnswers(node, one)) {
    one.isDone = true;
    node.reply(
      one.request,
      one.write === null ? { type: "value", value: one.copy.value } : { type: "written" },
    );
  }
  if (one.answered.length === getPlacement(node.config).replicasOf(one.key).length)
    endOperation(node, id);
};

/** Some replicas have not answered. */
export const onTimeout = (node: SloppyQuorumNode, id: string): void => {
  const one = node.state.operations[id];
  if (one === undefined) return;
  if (one.phase === "read" && one.write !== null && node.config.sloppy)
    return startWritePhase(node, id, one);
  if (one.phase === "write" && one.write !== null && !hasExhaustedStandIns(node, id, one)) return;
  if (!one.isDone) node.reply(one.request, { type: "unknown" });
  endOperation(node, id);
};

/** Others are asked to stand in. When there are none left, this node keeps the copies itself, and they do not count. */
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
