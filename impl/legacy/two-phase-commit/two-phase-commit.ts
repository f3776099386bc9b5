// Two-phase commit as a runtime core with a flat state, as earlier releases exported it.

import { commit } from "../../commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../../commit/two-phase-commit/node.ts";
import { type CommitRules, commitRules } from "../../commit/two-phase-commit/rules.ts";
import { coreMetadata } from "../../kit/create-core.ts";
import type { Core } from "../../runtime/core.ts";
import { blank, boot } from "./boot.ts";
import { Turn } from "./turn.ts";

/** Creates the core. Tests pass other `rules` to seed bugs. */
export const twoPhaseCommit = (rules: CommitRules = commitRules): Core<TwoPhaseCommit> =>
  coreWith(rules, false);

/** Like `twoPhaseCommit`, but the core modifies its state in place. */
export const liveTwoPhaseCommit = (): Core<TwoPhaseCommit> => coreWith(commitRules, true);

const coreWith = (rules: CommitRules, isInPlace: boolean): Core<TwoPhaseCommit> => ({
  ...(coreMetadata(commit) as Pick<Core<TwoPhaseCommit>, "name" | "version">),
  standing: commit.standing!,
  boot: (config, self, disk) => {
    const turn = new Turn(blank(config, self, disk), rules, true);
    boot(turn, disk.records);
    turn.checkpoint();
    return turn.step();
  },
  step: (state, input) => {
    const turn = new Turn(state, rules, isInPlace);
    turn.take(input);
    return turn.step();
  },
});
