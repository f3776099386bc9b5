import { isSame, ZERO_BALLOT } from "../../../../impl/consensus/ballot.ts";
import { createZabPlan } from "../../../../impl/consensus/zab/conformance/zab-plan.mapping.ts";
import type { Snapshot } from "../../../../impl/consensus/zab/follower.ts";
import { lastZxid, type Transaction } from "../../../../impl/consensus/zab/history.ts";
import type { ZabState } from "../../../../impl/consensus/zab/schema.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Store } from "../../../../impl/storage/key-value/store.ts";
import type { LockstepCase } from "../runs.ts";
import { seedSupervisedBugs } from "./supervised-bugs.ts";

const protocol = zab(keyValue);
const { receive } = protocol;
const withBug = (bug: ProtocolMutation<typeof protocol.schema, ZabState>) =>
  createZabPlan(mutate(protocol, bug));

export const zabCase: LockstepCase = {
  plan: createZabPlan(),
  spec: "zab-on-disk",
  sources: "consensus/zab/*.ts",
  bugs: {
    "a proposal is acknowledged before it is on disk": withBug({ early: ["Ack"] }),
    "a new leader is acknowledged before its history is on disk": withBug({ early: ["AckLeader"] }),
    "an epoch is acknowledged before it is on disk": withBug({ early: ["AckEpoch"] }),
    "the new epoch is written before the history": withBug({
      receive: {
        NewLeader: (node, message, from) => {
          const { epoch, after, transactions } = message;
          const { acceptedEpoch, currentEpoch } = node.state;
          const isNew =
            isSame(epoch as never, acceptedEpoch) && !isSame(acceptedEpoch, currentEpoch);
          if (isNew && (transactions as Transaction[]).length > 0) {
            node.append({ type: "CurrentEpoch", epoch });
            node.append({ type: "History", after, transactions });
          }
          receive.NewLeader(node, message, from);
        },
      },
    }),
    "a leader does not compare its history with those of its followers": withBug({
      receive: {
        Looking: (node, _, from) => {
          if (node.state.phase === "election") node.send(from, { type: "Vote" });
        },
        AckEpoch: (node, message, from) =>
          receive.AckEpoch(node, { ...message, currentEpoch: ZERO_BALLOT }, from),
      },
    }),
    "a follower does not truncate what the new leader lacks": withBug({
      apply: {
        History: ({ history }, { after, transactions }) => {
          const all = transactions as Transaction[];
          history.transactions.splice((after as number) - history.base.at, all.length, ...all);
        },
      },
    }),
    "an acknowledgement of an earlier epoch counts": withBug({
      receive: {
        Ack: (node, message, from) =>
          receive.Ack(node, { ...message, epoch: node.state.acceptedEpoch }, from),
      },
    }),
    "a follower delivers transactions that are not committed": withBug({
      receive: {
        Commit: (node, message, from) =>
          receive.Commit(node, { ...message, upTo: lastZxid(node.state.history).at }, from),
      },
    }),
    "a late snapshot drops acknowledged transactions": withBug({
      receive: {
        Snapshot: (node, message, from) => {
          const { acceptedEpoch, delivered, history } = node.state;
          const snapshot = message.snapshot as Snapshot;
          const { at } = snapshot.last;
          // Installs the snapshot although the history goes beyond it.
          const isLate = delivered < at && at < lastZxid(history).at;
          if (isLate && isSame(message.epoch as never, acceptedEpoch))
            node.append({ type: "Delivered", snapshot, transactions: [] });
          receive.Snapshot(node, message, from);
        },
      },
    }),
    "a snapshot keeps only one key": withBug({
      apply: {
        Delivered: (state, record) => {
          protocol.apply.Delivered(state, record);
          const store = state.machine as Store;
          state.machine = {
            ...store,
            held: Object.fromEntries(Object.entries(store.held).slice(0, 1)),
          };
        },
      },
    }),
    "a snapshot loses the client sessions": withBug({
      apply: {
        Delivered: (state, record) => {
          protocol.apply.Delivered(state, record);
          state.answered = {};
        },
      },
    }),
    "a follower that catches up from a snapshot keeps its old state": withBug({
      receive: {
        Snapshot: (node, message, from) => {
          const snapshot = { ...(message.snapshot as object), machine: node.state.machine };
          receive.Snapshot(node, { ...message, snapshot }, from);
        },
      },
    }),
    ...seedSupervisedBugs(createZabPlan, protocol, [
      "a checkpoint begins between the parts of a snapshot",
      "the digest of a new snapshot counts for an earlier index",
    ]),
  },
};
