// Runs nodes of any protocol in virtual time, with its default settings.
import { join } from "node:path";
import { kitProtocols } from "../../../../impl/cli/kit-protocols.ts";
import { startDatabase } from "../../../../impl/entries/database.ts";
import { startStore } from "../../../../impl/entries/quorum-store.ts";
import { startCommitNode } from "../../../../impl/entries/two-phase-commit.ts";
import { type CommonStartOptions, start } from "../../../../impl/kit/start.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { addressOf, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

/** Everything that `quorate run` can run. */
export const SERVICES = [...Object.keys(kitProtocols), "quorum-store", "two-phase-commit"];

type Flags = Pick<
  CommonStartOptions,
  "replace" | "join" | "initialise" | "peers" | "cluster" | "log"
> & { readonly config?: object };
type Placement = Required<Pick<CommonStartOptions, "id" | "peers" | "data" | "log">> & Flags;
type Start = (options: Placement) => Promise<unknown>;

const loadService = async (name: string): Promise<Start> => {
  if (name === "database") return startDatabase;
  if (name === "quorum-store") return startStore;
  if (name === "two-phase-commit")
    return (options) => startCommitNode({ ...options, coordinator: "a" });
  const protocol: Untyped = await kitProtocols[name].load(async () => keyValue as Untyped);
  return (options) => start(protocol, options);
};

export interface RunningService {
  /** The running nodes. */
  readonly nodes: Readonly<Record<string, Untyped>>;
  folderOf(id: string): string;
  start(id: string, data?: string, flags?: Flags): Promise<Untyped>;
  stop(id: string): Promise<void>;
}

/** Starts a node for each letter of `ids`, lets them meet, and runs `body`. */
export const withService = async (
  name: string,
  ids: string,
  body: (service: RunningService) => Promise<void>,
): Promise<void> => {
  const startService = await loadService(name);
  const peers = Object.fromEntries([...ids].map((id) => [id, addressOf(id)]));
  await withCluster("raft", async (cluster) => {
    const { nodes } = cluster;
    const folderOf = (id: string) => join(cluster.folder, id);
    const startNode = async (id: string, data = folderOf(id), flags: Flags = {}) => {
      const log = (line: string) => cluster.note(`${id}: ${line}`);
      nodes[id] = await startService({ id, peers, data, log, ...flags });
      return nodes[id];
    };
    await Promise.all([...ids].map((id) => startNode(id)));
    await sleep(500);
    await body({ nodes, folderOf, start: startNode, stop: (id) => cluster.stop(id) });
  });
};
