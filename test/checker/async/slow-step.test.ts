// The option `slowSchedules`, which looks for a deadline that has no timer.
import { expect, test } from "vitest";
import { explore, type Scenario, scenarioText } from "../../../checker/async/index.ts";

/** Two workers claim a job for 30 seconds. Only a mail server that drops repeats is safe. */
const sendsUnderLease =
  (dropsRepeats: boolean): Scenario =>
  (world) => {
    let untilMs = 0;
    let sent = 0;
    const db = world.remote("db", {
      claim: () => {
        if (untilMs > Date.now()) return false;
        untilMs = Date.now() + 30_000;
        return true;
      },
      finish: () => void (untilMs = Infinity),
    });
    const mail = world.remote("mail", { send: () => void (sent = dropsRepeats ? 1 : sent + 1) });
    for (const name of ["a", "b"])
      world.process(name, async () => {
        if (!(await db.claim())) return;
        await mail.send();
        await db.finish();
      });
    world.invariant("sentOnce", () => sent <= 1);
  };

const SLOW = { slowSchedules: 30 };

test("a lease that a slow step outlasts gets a line, whose option finds the bug", async () => {
  const result = await explore(sendsUnderLease(false), SLOW);
  expect(scenarioText(result)).toMatch(
    /no step is slow.*the invariant sentOnce does not hold.*late: 1.*slow-step\.test\.ts:\d+/,
  );
  const { verdict, schedules, steps, states, bounds } = await explore(sendsUnderLease(false));
  expect(verdict).toBe("verified");
  expect(result).toMatchObject({ verdict, schedules, steps, states, bounds });
  expect(result.warnings).toBeUndefined();
  const withPause = await explore(sendsUnderLease(false), { faults: { late: 1 } });
  expect(withPause.counterexample?.property).toBe("sentOnce");
});

test("a lease that may safely run out gets no line", async () => {
  const { verdict, assumptions } = await explore(sendsUnderLease(true), SLOW);
  expect(verdict).toBe("verified");
  expect(assumptions).toEqual((await explore(sendsUnderLease(true))).assumptions);
});

test("a program's call runs no slow schedule unless it asks", async () => {
  const hasSlowStep = async (options: object) => {
    const times = new Set<number>();
    await explore((world) => {
      const db = world.remote("db", { stamp: () => void times.add(Date.now()) });
      world.process("a", () => db.stamp());
    }, options);
    return times.size > 1;
  };
  expect([await hasSlowStep({}), await hasSlowStep(SLOW)]).toEqual([false, true]);
});
