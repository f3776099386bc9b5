// Names the actions of specs/consensus/zab/zab-on-disk.ts that each step of a node stands for.
// compare.mapping.ts then checks the result, so a mistake here cannot make a wrong run pass.
import type { zabOnDisk } from "../../../../specs/consensus/zab/zab-on-disk.ts";
import type { Hint, Id } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import {
  mapDurableActions,
  type NodeStep,
} from "../../../kit/conformance/durable-actions.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import { isSame } from "../../ballot.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import type { createZabSchema, ZabState } from "../schema.ts";

export type Spec = ReturnType<typeof zabOnDisk>;
export type ProtocolSchema = ReturnType<typeof createZabSchema>;
export type Types = RuntimeTypes<ProtocolSchema, ZabState>;
type Action = Extract<Hint<ActionsOf<Spec>>, { action: unknown }>;
type Step = NodeStep<Types, Action>;
type Names = Translator<Id<"server">>;

/** Whether a node leads its accepted epoch, and has finished discovery. */
export const isLeading = ({ phase, acceptedEpoch }: ZabState, node: string): boolean =>
  acceptedEpoch.leader === node && (phase === "synchronisation" || phase === "broadcast");

const mapRecords = (names: Names, step: Step): void => {
  const { node, before, after, records, take, takeWhenDurable } = step;
  const p = names.idOf(node);
  const { acceptedEpoch, followers } = after.state;
  let isSynchronized = isSame(before.state.currentEpoch, acceptedEpoch);
  const mapWrite = (kept: number, upTo: number): Action =>
    isSynchronized
      ? { action: "ack", args: { p, upTo } }
      : { action: "writeHistory", args: { p, after: kept, upTo } };

  // A snapshot that arrives during a streamed checkpoint supersedes the checkpoint's own.
  const lastSnapshot = records.findLast(({ record }) => record.type === "Delivered")?.record;

  for (const { record, lsn, isCheckpoint } of records) {
    if (record.type === "Delivered" && (!isCheckpoint || record === lastSnapshot)) {
      const upTo = record.snapshot.last.at;
      // A snapshot stands for all transactions up to its end, as if they had come in one message.
      if (!isCheckpoint) takeWhenDurable(mapWrite(before.state.delivered, upTo), lsn);
      takeWhenDurable({ action: "saveSnapshot", args: { p, upTo } }, lsn);
    }
    if (isCheckpoint) continue;
    if (record.type === "AcceptedEpoch") {
      const action = record.epoch.leader === node ? "newEpoch" : "ackEpoch";
      takeWhenDurable({ action, args: { p, e: names.ballotOf(record.epoch) } }, lsn);
    } else if (record.type === "CurrentEpoch") {
      if (record.epoch.leader === node) {
        const behind = Object.keys(followers).filter((id) => !followers[id].isAhead);
        take({ action: "newLeader", args: { p, quorum: names.subsetOf(behind) } });
      }
      takeWhenDurable({ action: "writeEpoch", args: { p } }, lsn);
      isSynchronized = true;
    } else if (record.type === "History") {
      if (acceptedEpoch.leader === node)
        for (const transaction of record.transactions)
          take({ action: "propose", args: { p, value: names.entries.numberOf(transaction) } });
      takeWhenDurable(mapWrite(record.after, record.after + record.transactions.length), lsn);
    }
  }
};

const mapProgress = (names: Names, { node, before, after, take }: Step): void => {
  const [was, is] = [before.state, after.state];
  const p = names.idOf(node);
  const committed = isLeading(was, node) ? was.committed : was.delivered;
  if (isLeading(is, node) && is.committed > committed)
    take({ action: "commit", args: { p, upTo: is.committed } });
  if (is.delivered > was.delivered) take({ action: "deliver", args: { p, upTo: is.delivered } });
};

/** Creates the `actions` of the mapping for one run. */
export const mapActions = (names: Names) =>
  mapDurableActions<Types, Action>(
    (step) => {
      mapRecords(names, step);
      mapProgress(names, step);
    },
    (node) => ({ action: "restart", args: { p: names.idOf(node) } }),
  );
