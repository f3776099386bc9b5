import type { NodeId, Protocol } from "../runtime/core.ts";
import type { NodeEvent } from "../runtime/server/node-event.ts";
import { NODE_EXIT_STATUS, type RunOptions, runNode } from "../runtime/server/run-node.ts";
import type { RunningNode } from "../runtime/server/start-node.ts";
import { formatAddress } from "../runtime/tcp/address.ts";
import { LogError } from "../runtime/wal/log-error.ts";
import type { RunFlags, TlsFlags } from "./node-options.ts";
import { loadTlsFiles } from "./parse-flags.ts";
import { keep, requireSame, type Settings } from "./settings.ts";
import { tuneForServing } from "./v8-flags.ts";

interface ReadinessListener {
  ready(): void;
  /** Every other node refuses this one; it goes on trying. */
  refused(why: string): void;
}

/**
 * A node that all others refuse is not ready, whatever it may do itself. So each is heard first, unless one is away: then nothing is
 * known against this node. `listening` is to be called once it runs.
 */
export const createReadinessTracker = (peers: readonly NodeId[], telling: ReadinessListener) => {
  const refusing = new Set<NodeId>();
  let isReady = false;
  const ready = (): void => {
    if (!isReady) telling.ready();
    isReady = true;
  };
  return {
    event: <P extends Protocol>(event: NodeEvent<P>): void => {
      if (isReady) return;
      if (event.kind === "connected") return ready();
      if (event.kind !== "unreachable") return;
      const { peer, refusal, why } = event;
      if (refusal === undefined || refusal.code === "busy" || refusal.code === "late")
        return ready();
      if (refusing.has(peer)) return;
      refusing.add(peer);
      if (refusing.size === peers.length) telling.refused(why);
    },
    listening: (patienceMs: number): void => {
      if (peers.length === 0) return ready();
      setTimeout(() => {
        if (refusing.size < peers.length) ready();
      }, patienceMs).unref();
    },
  };
};

/** Runs a node as this process, says on stdout when it is ready, and gives the status to exit with once it has ended. */
export const serve = async <P extends Protocol>(
  options: RunOptions<P>,
  settings: Settings,
  flags: Pick<RunFlags, "metrics" | keyof TlsFlags>,
  started: (node: RunningNode<P>) => void = () => undefined,
): Promise<number> => {
  const { core, self, data, peers, isJoining = false } = options;
  const { metrics } = flags;
  const security = loadTlsFiles(flags);
  requireSame(data, settings);
  let at: string | undefined;
  let isReady = false;
  // Peers may take a node before it has heard them all, and runs.
  const announce = (): void => {
    if (isReady && at !== undefined)
      process.stdout.write(`${core.name} ${self} is ready at ${at}\n`);
  };
  const state = createReadinessTracker(
    // The others refuse whoever is no member yet.
    isJoining ? [] : Object.keys(peers).filter((peer) => peer !== self),
    {
      ready: () => {
        isReady = true;
        announce();
      },
      refused: (why) =>
        void process.stderr.write(
          `quorate: ${self} is not ready: every other node refuses it: ${why}\n`,
        ),
    },
  );
  const onEvent: RunOptions<P>["onEvent"] = (event) => {
    options.onEvent?.(event);
    // Such a node starts anew or fails, and says so itself.
    if (event.kind !== "unreachable" || !event.refusal?.isOlder) state.event(event);
  };
  const explained = (error: unknown): string =>
    options.replace && error instanceof LogError && error.code === "already-initialised"
      ? `--replace needs an empty folder, and ${data} holds a log. If that is an older copy, move it away. If the node has been ` +
        "started with --replace on this folder before, leave the flag out."
      : explainStartError(error, core.ifLost ?? (core.replacing && REPLACE_ADVICE));
  const status = await runNode<P>({ ...options, security, onEvent, explain: explained }, (node) => {
    tuneForServing();
    if (metrics !== undefined) void startMetrics(node, metrics);
    keep(data, settings);
    at = formatAddress(node.address);
    started(node);
    announce();
    state.listening(PEER_TIMEOUT_MS);
  });
  // As with every other command, what went wrong is 2.
  return status === NODE_EXIT_STATUS.failed ? 2 : status;
};

/** A port that is taken is no reason for a node to stop. */
const startMetrics = async <P extends Protocol>(
  node: RunningNode<P>,
  port: number,
): Promise<void> => {
  try {
    const { serveMetrics } = await import("../runtime/server/metrics.ts");
    const metrics = await serveMetrics(node, port);
    process.stderr.write(`quorate: metrics are at http://127.0.0.1:${metrics.port}/metrics\n`);
    void node.ended.then(metrics.close);
  } catch (error) {
    process.stderr.write(
      `quorate: --metrics: ${error instanceof Error ? error.message : String(error)}\n`,
    );
  }
};

/** Peers that neither answer nor refuse by then are away. */
const PEER_TIMEOUT_MS = 1000;

/** Why it could not start, and what to do, in words of the command line. */
const explainStartError = (error: unknown, ifLost: string | undefined): string => {
  const said = error instanceof Error ? error.message : String(error);
  if (error instanceof LogError) {
    const isLost = error.code === "corrupt" || error.code === "not-initialised";
    return [said, LOG_ADVICE[error.code], isLost ? ifLost : undefined]
      .filter((part) => part !== undefined)
      .join(" ");
  }
  const { code = "" } = error as NodeJS.ErrnoException;
  const advice = LISTEN_ADVICE[code];
  return advice === undefined ? said : `${said}: ${advice}`;
};

const REPLACE_ADVICE =
  "(If the node's disk was lost, start it once on an empty folder with --replace: it gets from the others what it has lost.)";

const LOG_ADVICE: Partial<Record<LogError["code"], string>> = {
  "not-initialised": "(--initialise has it initialised.)",
  "already-initialised": "(Leave --initialise out.)",
};

const LISTEN_ADVICE: Readonly<Record<string, string>> = {
  EADDRINUSE:
    "another process listens there. Stop it, or give this node another address: in --peers, at every node; or by --listen, if " +
    "the others reach it elsewhere. (Leave --initialise out next time: its folder has been made.)",
  EADDRNOTAVAIL: "this machine has no such address. Give one of its own by --listen.",
  EACCES: "this process may not listen there. Ports above 1023 need no rights.",
  ENOTFOUND: "there is no such host. Give an address of this machine, such as 127.0.0.1:7001.",
};
