// Translates the nodes and entries of a Raft cluster to the values of its spec.
import type { raftDisk } from "../../../../specs/consensus/raft/raft-disk.ts";
import { type Id, ids, type Read } from "../../../../specs/language/index.ts";
import { EntryNumbers } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Entry, Member } from "../../../kit/log/log.ts";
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

/**
 * Keeps the translation for one run. A server of the spec never loses its disk, so it stands for a
 * disk, and not for a name. A node with a new disk is another server, and its old one stays silent.
 */
export class RaftView {
  /** The spec's commands are numbers. Entries that differ only in their term share one. */
  readonly numbers = new EntryNumbers();
  private readonly nodes: readonly NodeId[];
  /** The server of each node's current disk. */
  private readonly servers: Map<NodeId, ServerId>;
  /** The node of every server so far, in the spec's order. */
  private readonly owners: Map<ServerId | null, NodeId>;
  /** The disks that have been replaced, the oldest first, each with its last term. */
  private readonly oldDisks: { node: NodeId; server: ServerId; term: number }[] = [];
  /** The indexes at which any leader has proposed members, the highest first. */
  private membershipIndexes: readonly number[] = [];
  private firstConfiguration: SpecConfiguration | undefined;
  /** For a frozen list of a node's members, the configuration that it was found to equal. */
  readonly matchingMembers: WeakMap<object, SpecConfiguration> = new WeakMap();

  constructor(nodes: readonly NodeId[]) {
    this.nodes = [...nodes];
    const { values } = ids("server", nodes.length);
    this.servers = new Map(nodes.map((node, k) => [node, values[k]]));
    this.owners = new Map(nodes.map((node, k) => [values[k], node]));
  }

  /** Gives the node the next spare server. `term` is the last term on its old disk. */
  replaceDisk(node: NodeId, term: number): void {
    const { size } = this.owners;
    const spare = ids("server", size + 1).values[size];
    this.oldDisks.push({ node, server: this.toServer(node), term });
    this.servers.set(node, spare);
    this.owners.set(spare, node);
  }

  hasNewDisk(node: NodeId): boolean {
    return this.oldDisks.some((disk) => disk.node === node);
  }

  /** Returns the server that asked for votes in a term. Its request may outlive its disk. */
  toCandidate(node: NodeId, term: number): ServerId {
    const oldDisk = this.oldDisks.find((disk) => disk.node === node && term <= disk.term);
    return oldDisk?.server ?? this.toServer(node);
  }

  toServer(node: NodeId): ServerId {
    return this.servers.get(node) as ServerId;
  }

  toNode(server: ServerId | null): NodeId | null {
    return this.owners.get(server) ?? null;
  }

  toNodes(servers: readonly (ServerId | null)[]): NodeId[] {
    return this.nodes.filter((node) => servers.some((server) => this.toNode(server) === node));
  }

  toVoters(members: readonly Member[]): ServerId[] {
    return [...this.owners.keys()].filter((server): server is ServerId =>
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

  hasMembershipEntry(log: SpecServer["log"]): boolean {
    return this.membershipIndexes.some(
      (at) => at <= log.length && this.numbers.entries[log[at - 1].value].members !== undefined,
    );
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
