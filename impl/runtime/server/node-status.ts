// Collects the status report of a running node from its core, log and transport.
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Core, Protocol } from "../core.ts";
import type { CoreStatus, NodeStatus } from "../status.ts";
import { formatAddress } from "../tcp/address.ts";
import type { Transport } from "../tcp/transport.ts";
import type { Log } from "../wal/log.ts";

/**
 * Returns the total size of the files in a folder. A file that is deleted meanwhile counts as 0.
 */
export const folderBytes = async (folder: string): Promise<number> => {
  const names = await readdir(folder).catch(() => []);
  const sizes = await Promise.all(
    names.map((name) =>
      stat(join(folder, name)).then(
        ({ size }) => size,
        () => 0,
      ),
    ),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
};

export interface StatusSources<P extends Protocol> {
  readonly core: Pick<Core<P>, "standing">;
  readonly state: P["state"];
  readonly log: Pick<Log<P>, "identity" | "lsn" | "durableLsn" | "syncs">;
  readonly transport: Pick<Transport<P>, "address" | "peers" | "clients">;
  readonly data: string;
  /** The `performance.now` time at which the node started. */
  readonly startedAt: number;
  readonly taken: number;
  readonly answered: number;
  readonly rejected: number;
  /** Alarms that the core does not know of. */
  readonly alarms?: readonly string[];
  /** Set once the core takes no more steps. */
  readonly end?: "stopped" | "failed" | undefined;
  /** Names the peers that the node must meet before its core takes steps. */
  readonly waitingFor?: string | undefined;
}

/** A core that has ended still holds its last role, and what it knew about the leader and the peers. */
const describeCore = <P extends Protocol>({
  core,
  state,
  alarms: others = [],
  end,
  waitingFor,
}: StatusSources<P>): Partial<CoreStatus> => {
  // The position is only for catch-up-watch.ts, and would mean nothing to an operator.
  const { catchUpPosition: _, ...status }: Partial<CoreStatus> = core.standing?.(state) ?? {};
  const alarms = [...others, ...(status.alarms ?? [])];
  const isWaiting = waitingFor !== undefined && !end;
  return {
    ...(isWaiting ? { role: "waiting", also: { for: waitingFor } } : status),
    ...(alarms.length > 0 && { alarms }),
    ...(end && { role: end, behind: {} }),
    ...(end && status.also?.leader !== undefined && { also: { ...status.also, leader: "none" } }),
  };
};

export const buildNodeStatus = async <P extends Protocol>(
  sources: StatusSources<P>,
): Promise<NodeStatus> => {
  const { log, transport, data, startedAt, taken, answered, rejected } = sources;
  const { node, protocol, version, cluster, incarnation } = log.identity;
  const { behind = {}, ...coreStatus } = describeCore(sources);
  const peers = Object.entries(transport.peers()).map(([peer, status]) => {
    return [peer, peer in behind ? { ...status, behind: behind[peer] } : status];
  });
  return {
    schema: 1,
    node,
    protocol,
    version,
    cluster,
    incarnation,
    address: formatAddress(transport.address),
    ...coreStatus,
    seconds: Math.round((performance.now() - startedAt) / 1000),
    peers: Object.fromEntries(peers),
    log: {
      last: log.lsn,
      durable: log.durableLsn,
      syncs: log.syncs,
      bytes: await folderBytes(data),
    },
    requests: { taken, answered, clients: transport.clients },
    rejected,
  };
};
