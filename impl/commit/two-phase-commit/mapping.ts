/**
 * A transfer, seen as the transaction of specs/commit/two-phase-commit-recovery/: one of however many the sites have under way.
 *
 * A site of the spec is down from when it crashes until it restarts, if it had anything to do with the transfer: the coordinator
 * when its client had asked, a store when it had a record on its disk. Otherwise it is as if it had taken its time. So it is with
 * a store that has only read, which keeps nothing: of it only the messages are seen.
 */
import {
  type Instance,
  type Mapping,
  unobserved,
  type View,
} from "../../../specs/language/index.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import { actionsByNode } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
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
import { coordinatorChoices, participantChoices, toHints } from "./actions.mapping.ts";
import type { TwoPhaseCommit } from "./node.ts";
import { isBefore } from "./transaction-id.ts";

export { commitConstants, type TrackedTransfer as Looked } from "./abstraction.mapping.ts";

export const twoPhaseCommitMapping =
  (looked: TrackedTransfer) =>
  (
    instance: Instance<CommitSpec>,
  ): Mapping<CommitSpec, CommitCluster, ClusterEvent<TwoPhaseCommit>> => {
    const names = createSpecNames(instance, looked);
    const at = (
      node: NodeId,
      before: CommitCluster,
      after: CommitCluster,
      step: ClusterEvent<TwoPhaseCommit>,
    ) => {
      const sight = { names, node, before, after, step };
      if (node === names.coordinator) return toHints(coordinatorChoices(sight));
      return names.participants.includes(node) ? toHints(participantChoices(sight)) : "stutter";
    };
    return {
      view: (sites) => viewCluster(names, sites),
      actions: actionsByNode(at),
    };
  };

const viewCluster = (names: SpecNames, sites: CommitCluster): View<CommitSpec["state"]> => ({
  coordinator: viewCoordinator(names, sites),
  participant: ((p: ParticipantId) =>
    viewParticipant(names, sites, names.node(p))) as SpecView["participant"],
  messages: viewMessages(names, sites),
  history: unobserved,
});

type SpecView = View<CommitSpec["state"]>;

const viewCoordinator = (names: SpecNames, sites: CommitCluster): SpecView["coordinator"] => {
  const transaction = coordinatorTransaction(names, sites);
  const { stable, buffer } = viewLog(names, sites, names.coordinator);
  return {
    state: viewCoordinatorState(names, sites),
    yes: (transaction?.yes ?? []).map(names.participant),
    done: (transaction?.done ?? []).map(names.participant),
    stable: stable.filter((word) => word !== "prepared"),
    buffer: buffer.filter((word) => word !== "prepared"),
  };
};

const viewCoordinatorState = (names: SpecNames, sites: CommitCluster) => {
  if (!names.isAsked(sites)) return "working";
  if (!sites.nodes[names.coordinator].up) return "down";
  const transaction = coordinatorTransaction(names, sites);
  if (transaction === undefined) return "noInformation";
  if (transaction.outcome !== null) return transaction.outcome.type;
  return isDurable(sites, names.coordinator, transaction.asksAfter) ? "waiting" : "working";
};

const viewParticipant = (names: SpecNames, sites: CommitCluster, node: NodeId) => {
  if (names.isReader(node))
    return {
      state: unobserved,
      ...fencedField(names, unobserved),
      stable: unobserved,
      buffer: unobserved,
    };
  // A store that agrees to another without having voted has refused, on its disk: that fences it better.
  return { ...viewParticipantLog(names, sites, node), ...fencedField(names, false) };
};

/** Without transfer of coordination the spec has no such field. */
const fencedField = <F>(names: SpecNames, value: F) =>
  names.areTransferred ? { fenced: value } : {};

const viewParticipantLog = (names: SpecNames, sites: CommitCluster, node: NodeId) => {
  const { stable, buffer } = viewLog(names, sites, node);
  if (stable.length === 0) return { state: "working" as const, stable: [], buffer: [] };
  const isRecord = (word: string) => word === "prepared" || word === "commit" || word === "abort";
  const { core } = sites.nodes[node];
  // What is decided, and nobody asks about any more, its log alone remembers.
  const isForgotten = core?.role === "participant" && isBefore(names.tx, core.low);
  const last =
    [...stable, ...buffer].at(-1) === "commit" ? ("committed" as const) : ("aborted" as const);
  const known =
    participantEntry(names, sites, node)?.state ?? (isForgotten ? last : ("working" as const));
  const state = core === undefined ? ("down" as const) : known;
  return { state, stable: stable.filter(isRecord), buffer: buffer.filter(isRecord) };
};

/** What is in flight was sent; and the client is told what it was told, and nothing else. */
const viewMessages = (names: SpecNames, { network, replies }: CommitCluster) => {
  const sent = network
    .filter(({ message }) => names.isIts(message.tx))
    .map(({ from, to, message }) => toSpecMessage(names, from, to, message));
  const told = replies.filter(
    ({ command }) => command.type === "transfer" && names.isTransfer(command),
  );
  const reply = (decision: "commit" | "abort") => ({ type: "Reply", decision }) as const;
  const isTold = (decision: "commit" | "abort") =>
    told.some(({ result }) => result.type === (decision === "commit" ? "committed" : "aborted"));
  const decisions = ["commit", "abort"] as const;
  return {
    has: [...sent, ...decisions.filter(isTold).map(reply)],
    lacks: decisions.filter((decision) => !isTold(decision)).map(reply),
  };
};
