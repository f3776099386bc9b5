// What the node does that a client has asked: it reads as many replicas as the level says, and then writes as many.
import type { RequestId } from "../../kit/protocol.ts";
import { placementOf } from "./placement.ts";
import { type Copy, isLater, nothing, type Operation, type Store } from "./words.ts";

type Asked = Pick<Operation, "key" | "level" | "write">;

export const begin = (node: Store, asked: Asked, request: RequestId): void => {
  const { state, config } = node;
  // No other write has this name, also after a restart.
  const id = `${request.seq} ${request.session}`;
  state.operations[id] = {
    ...{ ...asked, request, phase: "read", copy: nothing },
    ...{ isEverywhere: true, answered: [], asked: [], isDone: false },
  };
  node.sendAll(placementOf(config).replicasOf(asked.key), { type: "Read", id, key: asked.key });
  node.expireIn({ type: "patience", id }, config.patience);
};

const isEnough = ({ config, self }: Store, { key, level, answered }: Operation): boolean => {
  const { replicasOf, centreOf } = placementOf(config);
  const isCounted = (replica: string) =>
    level !== "local-quorum" || centreOf(replica) === centreOf(self);
  const all = replicasOf(key).filter(isCounted).length;
  const majority = Math.floor(all / 2) + 1;
  return (
    answered.filter(isCounted).length >=
    { one: 1, quorum: majority, all, "local-quorum": majority }[level]
  );
};

export const onFound = (node: Store, id: string, copy: Copy, from: string): void => {
  const one = node.state.operations[id];
  if (one?.phase !== "read" || one.answered.includes(from)) return;
  if (one.answered.length > 0 && copy.by !== one.copy.by) one.isEverywhere = false;
  if (isLater(copy, one.copy)) one.copy = copy;
  one.answered.push(from);
  if (!isEnough(node, one)) return;
  if (one.write !== null || !one.isEverywhere) return write(node, id, one);
  node.reply(one.request, { type: "value", value: one.copy.value });
  end(node, id);
};

/** A read writes, too, unless all that it has asked agree: then no later read finds less. */
const write = (node: Store, id: string, one: Operation): void => {
  const { config } = node;
  if (one.write !== null)
    one.copy = { value: one.write.value, time: Math.max(one.write.now, one.copy.time + 1), by: id };
  Object.assign(one, { phase: "write", answered: [] });
  node.sendAll(placementOf(config).replicasOf(one.key), {
    type: "Store",
    id,
    key: one.key,
    copy: one.copy,
  });
  node.expireIn({ type: "patience", id }, config.patience);
};

export const onStored = (node: Store, id: string, replica: string): void => {
  const one = node.state.operations[id];
  if (one?.phase !== "write" || one.answered.includes(replica)) return;
  one.answered.push(replica);
  if (!one.isDone && isEnough(node, one)) {
    one.isDone = true;
    node.reply(
      one.request,
      one.write === null ? { type: "value", value: one.copy.value } : { type: "written" },
    );
  }
  if (one.answered.length === placementOf(node.config).replicasOf(one.key).length) end(node, id);
};

/** Some replicas have not answered. */
export const onPatience = (node: Store, id: string): void => {
  const one = node.state.operations[id];
  if (one === undefined) return;
  if (one.phase === "read" && one.write !== null && node.config.sloppy) return write(node, id, one);
  if (one.phase === "write" && one.write !== null && !isLeft(node, id, one)) return;
  if (!one.isDone) node.reply(one.request, { type: "unknown" });
  end(node, id);
};

/** Others are asked to stand in. When there are none left, this node keeps the copies itself, and they do not count. */
const isLeft = (node: Store, id: string, { key, copy, answered, asked }: Operation): boolean => {
  const { config } = node;
  const { replicasOf, standInsFor } = placementOf(config);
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
  for (const replica of missing) if (replica !== node.self) hint(node, replica, key, copy);
  return true;
};

export const hint = (node: Store, replica: string, key: string, copy: Copy): void => {
  if (isLater(copy, node.state.hints[replica]?.[key] ?? nothing))
    node.append({ type: "Hinted", replica, key, copy });
};

const end = (node: Store, id: string): void => {
  delete node.state.operations[id];
  node.cancel({ type: "patience", id });
};
