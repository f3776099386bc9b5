import type { Core, NodeId, Protocol } from "../core.ts";
import type { Engine } from "./engine.ts";

/** How a node ends: once, by being stopped or by a failure. */
export interface Shutdown {
  /** The first failure is the one that counts; a node that is being stopped may still fail. */
  fail(reason: unknown): void;
  stop(): Promise<void>;
  /** When everything is closed: with the failure, if there was one. */
  readonly ended: Promise<Error | undefined>;
}

export interface ShutdownHooks {
  /** Finishes what was begun; not called after a failure. */
  drain(): Promise<void>;
  /** Closes everything; it may reject. */
  close(): Promise<void>;
  event(
    event:
      | { readonly kind: "stopping" | "stopped" }
      | { readonly kind: "failed"; readonly error: Error },
  ): void;
}

export const createShutdown = ({ drain, close, event }: ShutdownHooks): Shutdown => {
  let failure: Error | undefined;
  let closing: Promise<void> | undefined;
  let settle: (failure: Error | undefined) => void = () => undefined;
  const ended = new Promise<Error | undefined>((resolve) => {
    settle = resolve;
  });

  const note = (reason: unknown): void => {
    if (failure) return;
    failure = reason instanceof Error ? reason : new Error(String(reason));
    event({ kind: "failed", error: failure });
  };

  const finish = async (): Promise<void> => {
    await close().catch(note);
    if (!failure) event({ kind: "stopped" });
    settle(failure);
  };

  const drainAndFinish = async (): Promise<void> => {
    event({ kind: "stopping" });
    await drain().catch(note);
    await finish();
  };

  return {
    fail: (reason) => {
      note(reason);
      closing ??= finish();
    },
    stop: () => (closing ??= drainAndFinish()),
    ended,
  };
};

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
