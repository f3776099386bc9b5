import { expect, test } from "vitest";
import { buildResult } from "../../../../checker/check/build-result.ts";
import { collectMergedEvidence } from "../../../../checker/check/merged-evidence.ts";
import { replayExactly } from "../../../../checker/check/replay.ts";
import { MergedSearch } from "../../../../checker/engines/merged/merged-search.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { isLarge, listSeedsUntil, seedCount } from "../../../large.ts";
import { generateElection, toInstance } from "./random-election.ts";
import { decideRecovery } from "./recovery-oracle.ts";

const NO_LIMITS = { states: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

/** The oracle has examined the loops within the bound, so the search need not look for one. */
const search = (election: ReturnType<typeof toInstance>) => {
  const model = { ...buildModel(election), skipsAudits: true as const };
  const merged = new MergedSearch(model);
  merged.areRealLoopsKnown = true;
  let ending = merged.advance(1_000, NO_LIMITS);
  while (ending === "more") ending = merged.advance(1_000, NO_LIMITS);
  expect(["exhausted", "violated"]).toContain(ending);
  return buildResult(
    model,
    collectMergedEvidence(model, merged, { ending: "exhausted", seconds: 0 }, {}),
    {},
  );
};

test("a run whose term is stopped by a guard while the goal holds is not shown as a livelock", () => {
  const election = toInstance(generateElection(12_493_710));
  const { verdict, risingRun, message } = search(election);
  expect(verdict, message).toBe("incomplete");
  if (risingRun) expect(replayExactly(risingRun, election)).toMatchObject({ confirmed: true });
});

test("the verdicts on generated elections agree with a search of their real states", () => {
  const counts = { verified: 0, violated: 0, rising: 0, open: 0, missed: 0 };
  const isEnough = () => counts.verified >= 5 && counts.violated >= 1 && counts.rising >= 1;
  for (const seed of listSeedsUntil(isLarge ? seedCount(600) : 40, isEnough)) {
    const election = generateElection(seed);
    const withTurns = decideRecovery(election, true);
    if (withTurns === "loops within" || withTurns === "too large") continue;
    const instance = toInstance(election);
    const { verdict, violations, risingRun, assumptions = [], message } = search(instance);
    const about = `seed ${seed}: ${message}`;
    expect(verdict, about).not.toBe("error");
    const [trace = risingRun] = violations;
    if (trace) expect(replayExactly(trace, instance), about).toMatchObject({ confirmed: true });
    if (verdict === "verified") {
      const takesTurns = assumptions.some((line) => line.startsWith("timers are about"));
      expect(["recovers", "too large"], about).toContain(decideRecovery(election, takesTurns));
      counts.verified++;
    } else if (verdict === "violated") {
      expect(decideRecovery(election, false), about).not.toBe("recovers");
      counts.violated++;
    } else if (risingRun?.why?.rising?.limit?.action === undefined && risingRun) {
      expect(withTurns, about).not.toBe("recovers");
      counts.rising++;
    } else counts[withTurns === "recovers" ? "missed" : "open"]++;
  }
  expect(isEnough(), JSON.stringify(counts)).toBe(true);
});
