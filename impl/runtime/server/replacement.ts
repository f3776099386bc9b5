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
  ifLost = "Bring its folder back.",
}: Replaceable<P>): void => {
  if (replacing) return;
  throw new LogError(
    "misuse",
    `A node of ${name} cannot take the place of one that lost its disk: the other nodes do not know all that it knew. ${ifLost}`,
  );
};

/** The log of a node that takes the place of another says so before anything else, also if the first attempt was interrupted. */
export const ensureReplacementRecord = async <P extends Protocol>(
  opened: OpenedLog<P>,
  core: Replaceable<P>,
): Promise<OpenedLog<P>> => {
  const { log, durable } = opened;
  const at = replacementTime(log.identity.incarnation);
  if (at === undefined || durable.lsn > 0) return opened;
  requireReplaceable(core);
  const record = core.replacing?.(at) as P["record"];
  log.append([record]);
  return { ...opened, durable: { lsn: await log.sync(), records: [record] } };
};

// A folder that was restored from a backup has forgotten promises, just as a lost disk has. So the cure is the same: the node sets
// the log aside and takes its own place. To its program it stays one node.

class StaleLogError extends Error {}

/** Of a node that another one refuses for what it has forgotten. */
export const refusalToError = (
  { why, isOlder }: Refusal,
  { ifLost }: Pick<Core<Protocol>, "ifLost">,
): Error => new (isOlder ? StaleLogError : Error)(ifLost === undefined ? why : `${why}. ${ifLost}`);

export const canCatchUp = <P extends Protocol>({ core, config }: NodeOptions<P>): boolean =>
  core.replacing !== undefined && (core.isRedundant?.(config) ?? true);

export const startWithStaleLogRecovery = async <P extends Protocol>(
  options: NodeOptions<P>,
  start: (options: NodeOptions<P>, ground: LogEnvironment) => Promise<RunningNode<P>>,
  ground: LogEnvironment = realEnvironment,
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
  const anew = async (place: Pick<NodeOptions<P>, "listen">): Promise<RunningNode<P>> => {
    onEvent({ kind: "set-aside", folder: await setAside(data, owner, ground) });
    const before = { ...peers };
    const next = await start(
      { ...options, ...place, peers: before, initialise: false, replace: false },
      ground,
    );
    for (const [peer, address] of Object.entries(peers))
      if (address !== before[peer]) next.moved(peer, address);
    return next;
  };

  let node = (await isSetAsideUnfinished(data, ground))
    ? await anew({})
    : await start({ ...options, onEvent }, ground);
  const renewed = node.ended.then(async () => {
    if (isOlder && !isStopped) node = await anew({ listen: node.address });
  });
  if (isOlder) await renewed;
  const ended = renewed.then(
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
    request: (command, timeoutMs) => node.request(command, timeoutMs),
    moved: (peer, address) => {
      node.moved(peer, address);
      peers[peer] = address;
    },
    connected: () => node.connected(),
    counts: () => node.counts(),
    status: () => node.status(),
    stop: async () => {
      isStopped = true;
      if (isOlder) await Promise.allSettled([renewed]);
      await node.stop();
    },
    ended,
  };
};
