// Names the actions of specs/consensus/multi-paxos/multi-paxos-on-disk.ts that each step of a node stands for.
// compare.mapping.ts then checks the result, so a mistake here cannot make a wrong run pass.
import type { multiPaxosOnDisk } from "../../../../specs/consensus/multi-paxos/multi-paxos-on-disk.ts";
import type { Hint, Id } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import {
  mapDurableActions,
  type NodeStep,
} from "../../../kit/conformance/durable-actions.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import type { createMultiPaxosSchema, MultiPaxosState } from "../schema.ts";

export type Spec = ReturnType<typeof multiPaxosOnDisk>;
export type ProtocolSchema = ReturnType<typeof createMultiPaxosSchema>;
export type Types = RuntimeTypes<ProtocolSchema, MultiPaxosState>;
type Action = Extract<Hint<ActionsOf<Spec>>, { action: unknown }>;
type Step = NodeStep<Types, Action>;
type Names = Translator<Id<"node">>;

const mapRecords = (names: Names, step: Step): void => {
  const { node, after, records, take, takeWhenDurable } = step;
  const n = names.idOf(node);
  // Progress that is logged during a streamed checkpoint supersedes the checkpoint's own.
  const lastProgress = records.findLast(
    ({ record }) => record.type === "Learned" || record.type === "Executed",
  )?.record;
  for (const { record, lsn, isCheckpoint } of records) {
    if (isCheckpoint && record !== lastProgress) continue;
    if (record.type === "Learned") {
      takeWhenDurable({ action: "saveProgress", args: { n, upTo: record.upTo } }, lsn);
    } else if (record.type === "Executed") {
      const args = { n, upTo: record.snapshot.executed };
      if (!isCheckpoint) take({ action: "installSnapshot", args });
      takeWhenDurable({ action: isCheckpoint ? "saveProgress" : "saveSnapshot", args }, lsn);
    } else if (record.type === "Promised") {
      const b = names.ballotOf(record.ballot);
      if (record.ballot.leader !== node)
        takeWhenDurable({ action: "promise", args: { n, b } }, lsn);
      else takeWhenDurable({ action: "prepare", args: { n, b, after: after.state.executed } }, lsn);
    } else if (record.type === "Accepted") {
      const args = { n, b: names.ballotOf(record.ballot), slot: record.slot };
      takeWhenDurable({ action: "accept", args }, lsn);
    }
  }
};

/** An acknowledgement of a compacted slot has no record of its own. */
const mapCompactedVotes = (names: Names, { node, event, before, takeWhenDurable }: Step): void => {
  for (const effect of event.effects) {
    if (effect.kind !== "send") continue;
    const { message } = effect;
    if (message.type !== "Accepted" && message.type !== "AcceptedAll") continue;
    const last = message.type === "Accepted" ? message.slot : message.slot + message.count - 1;
    for (let slot = message.slot; slot <= Math.min(last, before.state.base); slot++) {
      const args = { n: names.idOf(node), b: names.ballotOf(message.ballot), slot };
      takeWhenDurable({ action: "acceptCompacted", args });
    }
  }
};

const mapLeader = (names: Names, { node, event, before, after, take }: Step): void => {
  const [was, is] = [before.state, after.state];
  if (is.role !== "leader") return;
  const n = names.idOf(node);
  const isNew = was.role !== "leader";
  if (isNew) {
    // The last promise is the message of this step, or the node's own, which waited for the disk.
    const last = event.action === "deliver" ? event.args.from : node;
    const quorum = names.subsetOf([...Object.keys(was.promises), last]);
    take({ action: "becomeLeader", args: { n, quorum } });
  }
  for (let slot = isNew ? was.executed + 1 : was.next; slot < is.next; slot++) {
    const value = names.entries.numberOf(is.proposals[slot]?.entry ?? {});
    take({ action: "propose", args: { n, value } });
  }
  for (let slot = isNew ? was.executed : was.chosen; slot < is.chosen; slot++)
    take({ action: "choose", args: { n } });
};

const mapExecution = (names: Names, { node, event, before, after, take }: Step): void => {
  const message = event.action === "deliver" ? event.args.message : undefined;
  if (message?.type === "CatchUp") return;
  const b = names.ballotOf(message?.type === "Chosen" ? message.ballot : after.state.promised);
  for (let slot = before.state.executed; slot < after.state.executed; slot++)
    take({ action: "execute", args: { n: names.idOf(node), b } });
};

/** Creates the `actions` of the mapping for one run. */
export const mapActions = (names: Names) =>
  mapDurableActions<Types, Action>(
    (step) => {
      mapLeader(names, step);
      mapExecution(names, step);
      mapRecords(names, step);
      mapCompactedVotes(names, step);
    },
    (node) => ({ action: "restart", args: { n: names.idOf(node) } }),
  );
