// How clients ask the groups of the database, by a connection or inside the node's own process.
import type { ClusterCommand, ClusterResult } from "../../../kit/log/cluster-commands.ts";
import type { Union } from "../../../kit/schema.ts";
import type { directory } from "../directory.ts";
import type { shard } from "../shard.ts";

export type ShardAnswer = Union<(typeof shard)["results"]>;
export type DirectoryAnswer = Union<(typeof directory)["results"]>;

/** The groups, by kind: there is one directory. */
type GroupKind = "directory" | "shard";

export interface GroupClient {
  readonly directory: (command: Union<(typeof directory)["commands"]>) => Promise<DirectoryAnswer>;
  readonly shard: (of: number, command: Union<(typeof shard)["commands"]>) => Promise<ShardAnswer>;
  /** What can be asked of any group of Raft. */
  readonly cluster: (
    kind: GroupKind,
    of: number,
    command: ClusterCommand,
  ) => Promise<ClusterResult>;
}

interface Answer {
  readonly type: string;
  readonly result?: unknown;
  readonly why?: string;
}

export const createGroupClient = (
  request: (command: { readonly type: string }) => Promise<unknown>,
): GroupClient => {
  const ask = async (type: GroupKind, of: number, command: object): Promise<never> => {
    const { result, why } = (await request({ type, of, command } as { type: string })) as Answer;
    if (result === undefined) throw new RangeError(`refused: ${why}`);
    return result as never;
  };
  return {
    directory: (command) => ask("directory", 0, command),
    shard: (of, command) => ask("shard", of, command),
    cluster: ask,
  };
};
