// Maps the first transaction of a cluster whose nodes lose their disks to
// specs/commit/two-phase-commit/two-phase-commit-replacement.ts. A step counts once its log record is durable.
import type { twoPhaseCommitReplacement } from "../../../../specs/commit/two-phase-commit/two-phase-commit-replacement.ts";
import {
  type Id,
  type Instance,
  type Mapping,
  unobserved,
} from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import type { ActionHint } from "../../../../specs/language/mapping.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import { actionsByNode } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { CommitConfig } from "../config.ts";
import type { TwoPhaseCommit } from "../node.ts";
import type { CommitRecord } from "../schema.ts";
import { type TransactionId, toKey } from "../transaction-id.ts";
import type { Decision } from "../variants.ts";

type Spec = ReturnType<typeof twoPhaseCommitReplacement>;
type Sites = Cluster<TwoPhaseCommit>;
type Step = ActionHint<ActionsOf<Spec>>;
type Records = readonly CommitRecord[];

const isFirstTransaction = ({ tx }: { readonly tx: TransactionId }): boolean => toKey(tx) === "1.1";

/** Whether a log is a replacement node's. The tests' logs are too short for other checkpoints. */
export const isReplaced = ([first]: Records): boolean =>
  first?.type === "participantCheckpoint" || first?.type === "succeeding";

export const viewLog = (records: Records) =>
  records.reduce<"empty" | "held" | "prepared" | Decision>((log, record) => {
    if (record.type === "participantCheckpoint")
      return record.transactions.some(isFirstTransaction) ? "held" : "empty";
    if (record.type === "prepared" && isFirstTransaction(record)) return "prepared";
    return record.type === "carriedOut" && isFirstTransaction(record) ? record.decision : log;
  }, "empty");

/** Returns the outcomes that the transfer's client has received. */
export const clientOutcomes = ({ replies }: Sites, id: string): readonly Decision[] =>
  replies.flatMap(({ command, result: { type } }): Decision[] => {
    if (command.type !== "transfer" || command.id !== id) return [];
    return type === "committed" ? ["commit"] : type === "aborted" ? ["abort"] : [];
  });

const coordinatorSteps = (record: CommitRecord): readonly Step[] => {
  if (record.type === "succeeding") return ["loseCoordinator"];
  if (record.type === "resolved" && isFirstTransaction(record))
    return [{ action: "resolve", args: { outcome: record.decision } }];
  if (record.type !== "succeeded") return [];
  const found = record.inherited.find(isFirstTransaction);
  return [
    { action: "succeed", args: { outcome: found === undefined ? unobserved : found.decision } },
  ];
};

const storeSteps = (
  store: Id<"store">,
  record: CommitRecord,
  earlier: Records,
): readonly Step[] => {
  if (record.type === "fenced") return [{ action: "fence", args: { store } }];
  if (earlier.length === 0 && isReplaced([record]))
    return [{ action: "loseStore", args: { store, held: unobserved } }];
  if (!("tx" in record && isFirstTransaction(record))) return [];
  if (record.type === "carriedOut" && viewLog(earlier) !== "empty")
    return [{ action: "carryOut", args: { store, outcome: record.decision } }];
  return [{ action: "vote", args: { store, yes: record.type === "prepared" } }];
};

/** `id` names the first transfer, in which every store must be a writer. */
export const replacementMapping = (
  { spec }: Instance<Spec>,
  { coordinator, participants }: CommitConfig,
  id: string,
): Mapping<Spec, Sites, ClusterEvent<TwoPhaseCommit>> => {
  const stores = spec.state.log.keys.values;
  return {
    view: (sites) => ({
      log: (store: Id<"store">) =>
        viewLog(sites.nodes[participants[stores.indexOf(store)]].disk.records),
      outside: { has: clientOutcomes(sites, id) },
      begun: unobserved,
      who: unobserved,
      lost: unobserved,
      old: unobserved,
      next: unobserved,
      report: unobserved,
      done: unobserved,
    }),
    actions: actionsByNode(
      (node: NodeId, before: Sites, after: Sites, { effects }: ClusterEvent<TwoPhaseCommit>) => {
        const [oldRecords, newRecords] = [before, after].map(
          ({ nodes }) => nodes[node].disk.records,
        );
        const unchanged = isReplaced(oldRecords) === isReplaced(newRecords) ? oldRecords.length : 0;
        const inOrder = newRecords
          .slice(unchanged)
          .flatMap((record, i) =>
            node === coordinator
              ? coordinatorSteps(record)
              : storeSteps(
                  stores[participants.indexOf(node)],
                  record,
                  newRecords.slice(0, unchanged + i),
                ),
          );
        if (
          effects.some(
            (effect) =>
              effect.kind === "send" &&
              effect.message.type === "Prepare" &&
              effect.message.id === id,
          )
        )
          inOrder.push("begin");
        if (clientOutcomes(after, id).length > clientOutcomes(before, id).length)
          inOrder.push("answer");
        return inOrder.length === 0 ? ("stutter" as const) : { inOrder };
      },
    ),
    hidden: ["decide", "acknowledge", "joinEarly", "report"],
    maxHidden: 6,
  };
};
