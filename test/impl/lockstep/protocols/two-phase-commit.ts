import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { createTwoPhaseCommitPlan } from "../../../../impl/commit/two-phase-commit/two-phase-commit-plan.mapping.ts";
import { bugs, withRules } from "../../commit/two-phase-commit/bugs.ts";
import { listBugsFoundBy } from "../../kit/seeded-rules.ts";
import type { LockstepCase } from "../runs.ts";

export const twoPhaseCommitCase: LockstepCase = {
  plan: createTwoPhaseCommitPlan(),
  spec: "two-phase-commit-recovery",
  shortRunSteps: 200,
  bugs: Object.fromEntries(
    listBugsFoundBy("lockstep", bugs).map(([description, rules]) => [
      description,
      createTwoPhaseCommitPlan(withRules(commit, rules)),
    ]),
  ),
};
