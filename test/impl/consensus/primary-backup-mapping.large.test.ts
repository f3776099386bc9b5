import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import { executeUpTo } from "../../../impl/consensus/primary-backup/operations.ts";
import { primaryBackup } from "../../../impl/consensus/primary-backup/primary-backup.ts";
import type { ServerNode } from "../../../impl/consensus/primary-backup/schema.ts";
import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import {
  getViewServer,
  primaryBackupMapping,
  type Types,
} from "../../../impl/services/key-value/primary-backup.mapping.ts";
import { primaryBackup as spec } from "../../../specs/consensus/primary-backup-faults.ts";
import { recordByRecord } from "../kit/record-by-record.ts";

const store = primaryBackup(keyValue);
const VIEWS = 3;
const put = (value: string) => ({ type: "put", key: "k", value }) as const;
const get = { type: "get", key: "k" } as const;

/** The runs that the spec has: the first view is of a and b, and only a view that is acknowledged is replaced. */
const isSpecified = (step: ClusterEvent<Types>, before: Cluster<Types>): boolean => {
  const { view, isAcknowledged } = getViewServer(before);
  const next = getViewServer((step as ClusterEvent<Types> & { state: Cluster<Types> }).state).view;
  if (next.number === view.number) return true;
  return next.number === 1
    ? next.primary === "a" && next.backup === "b"
    : isAcknowledged && next.number <= VIEWS;
};

/** Node c leads the view group. After the first answer, the group no longer reaches this node. Its other links work. */
const without = (lost: string) => ({
  constants: { servers: 3, clients: [["write", "read", "write", "read"] as const], views: VIEWS },
  nodes: 3,
  config: { heartbeat: [100, 100] },
  clients: [
    [
      ["c", put("1")],
      ["c", get],
      ["c", put("2")],
      [lost, get],
    ] as const,
  ],
  timers: 200,
  walks: 30,
  allows: (step: ClusterEvent<Types>, before: Cluster<Types>): boolean => {
    const { view } = getViewServer(before);
    if (step.action === "crash" && (step.args.node !== lost || before.replies.length === 0))
      return false;
    // A primary that comes back in its view renews it, which the spec does not have.
    if (step.action === "restart" && step.args.node === view.primary) return false;
    if (step.action === "request" && step.args.seq > 2 && view.number < 2) return false;
    if (
      step.action === "deliver" &&
      step.args.to === lost &&
      step.args.message.type === "views" &&
      before.replies.length > 0
    )
      return false;
    if (step.action === "timer" && JSON.stringify(step.args.timer).includes("election"))
      return step.args.node === "c" && before.nodes.c.disk.lsn === 0;
    return recordByRecord(step, before) && isSpecified(step, before);
  },
  takes: ["changeView", "learnView", "giveState", "acknowledgeView", "invoke", "forward", "answer"],
});

conformance({
  protocol: store,
  spec,
  mapping: primaryBackupMapping,
  followed: {
    "the primary is replaced": without("a"),
    "the backup is replaced": without("b"),
    "the primary crashes": { ...without("a"), crashes: 1 },
    "the backup crashes": { ...without("b"), crashes: 1 },
  },
  mutants: {
    "a primary does not wait for its backup": {
      mistake: {
        receive: {
          Ask: (node, asked, from) => {
            store.receive.Ask(node, asked, from);
            executeUpTo(node as unknown as ServerNode, node.state.next - 1);
          },
        },
      },
      foundBy: "followed",
    },
    "a backup confirms what an old primary forwards": {
      mistake: {
        receive: {
          Forward: (node, message, from) => {
            if (message.number === node.state.view.number)
              store.receive.Forward(node, message, from);
            else node.send(from, { type: "Accepted", number: message.number, at: message.at });
          },
        },
      },
      foundBy: "followed",
    },
    "Accepted is sent before it is on disk": {
      mistake: { early: ["Accepted"] },
      foundBy: "followed",
    },
    "a new backup takes the view without the state": {
      mistake: {
        receive: {
          State: (node, message, from) => {
            const { done, machine, answered } = node.state;
            store.receive.State(node, { ...message, snapshot: { done, machine, answered } }, from);
          },
        },
      },
      foundBy: "followed",
    },
  },
});
