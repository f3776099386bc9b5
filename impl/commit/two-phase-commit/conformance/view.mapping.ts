/**
 * Maps one transfer, among all that are running, to the single transaction of
 * specs/commit/two-phase-commit/recovery/, for conformance tests. This file maps states, and
 * view-hints.mapping.ts maps steps.
 *
 * A crashed node counts as down in the spec only if it was involved in the transfer: the
 * coordinator once the client has asked, and a store once it has a durable record. Otherwise the
 * crash looks like a delay. A read-only store keeps nothing, so only its messages are observed.
 */
import {
  type Instance,
  type Mapping,
  unobserved,
  type View,
} from "../../../../specs/language/index.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import { actionsByNode } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { TwoPhaseCommit } from "../node.ts";
import { isBefore } from "../transaction-id.ts";
import {
  type CommitCluster,
  type CommitSpec,
  coordinatorTransaction,
  createSpecNames,
  isDurable,
  type ParticipantId,
  participantEntry,
  type SpecNames,
  type TrackedTransfer,
  toSpecMessage,
  viewLog,
} from "./abstraction.mapping.ts";
import { coordinatorChoices, participantChoices, toHints } from "./view-hints.mapping.ts";

export { commitConstants } from "./abstraction.mapping.ts";

export const twoPhaseCommitMapping =
  (tracked: TrackedTransfer) =>
  (
    instance: Instance<CommitSpec>,
  ): Mapping<CommitSpec, CommitCluster, ClusterEvent<TwoPhaseCommit>> => {
    const names = createSpecNames(instance, tracked);
    const hintsForStep = (
      node: NodeId,
      before: CommitCluster,
      after: CommitCluster,
      step: ClusterEvent<TwoPhaseCommit>,
    ) => {
      const nodeStep = { names, node, before, after, step };
      if (node === names.coordinator) return toHints(coordinatorChoices(nodeStep));
      return names.participants.includes(node) ? toHints(participantChoices(nodeStep)) : "stutter";
    };
    return {
      view: (cluster) => viewCluster(names, cluster),
      actions: actionsByNode(hintsForStep),
    };
  };

const viewCluster = (names: SpecNames, cluster: CommitCluster): View<CommitSpec["state"]> => ({
  coordinator: viewCoordinator(names, cluster),
  participant: ((p: ParticipantId) =>
    viewParticipant(names, cluster, names.node(p))) as SpecView["participant"],
  messages: viewMessages(names, cluster),
  history: unobserved,
});

type SpecView = View<CommitSpec["state"]>;

const viewCoordinator = (names: SpecNames, cluster: CommitCluster): SpecView["coordinator"] => {
  const transaction = coordinatorTransaction(names, cluster);
  const { stable, buffer } = viewLog(names, cluster, names.coordinator);
  return {
    state: viewCoordinatorState(names, cluster),
    yes: (transaction?.yes ?? []).map(names.participant),
    done: (transaction?.done ?? []).map(names.participant),
    stable: stable.filter((record) => record !== "prepared"),
    buffer: buffer.filter((record) => record !== "prepared"),
  };
};

const viewCoordinatorState = (names: SpecNames, cluster: CommitCluster) => {
  if (!names.isAsked(cluster)) return "working";
  if (!cluster.nodes[names.coordinator].up) return "down";
  const transaction = coordinatorTransaction(names, cluster);
  if (transaction === undefined) return "noInformation";
  if (transaction.outcome !== null) return transaction.outcome.type;
  return isDurable(cluster, names.coordinator, transaction.asksAfter) ? "waiting" : "working";
};

const viewParticipant = (names: SpecNames, cluster: CommitCluster, node: NodeId) => {
  if (names.isReader(node))
    return {
      state: unobserved,
      ...fencedField(names, unobserved),
      stable: unobserved,
      buffer: unobserved,
    };
  // A store that agrees to a takeover before it votes logs an abort, which is a stronger fence.
  return { ...viewParticipantLog(names, cluster, node), ...fencedField(names, false) };
};

/** The spec has the field `fenced` only if stores may take over coordination. */
const fencedField = <F>(names: SpecNames, value: F) =>
  names.areTransferred ? { fenced: value } : {};

const viewParticipantLog = (names: SpecNames, cluster: CommitCluster, node: NodeId) => {
  const { stable, buffer } = viewLog(names, cluster, node);
  if (stable.length === 0) return { state: "working" as const, stable: [], buffer: [] };
  const isRecord = (record: string) =>
    record === "prepared" || record === "commit" || record === "abort";
  const { core } = cluster.nodes[node];
  // Once a store has forgotten a decided transaction, only its log shows the outcome.
  const isForgotten = core?.role === "participant" && isBefore(names.tx, core.low);
  const last =
    [...stable, ...buffer].at(-1) === "commit" ? ("committed" as const) : ("aborted" as const);
  const known =
    participantEntry(names, cluster, node)?.state ?? (isForgotten ? last : ("working" as const));
  const state = core === undefined ? ("down" as const) : known;
  return { state, stable: stable.filter(isRecord), buffer: buffer.filter(isRecord) };
};

/** Every message in flight must have been sent in the spec. Client replies must match exactly. */
const viewMessages = (names: SpecNames, { network, replies }: CommitCluster) => {
  const sent = network
    .filter(({ message }) => names.isIts(message.tx))
    .map(({ from, to, message }) => toSpecMessage(names, from, to, message));
  const transferReplies = replies.filter(
    ({ command }) => command.type === "transfer" && names.isTransfer(command),
  );
  const reply = (decision: "commit" | "abort") => ({ type: "Reply", decision }) as const;
  const wasReplied = (decision: "commit" | "abort") =>
    transferReplies.some(
      ({ result }) => result.type === (decision === "commit" ? "committed" : "aborted"),
    );
  const decisions = ["commit", "abort"] as const;
  return {
    has: [...sent, ...decisions.filter(wasReplied).map(reply)],
    lacks: decisions.filter((decision) => !wasReplied(decision)).map(reply),
  };
};
