import type { Protocol } from "../core.ts";
import type { LogEnvironment } from "../wal/open-log.ts";
import { formatNodeEvent } from "./node-event.ts";
import { type NodeOptions, type RunningNode, startNode } from "./start-node.ts";

/**
 * Keeps whoever connects a thousand times a second from filling the operator's disk: so many lines of a kind in a second, and then
 * the next one says how many were left out. Returns the lines left out before this one, or nothing if this one is left out too.
 */
export const createLogRateLimiter = (
  mostPerSecond: number,
  now: () => number = () => performance.now(),
) => {
  const kinds = new Map<string, { since: number; said: number; left: number }>();
  return (kind: string): number | undefined => {
    const at = now();
    let count = kinds.get(kind);
    if (!count || at - count.since >= 1000) {
      count = { since: at, said: 0, left: count?.left ?? 0 };
      kinds.set(kind, count);
    }
    if (count.said >= mostPerSecond) {
      count.left++;
      return undefined;
    }
    const { left } = count;
    count.said++;
    count.left = 0;
    return left;
  };
};

/** What a process that runs a node ends with. */
export const NODE_EXIT_STATUS = {
  stopped: 0,
  failed: 1,
  notStarted: 2,
  interruptedTwice: 130,
} as const;

/** Of each kind of event. */
const MAX_LINES_PER_SECOND = 20;

export interface RunOptions<P extends Protocol> extends NodeOptions<P> {
  /** Why the node could not start, in words for whoever called the process: the error's message, unless told. */
  explain?(error: unknown): string;
  /** The others refuse it until it is made a member. */
  readonly isJoining?: boolean;
}

/**
 * Runs a node as this process: its log on stderr, a clean stop at SIGINT or SIGTERM, a second of them leaves at once. Returns the
 * status to exit with. The node is handed out once it runs.
 */
export const runNode = async <P extends Protocol>(
  options: RunOptions<P>,
  started: (node: RunningNode<P>) => void = () => undefined,
  ground?: LogEnvironment,
): Promise<number> => {
  const say = (text: string) =>
    void process.stderr.write(`${new Date().toISOString()} ${options.self} ${text}\n`);
  const limit = createLogRateLimiter(MAX_LINES_PER_SECOND);
  const onEvent: NodeOptions<P>["onEvent"] = (event) => {
    const text = formatNodeEvent(event);
    const leftOut = text === undefined ? undefined : limit(event.kind);
    if (leftOut !== undefined)
      say(leftOut === 0 ? `${text}` : `${text} (and ${leftOut} lines of this kind before it)`);
    options.onEvent?.(event);
  };
  let node: RunningNode<P>;
  try {
    node = await startNode({ ...options, onEvent }, ground);
  } catch (error) {
    say(`cannot start: ${(options.explain ?? errorMessage)(error)}`);
    return NODE_EXIT_STATUS.notStarted;
  }
  let signals = 0;
  const stop = (): void => {
    if (++signals > 1) process.exit(NODE_EXIT_STATUS.interruptedTwice);
    void node.stop();
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, stop);
  started(node);
  const failure = await node.ended;
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.off(signal, stop);
  return failure ? NODE_EXIT_STATUS.failed : NODE_EXIT_STATUS.stopped;
};

const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
