import { describe, expect, test } from "vitest";
import { checkWithoutAudits } from "../../../../checker/check/check.ts";
import { resultText } from "../../../../checker/index.ts";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import { boolean, range } from "../../../../specs/language/index.ts";
import { buildDuel, type Duel } from "./limited-duel.ts";
import { step } from "./liveness-traps.ts";
import { buildTermDesign, finish, isOpen, nextTerm, timeout } from "./recovery-traps.ts";

const checkMerged = (instance: Untyped) => checkWithoutAudits(instance, { engine: "merged" });

describe("a duel of proposers that a limit ends", () => {
  const isLow = (s: Untyped) => Math.max(s.proposer.p.ballot, s.proposer.q.ballot) < 7;
  const ONCE: Duel = {
    mayHurry: (s, p) => s.proposer[p].tries < 1,
    count: (s, p) => s.proposer[p].tries++,
  };

  test.for<[string, Duel, RegExp]>([
    [
      "on a ballot that the bound does not read",
      { boundsEpoch: true, mayHurry: isLow },
      /until retry stops at proposer\[\]\.ballot = 7, where its guard is false/,
    ],
    [
      "in a handler",
      { boundsEpoch: true, mayHurry: isLow, retriesInHandler: true },
      /until giveWay stops at proposer\[\]\.ballot = 7\./,
    ],
    [
      "with two acceptors",
      { boundsEpoch: true, mayHurry: isLow, retriesInHandler: true, acceptors: 2 },
      /until giveWay stops/,
    ],
    ["of one retry", ONCE, /until retry stops at proposer\[\]\.tries = 1/],
    [
      "of one retry in a handler",
      { ...ONCE, retriesInHandler: true },
      /until giveWay stops at proposer\[\]\.tries = 1/,
    ],
  ])("is not verified, and the step is named: a limit %s", async ([, duel, advice]) => {
    const { verdict, message } = await checkMerged(buildDuel(duel));
    expect(verdict).toBe("incomplete");
    expect(message).toMatch(advice);
  });

  test.for([false, true])(
    "is verified if the proposers wait for a timeout instead (boundsEpoch: %s)",
    async (boundsEpoch) => {
      const result = await checkMerged(buildDuel({ boundsEpoch, mayHurry: () => false }));
      expect(result.verdict, resultText(result)).toBe("verified");
    },
  );
});

describe("steps that repeat until a number stops them", () => {
  const Index = range(0, 6);
  const expectVerified = async (actions: object) => {
    const parts = () => ({
      state: { copied: Index, written: Index, isBusy: boolean },
      init: { copied: 0, written: 5, isBusy: false },
      actions: { retry: timeout(isOpen, nextTerm), ...actions },
    });
    const result = await checkMerged(buildTermDesign({ parts }));
    expect(result.verdict, resultText(result)).toBe("verified");
  };
  const copyWhile = (mayCopy: (s: Untyped) => boolean) => ({
    read: step(
      (s) => s.term > 2 && !s.isBusy && mayCopy(s),
      (s) => (s.isBusy = true),
    ),
    copy: step(
      (s) => s.isBusy,
      (s) => [s.copied++, (s.isBusy = false)],
    ),
  });

  test("are no livelock if the goal needs all of them", () =>
    expectVerified({
      ...copyWhile((s) => s.copied < 4),
      finish: step((s) => s.copied === 4, finish),
    }));

  test("are no livelock if they catch up with another number", () =>
    expectVerified({
      ...copyWhile((s) => s.copied < s.written),
      finish: step((s) => s.term > 2 && !s.isBusy, finish),
    }));

  test("are no livelock if the goal does not wait for them", () =>
    expectVerified({
      ...copyWhile((s) => s.copied < 4),
      finish: step((s) => s.term > 2, finish),
    }));
});
