// Shows a mapping the messages that a node delivers to itself. They never reach the network, and in
// a small cluster they can carry a whole phase of a protocol.

import type { ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
import { undraft } from "../../runtime/plain-data.ts";
import type { RuntimeTypes } from "../create-core.ts";
import type { Protocol } from "../protocol.ts";
import type { AnyHandlers, Runner } from "../runner.ts";
import type { Schema, Tagged, Union } from "../schema.ts";

/** A message that a node has delivered to itself, and its state just before. */
export interface OwnMessage<M, S> {
  readonly message: M;
  readonly state: S;
}

/** A step is identified by its list of effects. */
const messagesByStep = new WeakMap<object, OwnMessage<Tagged, unknown>[]>();

/** Returns a protocol for the simulator that behaves the same, and supports `listOwnMessages`. */
export const recordOwnMessages = <W extends Schema, S>(
  protocol: Protocol<W, S>,
): Protocol<W, S> => {
  const { receive } = protocol as unknown as AnyHandlers<S>;
  const record = (node: Runner<S>, message: Tagged, from: NodeId): void => {
    if (from === node.self) {
      const earlier = messagesByStep.get(node.effects) ?? [];
      messagesByStep.set(node.effects, [...earlier, { message, state: undraft(node.state) }]);
    }
    receive[message.type](node, message, from);
  };
  const recording = Object.fromEntries(Object.keys(receive).map((type) => [type, record]));
  return { ...protocol, receive: recording as unknown as Protocol<W, S>["receive"] };
};

/** Lists the messages that a node has delivered to itself in a step, in order. */
export const listOwnMessages = <W extends Schema, S>({
  effects,
}: ClusterEvent<RuntimeTypes<W, S>>): readonly OwnMessage<Union<W["messages"]>, S>[] =>
  (messagesByStep.get(effects) ?? []) as OwnMessage<Union<W["messages"]>, S>[];
