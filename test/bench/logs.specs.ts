// Models whose steps read whole logs, so that memos do not pay.
import { instance } from "../../specs/language/index.ts";
import { partitionLog } from "./logs/partition-log.ts";
import { raftRejoin } from "./logs/raft-rejoin.ts";
import { sharedHistoryProgram } from "./logs/shared-history-program.ts";
import { vsrSet } from "./logs/vsr-set.ts";
import { sharedHistory } from "./realistic/shared-history.ts";

export const sixEdits = instance(sharedHistory, { replicas: 3, edits: 6 });

export const partition = instance(partitionLog, { epochs: 2, entries: 4 });

export const viewChanges = instance(
  vsrSet,
  { values: 2, timeouts: 1 },
  { deadlockAllowed: "the values and timeouts run out" },
);

export const rejoin = instance(raftRejoin, {
  founders: ["a", "b", "c"],
  joiners: ["c2"],
  terms: 3,
  entries: 6,
});

export const asProgram = instance(sharedHistoryProgram, { replicas: 3, edits: 6 });

export const withSymmetry = instance(
  sharedHistory,
  { replicas: 3, edits: 6, isSymmetric: true },
  { symmetry: true },
);
