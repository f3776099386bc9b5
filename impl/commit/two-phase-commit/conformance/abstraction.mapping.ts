// Helpers for view.mapping.ts and view-hints.mapping.ts. They find one transaction in a cluster, and
// translate its nodes, log records and messages into the spec's names.

import type { twoPhaseCommitRecovery } from "../../../../specs/commit/two-phase-commit/recovery/two-phase-commit-recovery.ts";
import type { Instance } from "../../../../specs/language/index.ts";
import type { Cluster } from "../../../runtime/cluster.ts";
import type { Lsn, NodeId } from "../../../runtime/core.ts";
import type { CommitConfig } from "../config.ts";
import { listStores, listWriters, splitByStore } from "../coordinator.ts";
import type { TwoPhaseCommit } from "../node.ts";
import { commitRules } from "../rules.ts";
import type { CommitRecord, Message, Transfer } from "../schema.ts";
import type { ParticipantEntry, Transaction } from "../state.ts";
import { type TransactionId, toKey } from "../transaction-id.ts";

export type CommitSpec = ReturnType<typeof twoPhaseCommitRecovery>;
export type CommitCluster = Cluster<TwoPhaseCommit>;
type Constants = Parameters<typeof twoPhaseCommitRecovery>[0];

/** The transfer that a conformance test follows, and the id of its transaction. */
export interface TrackedTransfer {
  readonly config: CommitConfig;
  readonly transfer: Transfer;
  readonly tx: TransactionId;
}

/** Lists the stores in the spec's order: writers first, then read-only stores. */
const listParticipants = (transfer: Transfer): readonly NodeId[] => {
  const work = splitByStore(transfer);
  const writers = listWriters(work, commitRules);
  return [...writers, ...listStores(work).filter((store) => !writers.includes(store))];
};

/** Returns the constants of the spec instance that a transfer must conform to. */
export const commitConstants = (
  { presumed, takesOverAfter }: Pick<CommitConfig, "presumed" | "takesOverAfter">,
  requested: Transfer,
): Constants => {
  const work = splitByStore(requested);
  const readers = work.length - listWriters(work, commitRules).length;
  const transfer = takesOverAfter !== null;
  return {
    participants: work.length,
    presumed,
    readers,
    crashes: "everybody",
    ...(transfer ? { transfer } : {}),
  };
};

export type SpecNames = ReturnType<typeof createSpecNames>;
export type ParticipantId = ReturnType<SpecNames["participant"]>;

/** Builds the translation between the cluster's names and the spec's, for one transfer. */
export const createSpecNames = (
  { spec }: Instance<CommitSpec>,
  { config, transfer, tx }: TrackedTransfer,
) => {
  const nodes = listParticipants(transfer);
  const writers = listWriters(splitByStore(transfer), commitRules);
  const ids = spec.state.participant.keys.values;
  const key = toKey(tx);
  const isIts = (other: TransactionId) => other.number === tx.number && other.start === tx.start;
  return {
    tx,
    key,
    /** Whether an id is that of the tracked transaction. */
    isIts,
    coordinator: config.coordinator,
    participants: nodes,
    /** Whether stores may take over coordination. If not, the spec lacks those actions. */
    areTransferred: config.takesOverAfter !== null,
    isReader: (node: NodeId) => !writers.includes(node),
    participant: (node: NodeId) => ids[nodes.indexOf(node)],
    node: (participant: (typeof ids)[number]) => nodes[ids.indexOf(participant)],
    isTransfer: ({ id }: Transfer) => id === transfer.id,
    /** Whether the client has requested the transfer yet. */
    isAsked: ({ requests, replies }: CommitCluster) =>
      [...requests, ...replies].some(
        ({ command }) => command.type === "transfer" && command.id === transfer.id,
      ),
    /** Translates the tracked transaction's log records, and skips all others. */
    words: (records: readonly CommitRecord[]) => {
      // This runs at most steps, and `flatMap` is several times as slow.
      const words: SpecRecord[] = [];
      for (const record of records) words.push(...toSpecRecords(record, isIts));
      return words;
    },
  };
};

type SpecRecord = "collecting" | "commit" | "abort" | "end" | "prepared";

const toSpecRecords = (
  record: CommitRecord,
  isIts: (tx: TransactionId) => boolean,
): readonly SpecRecord[] => {
  if (!("tx" in record) || !isIts(record.tx)) return [];
  if (record.type === "resolved" || record.type === "released") return [];
  if (record.type === "decided") return [record.outcome.type === "committed" ? "commit" : "abort"];
  return [record.type === "carriedOut" ? record.decision : record.type];
};

/** Returns the coordinator's entry for the transaction, unless it has none or is down. */
export const coordinatorTransaction = (
  { key, coordinator }: SpecNames,
  { nodes }: CommitCluster,
): Transaction | undefined => {
  const { core } = nodes[coordinator];
  return core?.role === "coordinator" ? core.transactions[key] : undefined;
};

export const participantEntry = (
  { key }: SpecNames,
  { nodes }: CommitCluster,
  node: NodeId,
): ParticipantEntry | undefined => {
  const { core } = nodes[node];
  return core?.role === "participant" ? core.transactions[key] : undefined;
};

/** Returns the transaction's records at a node: the durable ones, and those still buffered. */
export const viewLog = ({ words }: SpecNames, { nodes }: CommitCluster, node: NodeId) => {
  const { records, pending } = nodes[node].disk;
  return { stable: words(records), buffer: words(pending) };
};

/** Returns the transaction's records that a step makes durable at a node. */
export const flushedRecords = (
  { words }: SpecNames,
  before: CommitCluster,
  after: CommitCluster,
  node: NodeId,
): readonly SpecRecord[] => {
  const { lsn, pending } = before.nodes[node].disk;
  return words(pending.slice(0, Math.max(0, after.nodes[node].disk.lsn - lsn)));
};

/** Translates a message. In the spec, one Prepare goes to all participants at once. */
export const toSpecMessage = (names: SpecNames, from: NodeId, to: NodeId, message: Message) => {
  switch (message.type) {
    case "Prepare":
      return { type: "Prepare" } as const;
    case "Vote":
      return { type: "Vote", from: names.participant(from), vote: message.vote } as const;
    case "Decision":
      return { type: "Decision", to: names.participant(to), decision: message.decision } as const;
    case "Ack":
      return { type: "Ack", from: names.participant(from) } as const;
    case "Inquiry":
      return { type: "Inquiry", from: names.participant(from) } as const;
    case "Answer":
      return { type: "Answer", to: names.participant(to), decision: message.decision } as const;
    case "TakeOver":
      return { type: "TakeOver", by: names.participant(from) } as const;
    case "Agreement":
      return {
        type: "Agreement",
        from: names.participant(from),
        to: names.participant(to),
        state: message.state,
      } as const;
    default:
      throw new RangeError(`${message.type} belongs to no transaction; see replacement.mapping.ts`);
  }
};

export const isDurable = ({ nodes }: CommitCluster, node: NodeId, lsn: Lsn): boolean =>
  lsn <= nodes[node].disk.lsn;
