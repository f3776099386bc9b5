// Keeps a node from creating shards that its database does not have. Such a shard would never hold a
// row, but its records would stay in the log, so the node could not return to the right number.
//
// The log decides this, and not the saved settings: programs of earlier releases saved no number,
// and may have raised it already.
import type { RaftState } from "../../consensus/raft/raft.ts";
import type { Groups } from "../../kit/groups.ts";
import { unpackBundle } from "../../kit/log/bundle.ts";
import { latestConfiguration } from "../../kit/log/configuration.ts";
import type { Protocol } from "../../kit/protocol.ts";
import type { Schema, Tagged } from "../../kit/schema.ts";
import type { Directory } from "./directory.ts";

type GroupStates = Groups<"directory" | "shard", RaftState>;

/** A node was started with more shards than its folder and its database have. */
export class ShardCountError extends RangeError {
  /** The number with which the node can start. */
  readonly shards: number;

  constructor(shards: number, requested: number) {
    super(
      `shards: this database has ${shards}, not ${requested}. The number is fixed at the first start, so set it to ${shards}.`,
    );
    this.shards = shards;
  }
}

/** After a restart, the command that created the database may not have been applied again yet. */
const findShardCount = ({ machine, log }: RaftState): number | undefined => {
  const { shards } = machine as Directory;
  if (shards > 0) return shards;
  for (const { command, bundle } of log.entries) {
    const commands =
      bundle === undefined
        ? [command]
        : unpackBundle(bundle).flatMap(([, requests]) => requests.map((request) => request[1]));
    const found = commands.find((one) => one?.type === "found");
    if (found) return (found as Tagged & Pick<Directory, "shards">).shards;
  }
  return undefined;
};

const rejectExtraShards = ({ directory, shard }: GroupStates): void => {
  const created = findShardCount(directory[0]);
  if (created === undefined) return;
  // Each group logs its members when it first starts.
  const logged = shard.filter(({ log }) => latestConfiguration(log).index >= 0).length;
  const allowed = Math.max(created, logged);
  if (shard.length > allowed) throw new ShardCountError(allowed, shard.length);
};

/** A node on a new folder learns the number only from the others, when it is already running. */
const findMissingShardsAlarm = ({ directory, shard }: GroupStates): string | undefined => {
  const { shards } = directory[0].machine as Directory;
  if (shard.length >= shards) return undefined;
  return `shards: this database has ${shards}, but this node runs only ${shard.length}, and has no copy of the others. Remove the node, and add a new one that has ${shards}.`;
};

/**
 * Makes a node with too many shards throw a `ShardCountError` before it logs anything, and one with
 * too few raise an alarm.
 */
export const withFixedShardCount = <W extends Schema>(
  protocol: Protocol<W, GroupStates>,
): Protocol<W, GroupStates> => ({
  ...protocol,
  start: (node) => {
    rejectExtraShards(node.state as GroupStates);
    protocol.start?.(node);
  },
  replicas: (state) =>
    (protocol.replicas?.(state) ?? []).map((view) => ({
      ...view,
      findAlarm: () => view.findAlarm?.() ?? findMissingShardsAlarm(state),
    })),
});
