// The plan of deadlock detection, and the seeded bugs that it must detect.
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { createDeadlockDetectionPlan } from "../../../../impl/transactions/deadlock-detection/conformance/deadlock-detection-plan.mapping.ts";
import {
  type DeadlockDetectionState,
  deadlockDetection,
} from "../../../../impl/transactions/deadlock-detection/deadlock-detection.ts";
import { lockManager } from "../../../../impl/transactions/two-phase-locking/lock-manager.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, receive } = deadlockDetection;
const withBug = (bug: ProtocolMutation<typeof deadlockDetection.schema, DeadlockDetectionState>) =>
  createDeadlockDetectionPlan(mutate(deadlockDetection, bug));

export const deadlockDetectionCase: LockstepCase = {
  plan: createDeadlockDetectionPlan(),
  spec: "deadlock-detection",
  sources: "transactions/deadlock-detection/deadlock-detection.ts",
  bugs: {
    "a site aborts whoever waits when a probe for it arrives": withBug({
      receive: {
        Probe: (node, { to }, from) =>
          receive.Victim(node, { type: "Victim", transaction: to }, from),
      },
    }),
    "the detector takes each wait for a mutual one": withBug({
      receive: {
        Report: (node, message, from) => {
          const reversed = message.waits.map((wait) => ({ from: wait.to, to: wait.from }));
          receive.Report(node, { ...message, waits: [...message.waits, ...reversed] }, from);
        },
      },
    }),
    "a late message aborts a victim that has its lock by now": withBug({
      receive: {
        Victim: (node, message, from) => {
          const { transaction } = message;
          receive.Victim(node, message, from);
          const hasLock = node.state.locks.some((lock) => lock.transaction === transaction);
          if (hasLock && !node.state.victims.includes(transaction))
            node.append({ type: "Aborted", transaction });
        },
      },
    }),
    "a victim loses its locks before it has undone its work": withBug({
      apply: {
        Aborted: (state, record) => {
          apply.Aborted(state, record);
          lockManager.release(state.locks, record.transaction);
        },
      },
    }),
    "a checkpoint forgets the victims": withBug({
      checkpoint: ({ locks }) => [{ type: "Checkpoint", locks, victims: [] }],
    }),
    "a report leaves before its waits are on disk": withBug({ early: ["Report"] }),
  },
};
