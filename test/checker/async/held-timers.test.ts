// What a result says when the clock stands still for `world.later()`, or jumps during `settled(ms)`.
import assert from "node:assert/strict";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  assertVerified,
  explore,
  type Scenario,
  scenarioText,
} from "../../../checker/async/index.ts";
import { sleep } from "./outcomes.ts";

const HELD_TIMER =
  /no timer fires while world\.later\(\) waits.*late: 1.*held-timers\.test\.ts:\d+/;

const racesWithTimer: Scenario = (world) => {
  const server = world.remote("server", { ping: () => {} });
  world.process("other", () => server.ping());
  world.process("app", async () => {
    let hasFired = false;
    setTimeout(() => (hasFired = true), 0);
    await world.later();
    assert(!hasFired);
  });
};

test("a timer that waits behind later() gets a line, whose option finds the bug", async () => {
  const result = await explore(racesWithTimer);
  expect([result.verdict, result.warnings]).toEqual(["verified", undefined]);
  expect(scenarioText(result)).toMatch(HELD_TIMER);
  const withPause = await explore(racesWithTimer, { faults: { late: 1 } });
  expect(withPause.verdict).toBe("violated");
  expect(scenarioText(withPause)).not.toMatch(HELD_TIMER);
});

test("assertVerified prints that line", async () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await assertVerified(racesWithTimer);
  expect(log.mock.calls).toEqual([[expect.stringMatching(HELD_TIMER)]]);
});

test("a timer that is set after later() has continued gets no line", async () => {
  const result = await explore((world) =>
    world.process("app", () => world.later().then(() => sleep(5))),
  );
  expect(result).toMatchObject({ verdict: "verified", touchedAssumptions: [] });
});

const startsSlowly =
  (waits: number, isCorrect = true): Scenario =>
  async (world) => {
    let isReady = false;
    world.process("node", async () => {
      await sleep(20);
      isReady = isCorrect;
    });
    for (let i = 0; i < waits; i++) await world.settled(60_000);
    assert(isReady);
  };

test("a pause that uses up settled(ms) is named, and waiting again fails only wrong code", async () => {
  const options = { faults: { late: 1 } };
  const text = scenarioText(await explore(startsSlowly(1), options));
  expect(text).toMatch(/world\.settled\(ms\) runs out.*60000 ms.*once more/s);
  expect(text).not.toContain("everything has settled");
  expect((await explore(startsSlowly(2), options)).verdict).toBe("verified");
  const wrong = await explore(startsSlowly(2, false), options);
  expect(wrong.verdict).toBe("violated");
  expect(scenarioText(wrong)).not.toContain("runs out");
});
