// Coordinator a and store b lose their disks at any moment of a transfer: every interleaving is followed in the spec.
import { expect, test } from "vitest";
import { conforms } from "../../../../checker/conform/conforms.ts";
import { commitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import type { TwoPhaseCommit } from "../../../../impl/commit/two-phase-commit/node.ts";
import { replacementMapping } from "../../../../impl/commit/two-phase-commit/replacement.mapping.ts";
import type { Message } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { createStoreReplacementRecord } from "../../../../impl/commit/two-phase-commit/store-replacement.ts";
import {
  PRESUMED,
  type Presumed,
  variants,
} from "../../../../impl/commit/two-phase-commit/variants.ts";
import { twoPhaseCommit } from "../../../../impl/legacy/two-phase-commit/two-phase-commit.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { twoPhaseCommitReplacement } from "../../../../specs/commit/two-phase-commit-replacement.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { type CoverageReport, expectCoverage } from "../../../spec-coverage.ts";
import { followRandomWalks } from "../../kit/disk-loss-system.ts";
import { type Losses, losingSites } from "./losing-sites.ts";
import { balance, Site, tx } from "./transcript.ts";

const right = twoPhaseCommit();
const long = { timeout: 3_600_000 };

const held = (presumed: Presumed, losses: Losses, core = right) => {
  const takesOverAfter = presumed === "nothing" ? 0 : null;
  const config = commitConfig({
    coordinator: "a",
    participants: ["b", "c"],
    presumed,
    takesOverAfter,
    lockedTries: 0,
  });
  const target = instance(twoPhaseCommitReplacement, {
    stores: 2,
    presumed: variants[presumed].presumes,
  });
  return [
    target,
    losingSites(core, config, losses),
    replacementMapping(target, config, "t"),
  ] as const;
};

const SMALL: readonly Losses[] = [
  { lost: ["a"], timers: 0, again: true },
  { lost: ["b"], timers: 0 },
];
const LARGE: readonly Losses[] = [
  { lost: ["a"], timers: 1 },
  { lost: ["a"], timers: 0, crashes: 1 },
  { lost: ["b"], timers: 1, crashes: 1 },
  { lost: ["a", "b"], timers: 0, again: true },
];

const reports: CoverageReport[] = [];

for (const presumed of isLarge ? PRESUMED : (["abort"] as const)) {
  test.each(isLarge ? LARGE : SMALL)(
    `${presumed} presumed, %j: all runs follow the spec`,
    long,
    async (losses) => {
      const result = await conforms(...held(presumed, losses));
      expect(result.verdict).toBe("conforms");
      reports.push(result);
    },
  );

  test.runIf(isLarge)(
    `${presumed} presumed: so do seeded runs with later transfers and more faults`,
    long,
    () => {
      const losses = { lost: ["a", "b"], timers: 6, crashes: 2, more: true, again: true } as const;
      expect(followRandomWalks(...held(presumed, losses), 500).wrong).toBeUndefined();
    },
  );
}

test.skipIf(isLarge)("the manual's table says what these runs cover", ({ skip }) => {
  skip(reports.length < SMALL.length, "needs the tests above");
  const [target] = held("abort", SMALL[0]);
  expectCoverage("two-phase-commit-replacement", target, reports);
});

/** Nodes that take each message of a type as if it had these fields. */
const misreading = (type: Message["type"], fields: object): Core<TwoPhaseCommit> => ({
  ...right,
  step: (state, input) =>
    right.step(
      state,
      input.kind === "message" && input.message.type === type
        ? { ...input, message: { ...input.message, ...fields } }
        : input,
    ),
});

const takingOldIds: Core<TwoPhaseCommit> = {
  ...right,
  step: (state, input) => {
    const { term, ...asFirst } = state;
    return right.step(
      input.kind === "request" && input.command.type === "transfer" ? asFirst : state,
      input,
    );
  },
};

test.runIf(isLarge).each<[string, Core<TwoPhaseCommit>, Losses["lost"]]>([
  [
    "a new store votes in an earlier transaction",
    misreading("Decision", { next: tx(0, 0) }),
    ["b"],
  ],
  ["a fenced store votes", misreading("Prepare", { term: 9 }), ["a"]],
  ["a fenced store obeys the old coordinator", misreading("Decision", { term: 9 }), ["a"]],
  [
    "the new coordinator presumes what no store knows",
    misreading("Report", { ended: tx(2) }),
    ["a"],
  ],
  [
    "a new store is taken for one that never voted",
    misreading("Report", { since: tx(0, 0) }),
    ["a", "b"],
  ],
  ["the new coordinator takes an old id", takingOldIds, ["a"]],
])("they leave it if %s", long, async (_, core, lost) => {
  expect((await conforms(...held("abort", { lost, timers: 0, again: true }, core))).verdict).toBe(
    "diverges",
  );
});

test("the new store asks until it has the answer to its own question, and then acknowledges old decisions", () => {
  const site = new Site("a", {}, [createStoreReplacementRecord(7)]);
  const [tx, next] = [
    { start: 0, number: 7 },
    { start: 1, number: 2 },
  ];
  const answer = { type: "Decision", tx, decision: "abort" } as const;
  expect(site.hears("c", answer)).toEqual([]);
  expect(site.hears("c", { ...answer, tx: { start: 0, number: 6 }, next })).toEqual([]);
  expect(site.asked(1, balance("x"))).toEqual([expect.stringContaining("unavailable")]);
  expect(site.fires()).toContain("c after 1: Inquiry 0.7");
  expect(site.hears("c", { ...answer, next })).toHaveLength(2);
  expect(site.hears("c", { ...answer, next })).toEqual([]);
  expect(
    site.hears("c", { type: "Decision", tx: { start: 1, number: 1 }, decision: "commit" }),
  ).toEqual(["c after 2: Ack 1.1"]);
});
