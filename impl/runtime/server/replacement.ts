// Replaces a node that has lost its state. The replacement starts with a special record, which
// makes it catch up from its peers before it counts toward a quorum.
//
// A folder that was restored from a backup has lost promises too, so it gets the same treatment
// automatically: when a peer reports the log as stale, the node sets it aside and restarts as its
// own replacement. The caller sees one `RunningNode` throughout.
import type { Core, Protocol } from "../core.ts";
import { replacementTime } from "../incarnation.ts";
import type { Refusal } from "../tcp/refusal.ts";
import { LogError } from "../wal/log-error.ts";
import { type LogEnvironment, type OpenedLog, realEnvironment } from "../wal/open-log.ts";
import { isSetAsideUnfinished, setAside } from "../wal/set-aside.ts";
import type { NodeEvent } from "./node-event.ts";
import type { NodeOptions, RunningNode } from "./running-node.ts";

type Replaceable<P extends Protocol> = Pick<Core<P>, "name" | "replacing" | "ifLost">;

export const requireReplaceable = <P extends Protocol>({
  name,
  replacing,
  ifLost = "Restore its data folder.",
}: Replaceable<P>): void => {
  if (replacing) return;
  throw new LogError(
    "misuse",
    `A node of ${name} cannot be replaced after losing its disk, because the other nodes do not hold all of its data. ${ifLost}`,
  );
};

/** Writes a replacement's first record if it is missing, also after an interrupted first start. */
export const ensureReplacementRecord = async <P extends Protocol>(
  opened: OpenedLog<P>,
  core: Replaceable<P>,
): Promise<OpenedLog<P>> => {
  const { log, durable } = opened;
  const replacedAt = replacementTime(log.identity.incarnation);
  if (replacedAt === undefined || durable.lsn > 0) return opened;
  requireReplaceable(core);
  const record = core.replacing?.(replacedAt) as P["record"];
  log.append([record]);
  return { ...opened, durable: { lsn: await log.sync(), records: [record] } };
};

/** A peer has refused this node because its log is an older copy. */
class StaleLogError extends Error {}

/** Creates the error that stops a node which a peer has refused for losing its state. */
export const refusalToError = (
  { why, isOlder, hasAdvice }: Refusal,
  { ifLost, replacing }: Pick<Core<Protocol>, "ifLost" | "replacing">,
): Error => {
  if (hasAdvice) return new Error(`${why}.`);
  const advice = replacing
    ? "If it is lost, start the node on an empty folder with --replace."
    : "If it is lost, follow how-to/replace-a-disk.md in the manual.";
  return new (isOlder ? StaleLogError : Error)(`${why}. ${ifLost ?? advice}`);
};

export const canCatchUp = <P extends Protocol>({ core, config }: NodeOptions<P>): boolean =>
  core.replacing !== undefined && (core.isRedundant?.(config) ?? true);

/** Starts a node. If its log turns out to be stale, sets the log aside and starts it again. */
export const startWithStaleLogRecovery = async <P extends Protocol>(
  options: NodeOptions<P>,
  start: (options: NodeOptions<P>, environment: LogEnvironment) => Promise<RunningNode<P>>,
  environment: LogEnvironment = realEnvironment,
): Promise<RunningNode<P>> => {
  const { core, cluster, self, data } = options;
  const owner = {
    cluster,
    node: self,
    protocol: core.name,
    version: core.version,
    opens: core.opens,
  };
  const peers = { ...options.peers };
  let isOlder = false;
  let isStopped = false;
  const onEvent = (event: NodeEvent<P>): void => {
    if (event.kind === "failed" && event.error instanceof StaleLogError) isOlder = true;
    else options.onEvent?.(event);
  };
  const restartAsReplacement = async (
    overrides: Pick<NodeOptions<P>, "listen">,
  ): Promise<RunningNode<P>> => {
    onEvent({ kind: "set-aside", folder: await setAside(data, owner, environment) });
    const before = { ...peers };
    const next = await start(
      { ...options, ...overrides, peers: before, initialise: false, replace: false },
      environment,
    );
    for (const [peer, address] of Object.entries(peers))
      if (address !== before[peer]) next.moved(peer, address);
    return next;
  };

  let node = (await isSetAsideUnfinished(data, environment))
    ? await restartAsReplacement({})
    : await start({ ...options, onEvent }, environment);
  const restarted = node.ended.then(async () => {
    if (isOlder && !isStopped) node = await restartAsReplacement({ listen: node.address });
  });
  if (isOlder) await restarted;
  const ended = restarted.then(
    () => node.ended,
    (error: Error) => {
      onEvent({ kind: "failed", error });
      return error;
    },
  );
  return {
    address: node.address,
    get incarnation() {
      return node.incarnation;
    },
    get state() {
      return node.state;
    },
    request: (command, timeoutMs, signal) => node.request(command, timeoutMs, signal),
    rollCall: node.rollCall,
    findIncarnation: (peer) => node.findIncarnation(peer),
    moved: (peer, address) => {
      node.moved(peer, address);
      peers[peer] = address;
    },
    connected: () => node.connected(),
    counts: () => node.counts(),
    status: () => node.status(),
    stop: async () => {
      isStopped = true;
      if (isOlder) await Promise.allSettled([restarted]);
      await node.stop();
    },
    ended,
  };
};
