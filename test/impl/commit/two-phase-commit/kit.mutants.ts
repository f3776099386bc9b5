import type { Mutant } from "../../../../checker/testing/protocol/table.ts";
import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import type { Site } from "../../../../impl/commit/two-phase-commit/state.ts";

export { commit };

export const mutants: Record<string, Mutant<typeof commit.schema, Site>> = {
  "a vote is sent before it is on disk": { mistake: { early: ["Vote"] }, foundBy: "followed" },
  "a decision is sent before it is on disk": {
    mistake: { early: ["Decision"] },
    foundBy: "followed",
  },
  "a store loses its new balances": {
    mistake: {
      apply: {
        prepared: (state, record, at) => commit.apply.prepared(state, { ...record, redo: [] }, at),
      },
    },
    foundBy: "simulated",
  },
};
