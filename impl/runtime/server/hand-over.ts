import type { Core, NodeId, Protocol } from "../core.ts";
import type { Engine } from "./engine.ts";

/** A core that cannot hand over by then is stopped as it is. */
const HAND_OVER_TIMEOUT_MS = 1000;
const HAND_OVER_POLL_MS = 5;

/** Lets a node that is about to stop hand over what others wait for, such as being their leader. */
export const handOver = async <P extends Protocol>(
  { stopping }: Pick<Core<P>, "stopping">,
  self: NodeId,
  node: Engine<P>,
): Promise<void> => {
  if (!stopping) return;
  const until = performance.now() + HAND_OVER_TIMEOUT_MS;
  node.take({ kind: "message", from: self, message: stopping.message });
  while (!stopping.isDone(node.state) && performance.now() < until)
    await new Promise((resolve) => setTimeout(resolve, HAND_OVER_POLL_MS));
};
