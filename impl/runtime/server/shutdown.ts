// Ends a node exactly once: by a clean stop, which finishes pending work first, or by a failure.
import type { Core, NodeId, Protocol } from "../core.ts";
import type { Engine } from "./engine.ts";

export interface Shutdown {
  /** Closes the node without draining it. Only the first failure is kept, even during a stop. */
  fail(reason: unknown): void;
  stop(): Promise<void>;
  /** Resolves when everything is closed, with the failure if there was one. */
  readonly ended: Promise<Error | undefined>;
  readonly failure: Error | undefined;
}

export interface ShutdownHooks {
  /** Finishes the pending work. It is not called after a failure. */
  drain(): Promise<void>;
  /** Closes everything; it may reject. */
  close(): Promise<void>;
  /** May add to the error of a failure. */
  explain?(error: Error): Error;
  event(
    event:
      | { readonly kind: "stopping" | "stopped" }
      | { readonly kind: "failed"; readonly error: Error },
  ): void;
}

export const createShutdown = ({ drain, close, event, explain }: ShutdownHooks): Shutdown => {
  let failure: Error | undefined;
  let closing: Promise<void> | undefined;
  let resolveEnded: (failure: Error | undefined) => void = () => undefined;
  const ended = new Promise<Error | undefined>((resolve) => {
    resolveEnded = resolve;
  });

  const recordFailure = (reason: unknown): void => {
    if (failure) return;
    const error = reason instanceof Error ? reason : new Error(String(reason));
    failure = explain?.(error) ?? error;
    event({ kind: "failed", error: failure });
  };

  const finish = async (): Promise<void> => {
    await close().catch(recordFailure);
    if (!failure) event({ kind: "stopped" });
    resolveEnded(failure);
  };

  const drainAndFinish = async (): Promise<void> => {
    event({ kind: "stopping" });
    await drain().catch(recordFailure);
    await finish();
  };

  return {
    fail: (reason) => {
      recordFailure(reason);
      closing ??= finish();
    },
    stop: () => (closing ??= drainAndFinish()),
    ended,
    get failure() {
      return failure;
    },
  };
};

/** A node that has not handed over by then stops anyway. */
const HAND_OVER_TIMEOUT_MS = 1000;
const HAND_OVER_POLL_MS = 5;

/** Gives a stopping node time to hand over its role, such as leadership, to another node. */
export const handOver = async <P extends Protocol>(
  { stopping }: Pick<Core<P>, "stopping">,
  self: NodeId,
  node: Engine<P>,
): Promise<void> => {
  if (!stopping) return;
  const deadline = performance.now() + HAND_OVER_TIMEOUT_MS;
  node.take({ kind: "message", from: self, message: stopping.message });
  while (!stopping.isDone(node.state) && performance.now() < deadline)
    await new Promise((resolve) => setTimeout(resolve, HAND_OVER_POLL_MS));
};
