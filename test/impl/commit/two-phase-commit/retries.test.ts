// Random runs in which clients resend their requests, which the clients of a conformance table
// never do. Each transfer must have one outcome, and move its money exactly once if it commits.
import { expect, test } from "vitest";
import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import type { KitTwoPhaseCommit } from "../../../../impl/commit/two-phase-commit/node.ts";
import type { Cluster } from "../../../../impl/runtime/cluster.ts";
import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import { isLarge, listSeedsUntil, seedCount } from "../../../large.ts";
import { listBugsFoundBy, withDiscardRule } from "../../kit/seeded-rules.ts";
import { applyTransfer, type Balances, getBalance } from "./accounts.ts";
import { bugs, withRules } from "./bugs.ts";
import { findUnfinishedTransaction, findViolation, listAccounts } from "./invariants.ts";
import { createCommitCore } from "./test-site.ts";
import { createCommitWorkload } from "./workloads.ts";

/** Twelve consecutive seeds cover all settings of the workload. */
const SEEDS = isLarge ? seedCount(36) : 12;
const MAX_SEEDS_PER_BUG = 100;

type Sites = Cluster<KitTwoPhaseCommit>;

const listStates = ({ nodes }: Sites) =>
  Object.values(nodes).flatMap(({ core }) => core?.state ?? []);

const simulateRetries = (seed: number, core = createCommitCore()) => {
  const outcomes = new Map<string, string>();
  let expected: Balances = {};

  const findChangedOutcome = ({ replies }: Sites) => {
    for (const {
      command,
      result: { type: outcome },
    } of replies) {
      if (command.type !== "transfer" || (outcome !== "committed" && outcome !== "aborted"))
        continue;
      const earlier = outcomes.get(command.id);
      if (earlier === outcome) continue;
      if (earlier !== undefined)
        return `transfer ${command.id} was reported as ${earlier}, and then as ${outcome}`;
      outcomes.set(command.id, outcome);
      if (outcome === "committed") expected = applyTransfer(expected, command);
    }
    return undefined;
  };

  const findWrongBalance = (sites: Sites) => {
    for (const [name, { balance }] of listAccounts(listStates(sites)))
      if (balance !== getBalance(expected, name))
        return `account ${name} has ${balance}, but the replies imply ${getBalance(expected, name)}`;
    return undefined;
  };

  return simulate<KitTwoPhaseCommit>(
    {
      ...createCommitWorkload(seed),
      core,
      replayProbability: 0.05,
      observe: () => ({
        step: ({ after }) => findChangedOutcome(after) ?? findViolation(listStates(after)),
      }),
      unsettled: (sites) => findUnfinishedTransaction(listStates(sites)) ?? findWrongBalance(sites),
    },
    { seed },
  );
};

test("retried transfers take effect exactly once under every kind of fault", () => {
  const faults = new Map<string, number>();
  const listMissingFaults = () => [...faults].filter(([, count]) => count === 0);
  for (const seed of listSeedsUntil(SEEDS, () => listMissingFaults().length === 0)) {
    const { failure, statistics } = simulateRetries(seed);
    expect(failure, `seed ${seed}`).toBeUndefined();
    for (const [kind, count] of Object.entries(statistics.faults))
      faults.set(kind, (faults.get(kind) ?? 0) + count);
  }
  expect(listMissingFaults()).toEqual([]);
});

test.each(listBugsFoundBy("retries", bugs))("a run with retries fails if %s", (_, rules) => {
  const core = withDiscardRule(
    createCommitCore(withRules(commit, rules)),
    ({ after }) => rules.discardAfter?.(after) ?? after,
  );
  const seeds = Array.from({ length: MAX_SEEDS_PER_BUG }, (_, seed) => seed);
  expect(seeds.some((seed) => simulateRetries(seed, core).failure !== undefined)).toBe(true);
});
