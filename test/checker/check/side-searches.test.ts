import { expect, test } from "vitest";
import { isFullyDecided } from "../../../checker/check/merged-evidence.ts";
import {
  SIDE_SEARCH_OPTION,
  type SideSearchOptions,
} from "../../../checker/check/side-searches.ts";
import { check, resultText } from "../../../checker/index.ts";
import type { Untyped } from "../../../checker/model/schema/schema.ts";
import { listMergedNotices } from "../../../checker/report/merged-text.ts";
import type { Progress } from "../../../checker/result.ts";
import { loses, mapOf, mutant, range } from "../../../specs/language/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { buildReplication } from "../engines/merged/replication.ts";
import { buildRequests, MAY_END, receive } from "../engines/merged/requests.ts";

/** Gives the side searches large budgets, from the first states on. */
const EAGER: SideSearchOptions = { [SIDE_SEARCH_OPTION]: { firstTurnStates: 3, factor: 1e6 } };
const AT_LIMIT: SideSearchOptions = {
  states: 20,
  [SIDE_SEARCH_OPTION]: { firstTurnStates: Number.POSITIVE_INFINITY, factor: 1e6 },
};
const correct = buildReplication({ quorum: 2 });

/** Fewer messages let the search without faults come to an end. */
const FEW_MESSAGES = { within: (s: Untyped) => s.network.size <= 2 };
const buildSmall = (quorum: number, options = {}, hasLiveness = false) =>
  buildReplication({ quorum, hasLiveness }, { ...FEW_MESSAGES, ...options });

test("a search that stops at the limit of states gets the merged verdict, and keeps its counts", async () => {
  const result = await check(correct, { states: 300_000 });
  expect(result).toMatchObject({ verdict: "verified", engine: "compiled", states: 300_000 });
  expect(result.stoppedBy).toBeUndefined();
  expect(resultText(result)).toMatch(/the network overflow check/);
  expect(resultText(result)).toContain("The last line counts only the exact search");
});

test("a search whose network multiplies nothing is not merged", async () => {
  const Counter = range(0, 7);
  const parts = () => ({
    state: { counts: mapOf(Counter, Counter) },
    init: { counts: 0 },
    actions: {
      count: {
        params: { i: Counter },
        guard: (s: Untyped, { i }: Untyped) => s.counts[i] < 7,
        effect: (s: Untyped, { i }: Untyped) => void s.counts[i]++,
      },
    },
  });
  const { generated, merged } = await check(buildRequests({ parts }), { states: 150_000 });
  expect(generated).toBeGreaterThan(500_000);
  expect(merged).toBeUndefined();
});

test("a small limit of states leaves no budget for a side search", async () => {
  const { verdict, merged } = await check(correct, { states: 2_000 });
  expect([verdict, merged]).toEqual(["incomplete", undefined]);
});

test("a search that ends has the result of the exact search alone", async () => {
  const omitTimes = ({
    seconds,
    statesPerSecond,
    generatedPerSecond,
    bytesPerState,
    ...rest
  }: Untyped) => rest;
  const helped = await check(buildSmall(2), EAGER);
  expect(helped.verdict).toBe("verified");
  expect(omitTimes(helped)).toEqual(omitTimes(await check(buildSmall(2), { engine: "compiled" })));
});

test("a violation without faults ends the check", async () => {
  const result = await check(buildSmall(1), EAGER);
  expect(result).toMatchObject({ verdict: "violated", foundWith: "noFaults" });
  expect(result.states).toBeLessThan(20);
  expect(resultText(result)).toContain("may not be the shortest");
});

test("a violation that needs a fault is found with merged messages", async () => {
  const parts = (network: Untyped) => ({
    actions: { lose: loses(network) },
    steps: { skipsNone: (a: Untyped, b: Untyped) => b.stored <= a.stored + 1 },
  });
  const result = await check(buildRequests({ isOrdered: true, parts }), EAGER);
  expect(result).toMatchObject({ verdict: "violated", foundWith: "mergedMessages" });
});

test("a proof is reported at once, and is the verdict after an interruption", async () => {
  const controller = new AbortController();
  const notices: string[] = [];
  const onProgress = (progress: Progress) => {
    if (progress.merged === undefined || !isFullyDecided(progress.merged)) return;
    notices.push(...listMergedNotices("replication", progress));
    controller.abort();
  };
  const tuning = { [SIDE_SEARCH_OPTION]: { firstTurnStates: 20_000, factor: 100 } };
  const result = await check(correct, { ...tuning, onProgress, signal: controller.signal });
  expect(result.verdict).toBe("verified");
  expect(notices).toEqual([
    expect.stringContaining("isOnMajority, no deadlock"),
    expect.stringContaining('engine: "auto",'),
  ]);
});

test("if only liveness is open, the result says that first", async () => {
  const result = await check(buildSmall(2, {}, true), AT_LIMIT);
  expect(result).toMatchObject({ verdict: "incomplete", stoppedBy: "states" });
  expect(result.message).toMatch(/^only liveness is open: writes/);
  expect(result.properties.isOnMajority.verdict).toBe("verified");
});

test("a spec that cannot be merged stays incomplete", async () => {
  const parts = (network: Untyped) => ({ actions: receive(network, (s) => s.network.size) });
  const result = await check(buildRequests({ parts }), { ...AT_LIMIT, states: 2 });
  expect(result).toMatchObject({ verdict: "incomplete", merged: { holds: [], isFinished: true } });
});

test("an instance that expects one violation is not given another", async () => {
  const parts = (network: Untyped) => ({
    actions: { lose: loses(network) },
    invariants: { storesNoLast: (s: Untyped) => s.stored < 2 },
    steps: { losesNone: (_a: Untyped, _b: Untyped, { name }: Untyped) => name !== "lose" },
  });
  const options = { ...MAY_END, expect: { verdict: "violated", breaks: "losesNone" } };
  const early: SideSearchOptions = { [SIDE_SEARCH_OPTION]: { firstTurnStates: 1, factor: 1e6 } };
  const { violations, mismatches } = await check(buildRequests({ parts, options }), early);
  expect([violations[0].property, mismatches]).toEqual(["losesNone", []]);
});

test.for<[string, () => Untyped, () => SideSearchOptions]>([
  ["an instance that records counts", () => buildSmall(2, { expect: { depth: 9 } }), () => ({})],
  [
    "an instance that expects incomplete",
    () => buildSmall(2, { expect: { verdict: "incomplete" } }),
    () => ({}),
  ],
  ["a checkpoint", () => buildSmall(2), () => ({ checkpoint: temporaryFolder() })],
  ["a named engine", () => buildSmall(2), () => ({ engine: "compiled" })],
  [
    "a mutant",
    () =>
      mutant(buildSmall(2), "never writes", {
        actions: { write: { guard: () => false } },
        breaks: "commitsBoth",
      } as Untyped),
    () => ({}),
  ],
])("%s gets only the exact search", async ([, build, getOptions]) => {
  const { verdict, merged } = await check(build(), { ...AT_LIMIT, ...getOptions() });
  expect([verdict, merged]).toEqual(["incomplete", undefined]);
});
