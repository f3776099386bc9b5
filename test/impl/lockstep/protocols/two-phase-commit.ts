import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { createTwoPhaseCommitPlan } from "../../../../impl/commit/two-phase-commit/conformance/two-phase-commit-plan.mapping.ts";
import { putAccount } from "../../../../impl/commit/two-phase-commit/participant.ts";
import type { Site } from "../../../../impl/commit/two-phase-commit/state.ts";
import { toKey } from "../../../../impl/commit/two-phase-commit/transaction-id.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { bucketEntries } from "../../../../impl/runtime/buckets.ts";
import { bugs, withRules } from "../../commit/two-phase-commit/bugs.ts";
import { listBugsFoundBy } from "../../kit/seeded-rules.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, checkpoint } = commit;
const serve = commit.serve as Extract<typeof commit.serve, (...args: never) => unknown>;
const withBug = (bug: ProtocolMutation<typeof commit.schema, Site>) =>
  createTwoPhaseCommitPlan(mutate(commit, bug));

/** A store records the right outcome, but always treats its accounts as `decision` requires. */
const withAccountsAlways = (decision: "commit" | "abort") =>
  withBug({
    apply: {
      carriedOut: (state, record, at) => {
        apply.carriedOut(state, { ...record, decision }, at);
        const outcome = record.decision === "commit" ? "committed" : "aborted";
        Object.assign(state.transactions[toKey(record.tx)], { state: outcome });
      },
    },
  });

export const twoPhaseCommitCase: LockstepCase = {
  plan: createTwoPhaseCommitPlan(),
  spec: "two-phase-commit-recovery",
  sources: "commit/two-phase-commit/*.ts",
  shortRunSteps: 200,
  bugs: {
    ...Object.fromEntries(
      listBugsFoundBy("lockstep", bugs).map(([description, rules]) => [
        description,
        createTwoPhaseCommitPlan(withRules(commit, rules)),
      ]),
    ),
    "an abort moves the money": withAccountsAlways("commit"),
    "a commit moves no money": withAccountsAlways("abort"),
    "a restarted store does not lock its prepared accounts again": withBug({
      start: (node) => {
        commit.start?.(node);
        const { state } = node;
        if (state.role !== "participant") return;
        for (const [name, account] of bucketEntries(state.accounts))
          putAccount({ state }, name, { ...account, lock: null });
      },
    }),
    "a store ignores the locks of other transactions": createTwoPhaseCommitPlan(
      withRules(commit, { isFree: () => true }),
    ),
    "a store reports the balance of another account": withBug({
      serve: (...[node, command, request]: Parameters<typeof serve>) =>
        serve(node, command.type === "balance" ? { ...command, account: "x" } : command, request),
    }),
    "a checkpoint omits the outcomes of past transfers": withBug({
      checkpoint: (state) =>
        [...checkpoint(state)].map((record) =>
          record.type === "coordinatorCheckpoint" ? { ...record, remembered: [] } : record,
        ),
    }),
  },
};
