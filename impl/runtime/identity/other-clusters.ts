// Notes the peers which say that they run a cluster without this node. A node with an empty log must
// then not help to found a second one. A node with data keeps serving, and raises an alarm.
//
// Spec: test/impl/runtime/identity/first-meeting.ts.
import type { NodeId } from "../core.ts";
import { haveDisjointMajorities } from "./first-meeting.ts";
import type { NodeHello } from "./hello.ts";
import type { Refusal } from "./refusal.ts";

/** What this node knows about its own cluster. */
export interface OwnCluster {
  readonly self: NodeId;
  readonly canAddMembers: boolean;
  isEmpty(): boolean;
  isMember(node: NodeId): boolean;
  isFounder(node: NodeId): boolean;
  hasMet(node: NodeId): boolean;
  listVoters(): readonly NodeId[];
}

export class OtherClusters {
  readonly #own: OwnCluster;
  readonly #refusals = new Map<NodeId, Refusal & { readonly wasMember: boolean }>();
  /** The last hello of each peer that this node has accepted. */
  readonly #hellos = new Map<NodeId, NodeHello>();

  constructor(own: OwnCluster) {
    this.#own = own;
  }

  noteAccepted(hello: NodeHello): void {
    this.#hellos.set(hello.node, hello);
  }

  noteConnected(peer: NodeId): void {
    this.#refusals.delete(peer);
  }

  noteUnreachable(peer: NodeId, refusal: Refusal | undefined): void {
    if (refusal?.isForeign || refusal?.code === "unknown-node")
      this.#refusals.set(peer, { ...refusal, wasMember: this.#own.isMember(peer) });
    // An empty node keeps waiting while the other cluster restarts.
    else if (!this.#own.isEmpty()) this.#refusals.delete(peer);
  }

  /** A node that only `peers` names is dropped a second after the start, but its answer stands. */
  noteLeft(peer: NodeId): void {
    this.#hellos.delete(peer);
    if (this.#refusals.get(peer)?.wasMember) this.#refusals.delete(peer);
  }

  /**
   * Whether a peer's messages could make this node found a second cluster. A peer whose log has a
   * change of members may be adding this node, and that change will replace this node's own list.
   */
  mustIgnore(peer: NodeId): boolean {
    if (this.#refusals.size === 0 || !this.#own.isEmpty()) return false;
    return this.#hellos.get(peer)?.member === undefined && this.#listConflicts().length > 0;
  }

  findAlarm(): string | undefined {
    const conflicts = this.#listConflicts();
    if (conflicts.length === 0) return undefined;
    const peers = conflicts.map(([peer]) => peer).sort();
    const [[, refusal]] = conflicts;
    const alarm = `this node is refused by ${peers.join(", ")}: ${refusal.why}. ${this.#advise(refusal)}`;
    // Only members are called again, so this node cannot notice that any other peer has stopped.
    const isRechecked = peers.every((peer) => this.#own.isMember(peer));
    return isRechecked
      ? alarm
      : `${alarm}. Even if the other cluster stops, this alarm stays until this node restarts`;
  }

  #listConflicts(): [NodeId, Refusal][] {
    return [...this.#refusals].filter(([peer, refusal]) => this.#isConflict(peer, refusal));
  }

  #isConflict(peer: NodeId, { isForeign, voters }: Refusal): boolean {
    const own = this.#own;
    if (isForeign) return true;
    // A peer may not have heard of a later member yet, but a founder knows all founders.
    if (!own.isFounder(own.self) || !own.isFounder(peer)) return false;
    // A peer that once accepted this node has removed it since.
    if (!own.isEmpty() && own.hasMet(peer)) return false;
    // An earlier release names no voters. It passes if it works with a node that accepts this one.
    if (voters === undefined) return own.isEmpty() && !this.#isKnownToPeers(peer);
    return voters.length > 0 && haveDisjointMajorities(voters, own.listVoters());
  }

  #isKnownToPeers(node: NodeId): boolean {
    return [...this.#hellos.values()].some(({ met }) => met?.some(([peer]) => peer === node));
  }

  #advise({ isForeign }: Refusal): string {
    if (!this.#own.isEmpty()) {
      const finding = isForeign
        ? "There are"
        : "Unless this node was removed, its list of peers has made";
      return `${finding} two clusters, and neither has the other's writes. Keep all folders, and send clients only to the cluster that has your data`;
    }
    const outcome = "This node is empty, and does not found a second cluster";
    if (isForeign) return outcome;
    const growing = this.#own.canAddMembers
      ? "start each new node with --join on an empty folder, and add it with add-member"
      : "its members are fixed, so move its data to a new one";
    return `${outcome}. A longer list of peers does not grow a cluster: ${growing}. If the other cluster is the mistake, stop it and restart this node`;
  }
}
