// Translates the nodes and entries of a Raft cluster to the values of its spec.
import type { raftDisk } from "../../../../specs/consensus/raft-disk.ts";
import { type Id, ids, type Read } from "../../../../specs/language/index.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Entry, Member } from "../../../kit/log/log.ts";
import { EntryNumbers } from "../../../kit/log/reference-machine.mapping.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { UpHost } from "../../../runtime/host.ts";
import type { createRaftSchema } from "../schema.ts";
import type { RaftState } from "../state.ts";

export type RaftSchema = ReturnType<typeof createRaftSchema>;
export type RaftTypes = RuntimeTypes<RaftSchema, RaftState>;
export type RaftCluster = Cluster<RaftTypes>;
export type RaftStep = ClusterEvent<RaftTypes>;
export type SpecState = Read<ReturnType<typeof raftDisk>["state"]>;
type ServerId = Id<"server">;
export type SpecServer = SpecState["server"][ServerId];

/** Keeps the translation for one run. */
export class RaftView {
  /** The spec's commands are numbers. Entries that differ only in their term share one. */
  readonly numbers = new EntryNumbers();
  private readonly nodes: readonly NodeId[];
  private readonly servers: ReadonlyMap<NodeId, ServerId>;
  /** The indexes at which any leader has proposed members, the highest first. */
  private membershipIndexes: readonly number[] = [];
  private firstConfiguration: SpecConfiguration | undefined;
  /** For a frozen list of a node's members, the configuration that it was found to equal. */
  readonly matchingMembers: WeakMap<object, SpecConfiguration> = new WeakMap();

  constructor(nodes: readonly NodeId[]) {
    this.nodes = [...nodes];
    const { values } = ids("server", nodes.length);
    this.servers = new Map(nodes.map((node, k) => [node, values[k]]));
  }

  toServer(node: NodeId): ServerId {
    return this.servers.get(node) as ServerId;
  }

  toNode(server: ServerId | null): NodeId | null {
    return this.nodes.find((node) => this.toServer(node) === server) ?? null;
  }

  toNodes(servers: readonly (ServerId | null)[]): NodeId[] {
    return this.nodes.filter((node) => servers.includes(this.toServer(node)));
  }

  toVoters(members: readonly Member[]): ServerId[] {
    return [...this.servers.values()].filter((server) =>
      members.some(({ id, votes }) => votes && this.toServer(id) === server),
    );
  }

  toValue(entry: Entry): number {
    return this.numbers.numberOf(entry);
  }

  /** Notes that a leader appends an entry with members, so that `getMembers` need not scan logs. */
  recordMembershipEntry(index: number): void {
    this.membershipIndexes = [...new Set([index, ...this.membershipIndexes])].sort((a, b) => b - a);
  }

  /** Returns the members as of an index of the spec's log, which must have an entry. */
  getMembers(log: SpecServer["log"], index: number): readonly Member[] {
    for (const at of this.membershipIndexes) {
      if (at > index) continue;
      const { members } = this.numbers.entries[log[at - 1].value];
      if (members !== undefined) return members;
    }
    const { voters } = log[0];
    if (this.firstConfiguration?.voters !== voters) {
      const members = this.toNodes(voters).map((id) => ({ id, address: null, votes: true }));
      this.firstConfiguration = { voters, members };
    }
    return this.firstConfiguration.members;
  }
}

interface SpecConfiguration {
  readonly voters: readonly (ServerId | null)[];
  readonly members: readonly Member[];
}

/** A follower may put off applying committed entries. Until then, a timer holds the index. */
export const getCommitIndex = ({ core, timers }: UpHost<RaftTypes>): number => {
  let { commitIndex } = core.state;
  for (const timer in timers)
    if (timer.includes('"commit"')) commitIndex = Math.max(commitIndex, JSON.parse(timer).index);
  return commitIndex;
};
