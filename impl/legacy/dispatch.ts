// Routes an input to its handler, for a core that is not declared with the kit. Earlier releases
// exported this.
import type { Effect, Input, Lsn, NodeId, Protocol, Request } from "../runtime/core.ts";

export interface Inputs<N, P extends Protocol> {
  /** Returns the reason to reject a message from this sender, or undefined to accept it. */
  readonly refuses: (node: N, from: NodeId, message: P["message"]) => string | undefined;
  readonly receive: {
    readonly [T in P["message"]["type"]]: (
      node: N,
      from: NodeId,
      message: Extract<P["message"], { type: T }>,
    ) => void;
  };
  readonly serve: (node: N, request: Request<P>) => void;
  readonly expire: (node: N, timer: P["timer"]) => void;
  /** Called when more of the log has become durable. */
  readonly synced?: (node: N) => void;
}

interface Logging<P extends Protocol> {
  readonly self: NodeId;
  readonly effects: Effect<P>[];
  readonly lsn: Lsn;
  durable: Lsn;
}

export const dispatch = <N extends Logging<P>, P extends Protocol>(
  handlers: Inputs<N, P>,
  node: N,
  input: Input<P>,
): void => {
  switch (input.kind) {
    case "message": {
      const { from, message } = input;
      const why = handlers.refuses(node, from, message);
      if (why !== undefined) return void node.effects.push({ kind: "reject", from, why });
      return handlers.receive[message.type as P["message"]["type"]](node, from, message as never);
    }
    case "request":
      return handlers.serve(node, input);
    case "timer":
      return handlers.expire(node, input.timer);
    case "durable":
      if (input.lsn <= node.durable || input.lsn > node.lsn) return;
      node.durable = input.lsn;
      return handlers.synced?.(node);
    case "choice":
      node.effects.push({
        kind: "reject",
        from: node.self,
        why: `no choice was pending: ${input.label}`,
      });
  }
};
