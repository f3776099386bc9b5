// Model-based testing of asynchronous code: tours, and random traces that fast-check shrinks.
//
// Tours are runs of a spec that together take every edge of its state graph. A driver makes an
// implementation take each step, and its `view` is compared with the spec's state.
import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { type AsyncDriver, Matcher, replayToursAsync, tours } from "../../../checker/index.ts";
import { driveTrace, traces } from "../../../checker/testing/fast-check.ts";
import { instance, range, spec, unobserved } from "../../../specs/language/index.ts";

const account = () =>
  spec({
    name: "account",
    state: { balance: range(0, 6) },
    init: { balance: 0 },
    actions: {
      deposit: {
        params: { amount: range(1, 3) },
        effect: (s, { amount }) => void (s.balance += amount),
      },
      withdraw: {
        params: { amount: range(1, 3) },
        guard: (s, { amount }) => s.balance >= amount,
        effect: (s, { amount }) => void (s.balance -= amount),
      },
    },
  });
const small = instance(account, {}, { within: (s) => s.balance <= 3 });

/** With a bug, the last coin cannot be withdrawn. */
const createDriver = ({ hasBug }: { hasBug: boolean }): AsyncDriver<typeof small.spec> => {
  let balance = 0;
  const later = async (change: () => unknown) => {
    await setImmediate();
    change();
  };
  return {
    start: () => later(() => (balance = 0)),
    actions: {
      deposit: ({ amount }) => later(() => (balance += amount)),
      withdraw: ({ amount }) => later(() => (balance = Math.max(balance - amount, hasBug ? 1 : 0))),
    },
    view: async () => ({ balance }),
  };
};

test("tours await an asynchronous driver", async () => {
  // Each of the 4 balances has a step to the other 3, which makes 12 edges.
  expect(await replayToursAsync(tours(small), createDriver({ hasBug: false }))).toMatchObject({
    verdict: "conforms",
    replayed: 12,
  });
  expect(await replayToursAsync(tours(small), createDriver({ hasBug: true }))).toMatchObject({
    verdict: "diverges",
    divergence: { differences: [{ path: "balance", observed: 1, spec: 0 }] },
  });
});

test("traces are runs of the spec within its bounds", () => {
  const samples = fc.sample(traces(small, { maxSteps: 8 }), 50);

  // A `Matcher` checks reported steps against the spec.
  for (const { steps } of samples) {
    const matcher = new Matcher(small);
    matcher.start();
    for (const { name, args, state } of steps)
      matcher.step({ does: { action: name, args }, after: { balance: state.balance } });
    expect(matcher.report(0).outcome.verdict).toBe("conforms");
  }
  expect(Math.max(...samples.map(({ steps }) => steps.length))).toBe(8);

  // `without` leaves an action out.
  const deposits = fc.sample(traces(small, { without: ["withdraw"] }), 20);
  const actionNames = deposits.flatMap(({ steps }) => steps.map(({ name }) => name));
  expect(new Set(actionNames)).toEqual(new Set(["deposit"]));
});

test("fast-check shrinks a failure to a short run, and shows what differs", async () => {
  const check = (hasBug: boolean) =>
    fc.check(
      fc.asyncProperty(traces(small), (trace) => driveTrace(trace, createDriver({ hasBug }))),
    );
  expect((await check(false)).failed).toBe(false);
  const { counterexample, errorInstance } = await check(true);
  expect(counterexample?.[0].steps.length).toBeLessThanOrEqual(4);
  expect(fc.stringify(counterexample?.[0])).toMatch(/^deposit\(\d\).*withdraw\(\d\)$/);
  expect(String(errorInstance)).toContain("balance: observed 1, but the spec has 0");
});

test("driveTrace rejects a step that is not offered, and a view that observes nothing", async () => {
  const [trace] = fc.sample(traces(small), 1);
  const driver = createDriver({ hasBug: false });
  await expect(
    driveTrace(trace, { ...driver, actions: { ...driver.actions, deposit: "not offered" } }),
  ).rejects.toThrow("deposit is not offered");
  await expect(
    driveTrace(trace, { ...driver, view: () => ({ balance: unobserved }) }),
  ).rejects.toThrow("nothing was checked");
  expect(() => traces(small, { without: ["depost" as never] })).toThrow("did you mean deposit?");
});

test("a matcher that is reset follows a new run, and forgets the old one's outcome", () => {
  const matcher = new Matcher(small);
  const withdraw = { does: { action: "withdraw", args: { amount: 1 } } } as const;
  matcher.start();
  matcher.step({ does: { action: "deposit", args: { amount: 1 } } });

  // The reset forgets the deposit, so there is nothing to withdraw.
  matcher.reset();
  matcher.start();
  expect(matcher.step(withdraw).verdict).toBe("diverges");

  // The next reset forgets that divergence.
  matcher.reset();
  matcher.start();
  matcher.step({ does: "deposit" });
  expect(matcher.step(withdraw).verdict).toBe("conforms");
  expect(matcher.report(0).steps).toBe(2);
});
