// Replaces disks in simulated runs as an operator does: once a member's removal is committed, it is
// started to join on an empty disk, under its old name. The clients remove it, and add it again.
import type { Mismatch } from "../../../../specs/language/index.ts";
import { allMembers, initialConfiguration } from "../../../kit/log/configuration.ts";
import { lastIndex } from "../../../kit/log/log.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host } from "../../../runtime/host.ts";
import { isAfter, LOG_START, positionAt } from "../position.ts";
import type { RaftState } from "../state.ts";
import type { RaftCluster, RaftStep, RaftTypes, RaftView, SpecState } from "./raft-view.mapping.ts";

/** The `replacedDisks` of one run. Its instance needs a further server for each of the `spares`. */
export class RaftDiskReplacements {
  readonly spares: number;
  private readonly nodes: readonly NodeId[];
  /** A committed position at or after the removal of every node whose disk was replaced. */
  private removedAt = LOG_START;

  constructor(nodes: readonly NodeId[], spares: number) {
    this.nodes = nodes;
    this.spares = spares;
  }

  allows(node: NodeId, cluster: RaftCluster): boolean {
    const hosts = Object.values(cluster.nodes);
    const [leader, ...rivals] = hosts.flatMap(({ core }) =>
      core?.state.role === "leader" || core?.state.role === "candidate" ? [core.state] : [],
    );
    // A deposed leader would take the new disk for the old one. Real nodes refuse that connection,
    // but the simulated network has no such check.
    if (leader?.role !== "leader" || rivals.length > 0) return false;
    const { log, commitIndex, firstIndex, currentTerm } = leader;
    if (commitIndex < firstIndex || allMembers(log).some(({ id }) => id === node)) return false;
    // A leader of a later term may have added the node again.
    if (hosts.some((host) => getTerm(host) > currentTerm)) return false;
    // An unused disk is not worth a spare.
    if (getTerm(cluster.nodes[node]) === 0) return false;
    this.removedAt = positionAt(log, commitIndex);
    return true;
  }

  /** A node that is started to join takes all its peers for the members. */
  createRecord(node: NodeId): RaftTypes["record"] {
    const { members } = initialConfiguration(this.nodes.filter((peer) => peer !== node));
    return { type: "Members", members };
  }

  /** Whether a node lags so far that its voters may include a disk that no longer exists. */
  mayCountOldDisk({ log }: RaftState): boolean {
    return isAfter(this.removedAt, positionAt(log, lastIndex(log)));
  }
}

const getTerm = ({ core, disk }: Host<RaftTypes>): number =>
  core?.state.currentTerm ??
  Math.max(0, ...disk.records.map((record) => (record.type === "Term" ? record.term : 0)));

/**
 * Checks that a node neither campaigns with, nor supports, a log in which its name means an old disk.
 * The spec would object only in the rare run where that decides an election.
 */
export function* compareVoterIdentity(
  view: RaftView,
  spec: SpecState,
  node: NodeId,
  step: RaftStep,
): Iterable<Mismatch> {
  if (!view.hasNewDisk(node)) return;
  for (const effect of step.effects) {
    if (effect.kind !== "send") continue;
    const { message, to } = effect;
    const isGranted = "granted" in message && message.granted;
    const request = isGranted && step.action === "deliver" ? step.args.message : message;
    if (!("lastLogIndex" in request) || request.lastLogIndex === 0) continue;
    const voters = spec.sent[request.lastLogTerm]?.log[request.lastLogIndex - 1]?.voters ?? [];
    if (view.toNodes(voters).includes(node) && !voters.includes(view.toServer(node)))
      yield {
        field: `${message.type}(${node} -> ${to}).voter`,
        implementation: `the new disk of ${node}`,
        spec: `an old disk of ${node}`,
      };
  }
}
