// Models of the kind that users write, with no regard for what the checker is fast at. Do not tune
// them: the benchmark is there to show what such a model gets.
import { instance } from "../../specs/language/index.ts";
import { creditHolds } from "./credit-holds.ts";
import { concurrencyLimit } from "./realistic/concurrency-limit.ts";
import { payouts } from "./realistic/payouts.ts";
import { sharedHistory } from "./realistic/shared-history.ts";
import { viewstamped } from "./realistic/viewstamped.ts";
import { voting } from "./realistic/voting.ts";

export const replicatedLog = instance(
  viewstamped,
  { views: 3, commands: 2 },
  { symmetry: true, deadlockAllowed: "the views and commands run out" },
);

export const quorums = instance(
  voting,
  { acceptors: 5, ballots: 3 },
  { deadlockAllowed: "the ballots run out" },
);

export const crashingWorkers = instance(payouts, { workers: 3, payouts: 3 });

export const logsOfRecords = instance(sharedHistory, { replicas: 3, edits: 5 });

// These two finish, so their time includes liveness and the checks that follow a pass.
export const holds = instance(creditHolds, { requests: 2, retries: 1, fixed: true, resets: false });

export const jobQueue = instance(concurrencyLimit, {
  jobs: 2,
  workers: 2,
  limit: 1,
  maxAttempts: 2,
  fixed: true,
});
