import { expect, test } from "vitest";
import { quorumRules } from "../../../../impl/replication/quorum-store/rules.ts";
import { isLarge } from "../../../large.ts";
import { rulesWith } from "./bugs.ts";
import { runOf } from "./changes.ts";

const SEEDS = isLarge ? 5_000 : 60;

test(`${SEEDS} seeds: what clients saw is linearizable`, { timeout: 3_600_000 }, () => {
  const answers = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    const run = runOf(seed);
    expect({ seed, wrong: run.wrong }).toEqual({ seed });
    for (const type of run.answers.keys()) answers.add(type);
  }
  expect([...answers].sort()).toEqual(["different", "unavailable", "unknown", "value", "written"]);
});

test("so it is where one node is of an earlier release", { timeout: 3_600_000 }, () => {
  const answers = new Set<string>();
  for (let seed = 0; seed < SEEDS / 3; seed++) {
    const run = runOf(seed, quorumRules, true);
    expect({ seed, wrong: run.wrong }).toEqual({ seed });
    for (const type of run.answers.keys()) answers.add(type);
  }
  expect(answers).toContain("different");
});

test("a replica that forgets its promises lets a change be lost", { timeout: 600_000 }, () => {
  const wrong = rulesWith("breaksPromise");
  expect(
    Array.from({ length: 500 }, (_, seed) => seed).some(
      (seed) => runOf(seed, wrong).wrong !== undefined,
    ),
  ).toBe(true);
});
