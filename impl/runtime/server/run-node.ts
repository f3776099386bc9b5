// Runs a node as the main job of a process, with logging, signal handling and an exit status.

import { escapeLines } from "../../../specs/language/text/escape-text.ts";
import type { Protocol } from "../core.ts";
import type { LogEnvironment } from "../wal/open-log.ts";
import { formatNodeEvent, type NodeEvent } from "./node-event.ts";
import { type NodeOptions, type RunningNode, startNode } from "./start-node.ts";

/**
 * Limits the log lines of each kind per second, so that a flood of connections cannot fill the
 * disk. The returned function gives undefined if a line must be suppressed. Otherwise it gives the
 * number of lines of that kind that were suppressed since the last one.
 */
export const createLogRateLimiter = (
  maxPerSecond: number,
  now: () => number = () => performance.now(),
) => {
  const windows = new Map<string, { startedAt: number; printed: number; suppressed: number }>();
  return (kind: string): number | undefined => {
    const at = now();
    let window = windows.get(kind);
    if (!window || at - window.startedAt >= 1000) {
      window = { startedAt: at, printed: 0, suppressed: window?.suppressed ?? 0 };
      windows.set(kind, window);
    }
    if (window.printed >= maxPerSecond) {
      window.suppressed++;
      return undefined;
    }
    const { suppressed } = window;
    window.printed++;
    window.suppressed = 0;
    return suppressed;
  };
};

/** The exit statuses of a process that runs a node. */
export const NODE_EXIT_STATUS = {
  stopped: 0,
  failed: 1,
  notStarted: 2,
  interruptedTwice: 130,
} as const;

/** The limit applies to each kind of event separately. */
const MAX_LINES_PER_SECOND = 20;

const STOP_SIGNALS = ["SIGINT", "SIGTERM"] as const;

export interface RunOptions<P extends Protocol> extends NodeOptions<P> {
  /** Formats the error of a failed start. By default, the error's message is printed. */
  explain?(error: unknown): string;
  /** The node is not a member yet, so its peers refuse it until it is added. */
  readonly isJoining?: boolean;
}

const print = (self: string, text: string): void =>
  void process.stderr.write(escapeLines(`${new Date().toISOString()} ${self} ${text}\n`));

/** Returns a function that logs a node's events to stderr, at a limited rate. */
export const createEventLogger = <P extends Protocol>(
  self: string,
): ((event: NodeEvent<P>) => void) => {
  const limit = createLogRateLimiter(MAX_LINES_PER_SECOND);
  return (event) => {
    const text = formatNodeEvent(event);
    if (text === undefined) return;
    // An alarm is logged only once, so a burst of warnings must not suppress it.
    const suppressed = limit(event.kind === "machine" ? event.level : event.kind);
    if (suppressed === undefined) return;
    const note = suppressed === 0 ? "" : ` (${suppressed} similar lines were suppressed)`;
    print(self, `${text}${note}`);
  };
};

/**
 * Runs a node until it stops, logs to stderr, and returns the exit status. SIGINT or SIGTERM stops
 * the node cleanly, and a second signal exits at once. `onStarted` receives the running node.
 */
export const runNode = async <P extends Protocol>(
  options: RunOptions<P>,
  onStarted: (node: RunningNode<P>) => void = () => undefined,
  environment?: LogEnvironment,
): Promise<number> => {
  const logEvent = createEventLogger<P>(options.self);
  const onEvent: NodeOptions<P>["onEvent"] = (event) => {
    logEvent(event);
    options.onEvent?.(event);
  };
  const starting = startNode({ ...options, onEvent }, environment);
  let signals = 0;
  // A signal may arrive while the node still waits for its peers.
  const stop = (): void => {
    if (++signals > 1) process.exit(NODE_EXIT_STATUS.interruptedTwice);
    void starting.then(
      (node) => node.stop(),
      () => undefined,
    );
  };
  for (const signal of STOP_SIGNALS) process.on(signal, stop);
  try {
    let node: RunningNode<P>;
    try {
      node = await starting;
    } catch (error) {
      print(options.self, `cannot start: ${(options.explain ?? errorMessage)(error)}`);
      return NODE_EXIT_STATUS.notStarted;
    }
    onStarted(node);
    return (await node.ended) ? NODE_EXIT_STATUS.failed : NODE_EXIT_STATUS.stopped;
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
  }
};

const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
