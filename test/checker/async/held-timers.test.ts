// What a result says when the clock stands still for a call or `world.later()`, or jumps during
// `settled(ms)`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  assertVerified,
  explore,
  fakeFetch,
  fakeRedis,
  type Scenario,
  scenarioText,
} from "../../../checker/async/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { writeFiles } from "./app/write-app.ts";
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
  expect(log.mock.calls).toContainEqual([expect.stringMatching(HELD_TIMER)]);
});

test("a timer that is set after later() has continued gets no line", async () => {
  const result = await explore((world) =>
    world.process("app", () => world.later().then(() => sleep(5))),
  );
  expect(result).toMatchObject({ verdict: "verified", touchedAssumptions: [] });
});

/** Returns each line about a held timer, as the option that it offers and the source that it names. */
const listHeldTimers = async (scenario: Scenario, late = 0) => {
  const result = await explore(scenario, { faults: late ? { late } : {} });
  expect([result.verdict, result.warnings]).toEqual(["verified", undefined]);
  return [...scenarioText(result).matchAll(/never fires.*(late: \d) }\) {2}(.*):(\d+)/g)].map(
    ([, option, file, line]) => [option, readFileSync(file, "utf8").split("\n")[+line - 1].trim()],
  );
};

const retriesCharge =
  (attempts: number, maxCharges: number): Scenario =>
  (world) => {
    let charges = 0;
    fakeFetch(world, "https://bank.example", { "POST /": () => Response.json(++charges) });
    world.process("server", async () => {
      for (let attempt = 0; attempt < attempts; attempt++) {
        const signal = AbortSignal.timeout(1000);
        if (await fetch("https://bank.example", { method: "POST", signal }).catch(() => {})) return;
      }
    });
    world.invariant("fewCharges", () => charges <= maxCharges);
  };

const TIMEOUT_LINE = "const signal = AbortSignal.timeout(1000);";

test("a timeout that waits behind a call gets its line, whose option finds the bug", async () => {
  expect(await listHeldTimers(retriesCharge(2, 1))).toEqual([["late: 1", TIMEOUT_LINE]]);
  expect((await explore(retriesCharge(2, 1), { faults: { late: 1 } })).verdict).toBe("violated");
});

test("a bug that needs a second pause gets a line that offers one", async () => {
  expect(await listHeldTimers(retriesCharge(3, 2), 1)).toEqual([["late: 2", TIMEOUT_LINE]]);
  expect((await explore(retriesCharge(3, 2), { faults: { late: 2 } })).verdict).toBe("violated");
});

test("the line goes away once the pauses let every timeout fire", async () => {
  expect(await listHeldTimers(retriesCharge(1, 1), 1)).toEqual([]);
});

test("assertVerified prints the line of a timeout, and no warning", async () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  await assertVerified(retriesCharge(2, 1));
  expect([log.mock.calls, warn.mock.calls]).toEqual([
    [[expect.stringMatching(/timer of 1000 ms.*late: 1.*held-timers\.test\.ts:\d+/)]],
    [],
  ]);
});

test("the line names a timeout rather than an earlier timer of another process", async () => {
  const lines = await listHeldTimers((world) => {
    setTimeout(() => {}, 900);
    return retriesCharge(1, 1)(world);
  });
  expect(lines).toEqual([["late: 1", TIMEOUT_LINE]]);
});

test.for([
  [[10], "the timer of 10 ms never fires"],
  [[10, 777], "the timer of 10 ms, among others, never fires"],
  [[10, 10], "the timer of 10 ms, among others, never fires"],
] as const)("timeouts of %j ms get one line: %s", async ([delays, line]) => {
  const { touchedAssumptions } = await explore((world) => {
    const db = world.remote("db", { read: () => 1 });
    world.process("a", async () => {
      for (const delayMs of delays) {
        const timer = setTimeout(() => {}, delayMs);
        await db.read();
        clearTimeout(timer);
      }
    });
  });
  expect(touchedAssumptions).toMatchObject([{ text: expect.stringContaining(line) }]);
});

test("a timeout that is due after settled(ms) gets a line that asks for a longer wait", async () => {
  const waitsFor =
    (ms: number): Scenario =>
    async (world) => {
      await retriesCharge(2, 1)(world);
      await world.settled(ms);
    };
  expect(scenarioText(await explore(waitsFor(500)))).toMatch(
    /1000 ms.*longer world.settled.*late: 1/,
  );
  expect((await explore(waitsFor(5000), { faults: { late: 1 } })).verdict).toBe("violated");
});

test("a timeout that a library sets after an await is named by the user's call", async () => {
  const library = join(temporaryFolder(), "node_modules/client.cjs");
  writeFiles(dirname(library), {
    "client.cjs": `exports.get = (url) =>
      Promise.resolve().then(() => fetch(url, { signal: AbortSignal.timeout(50) }));`,
  });
  const client = createRequire(import.meta.url)(library);
  const lines = await listHeldTimers((world) => {
    fakeFetch(world, "https://bank.example", () => Response.json(1));
    world.process("a", () => client.get("https://bank.example"));
  });
  expect(lines).toEqual([["late: 1", expect.stringContaining("client.get(")]]);
});

test("the expiry of a fake's key is named by a call that it waited for", async () => {
  const lines = await listHeldTimers((world) => {
    const redis = fakeRedis(world);
    world.process("a", () => redis.ioredis().set("lock", "a", "PX", 1000, "NX"));
  });
  expect(lines).toEqual([["late: 1", expect.stringContaining('set("lock"')]]);
});

test("a sleep between two calls, and the end of settled(ms), get no line", async () => {
  const lines = await listHeldTimers(async (world) => {
    const db = world.remote("db", { read: () => 1 });
    world.process("a", () => db.read().then(() => sleep(5).then(() => db.read())));
    await world.settled(1000);
  });
  expect(lines).toEqual([]);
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

test("a delayed body gets no line about world.later(), which the scenario never calls", async () => {
  const result = await explore((world) => {
    fakeFetch(world, "https://files.example", { "GET /a": () => Response.json({ size: 1 }) });
    world.process("client", async () => {
      const signal = AbortSignal.timeout(2000);
      await (await fetch("https://files.example/a", { signal })).json();
    });
  });
  expect(scenarioText(result)).toContain("the timer of 2000 ms never fires");
  expect(scenarioText(result)).not.toContain("world.later");
});
