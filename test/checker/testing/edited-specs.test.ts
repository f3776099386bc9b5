// A counterexample is written down, and then its spec is edited. While the bug stays in, its
// regression test must fail and its saved trace must be confirmed.
import { describe, expect, test } from "vitest";
import { assertAvoids, assertBreaks, check, replay, type Trace } from "../../../checker/index.ts";
import { formatTestFile } from "../../../checker/report/formats/test-file.ts";
import {
  type AnySpec,
  boolean,
  eventually,
  type Instance,
  ids,
  instance,
  oneOf,
  program,
  range,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

// biome-ignore lint/suspicious/noExplicitAny: the edits change the types of the specs.
type Loose = any;

const toInstance = (create: () => unknown): Instance<AnySpec> =>
  instance(create as () => AnySpec, {}, { deadlockAllowed: "runs end" });

const findTrace = async (subject: Instance<AnySpec>): Promise<Trace> =>
  JSON.parse(JSON.stringify((await check(subject, { engine: "reference" })).violations[0]));

const toWrittenRun = ({ property, steps, loop, why }: Trace): Loose => ({
  property,
  steps: steps.slice(1).map(({ action, args }) => [action, args]),
  loop,
  forced: why?.forced,
});

/** A shop sends a charge twice, and the bank applies both. */
const payments = ({
  fields = { amount: range(1, 2), urgent: boolean } as Loose,
  values = { amount: 1, urgent: false } as Loose,
  receive = "charge",
  sendParams = {} as Loose,
  maxSent = 2,
  canSend = (_s: Loose, _args: Loose): boolean => true,
  onCharge = (s: Loose): unknown => s.charged++,
} = {}) =>
  toInstance(() => {
    const addresses = { from: oneOf("shop"), to: oneOf("bank") };
    const network: Loose = unordered({
      messages: { Charge: { ...addresses, ...fields } },
      atMost: 2,
    });
    const send = (s: Loose) => {
      s.sent++;
      s.network.send({ type: "Charge", from: "shop", to: "bank", ...values });
    };
    const charge = (s: Loose, { m }: Loose) => {
      s.network.consume(m);
      onCharge(s);
    };
    return spec({
      name: "payments",
      state: { sent: range(0, 2), charged: range(0, 4), network },
      init: { sent: 0, charged: 0, network: [] },
      actions: {
        send: {
          params: sendParams,
          guard: (s: Loose, args: Loose) => s.sent < maxSent && canSend(s, args),
          effect: send,
        },
        [receive]: { params: { m: network.any("Charge") }, effect: charge },
      },
      invariants: { chargedOnce: (s: Loose) => s.charged <= 1 },
    } as Loose);
  });

/** Two buyers check the stock, and then both buy the last seat. */
const booking = ({
  buyers = "buyer",
  state = {} as Loose,
  init = {} as Loose,
  steps = { buy: (s: Loose) => void s.sold++ } as Loose,
} = {}) =>
  toInstance(() => {
    const check = (s: Loose, me: Loose) => void (s.sold >= 1 && me.goto("done"));
    return program({
      name: "booking",
      state: { sold: range(0, 2), ...state },
      init: { sold: 0, ...init },
      processes: (process: Loose) => ({
        buyer: process({ each: ids(buyers, 2), once: { check, ...steps } }),
      }),
      invariants: { neverOversold: (s: Loose) => s.sold <= 1 },
    } as Loose);
  });

/** A door opens without a key. If it has a latch, a step that the old run lacks comes first. */
const door = (hasLatch: boolean) =>
  toInstance(() =>
    spec({
      name: "door",
      state: { isLatched: boolean, isOpen: boolean },
      init: { isLatched: true, isOpen: false },
      actions: {
        open: { guard: (s) => !hasLatch || !s.isLatched, effect: (s) => void (s.isOpen = true) },
        unlatch: { when: hasLatch, effect: (s) => void (s.isLatched = false) },
      },
      invariants: { closed: (s) => !s.isOpen },
    }),
  );

/** Using a token is always enabled, but does harm only once the token has expired. */
const token = (startsExpired: boolean) =>
  toInstance(() =>
    spec({
      name: "token",
      state: { isExpired: boolean, isRevoked: boolean },
      init: { isExpired: startsExpired, isRevoked: false },
      actions: {
        use: { effect: (s) => void (s.isRevoked = s.isExpired) },
        expire: { when: !startsExpired, effect: (s) => void (s.isExpired = true) },
      },
      invariants: { valid: (s) => !s.isRevoked },
    }),
  );

/** Only the first of the values sends a charge. */
const narrowing = (wide: Loose, narrow: Loose): [Instance<AnySpec>, Instance<AnySpec>] => {
  const canSend = (_: Loose, { value }: Loose) => value === wide.values[0];
  return [
    payments({ sendParams: { value: wide }, canSend }),
    payments({ sendParams: { value: narrow }, canSend }),
  ];
};

/** A worker toggles a flag for ever, and never finishes. */
const spinning = (rounds: number) =>
  toInstance(() =>
    spec({
      name: "spinning",
      state: { flag: boolean, done: boolean, spins: range(0, 3) },
      init: { flag: false, done: false, spins: 0 },
      actions: {
        spin: {
          effect: (s) => {
            s.flag = !s.flag;
            s.spins = Math.min(s.spins + 1, rounds);
          },
        },
      },
      fairness: { spin: "weak" },
      liveness: { finishes: eventually((s) => s.done) },
    }),
  );

const MISFIT = "does not fit the spec";
const SIMILAR = "but this similar one does";
const sell = (s: Loose) => void s.sold++;
const [amount, urgent] = [range(1, 2), boolean];

describe.each<[string, Instance<AnySpec>, Instance<AnySpec>, string]>([
  [
    "a message gains a field",
    payments({ fields: { amount }, values: { amount: 1 } }),
    payments(),
    `${MISFIT}: m.urgent: expected`,
  ],
  [
    "a message's fields are reordered",
    payments(),
    payments({ fields: { urgent, amount } }),
    "chargedOnce does not hold",
  ],
  [
    "a message loses a field",
    payments(),
    payments({ fields: { amount }, values: { amount: 1 } }),
    "charge takes no m.urgent",
  ],
  [
    "a message has another value",
    payments(),
    payments({ values: { amount: 2, urgent: false } }),
    SIMILAR,
  ],
  ["an action is renamed", payments(), payments({ receive: "debit" }), 'no action "charge"'],
  ["an action gains a parameter", payments(), payments({ sendParams: { urgent } }), MISFIT],
  ["ids are renamed", booking(), booking({ buyers: "guest" }), MISFIT],
  [
    "the state gains a variable",
    booking(),
    booking({ state: { mailed: boolean }, init: { mailed: false } }),
    "neverOversold does not hold",
  ],
  ["a process gains a step", booking(), booking({ steps: { log: () => {}, buy: sell } }), SIMILAR],
  [
    "an effect moves to a new last step",
    booking(),
    booking({ steps: { buy: () => {}, commit: sell } }),
    SIMILAR,
  ],
  ["a guard waits for a new action, and the states still fit", door(false), door(true), SIMILAR],
  [
    "a guard puts the same steps in another order",
    payments(),
    payments({ canSend: (s) => s.network.size === 0 }),
    SIMILAR,
  ],
  [
    "a guard rules out the written arguments",
    payments({ sendParams: { urgent } }),
    payments({ sendParams: { urgent }, canSend: (_, args) => args.urgent }),
    SIMILAR,
  ],
  ["the bug comes to need a new first step", token(true), token(false), SIMILAR],
  [
    "a parameter loses only the written value",
    payments({ sendParams: { amount } }),
    payments({ sendParams: { amount: range(2, 2) } }),
    SIMILAR,
  ],
  [
    "a parameter changes its type",
    payments({ sendParams: { amount } }),
    payments({ sendParams: { amount: boolean } }),
    "you can delete this test",
  ],
  ["a loop needs more rounds to repeat", spinning(0), spinning(3), SIMILAR],
])("after %s", (_, before, after, message) => {
  test("assertAvoids still throws", async () => {
    const run = toWrittenRun(await findTrace(before));
    expect(() => assertAvoids(after, run)).toThrow(message);
  });

  test("replay still confirms the trace", async () => {
    expect(replay(await findTrace(before), after)).toMatchObject({ confirmed: true });
  });
});

test("a trace that is replayed by its steps says so, and comes back with its new states", async () => {
  const after = booking({ state: { mailed: boolean }, init: { mailed: false } });
  const { note, trace } = replay(await findTrace(booking()), after);
  expect(note).toMatch(/^The saved trace no longer fits .*mailed.*replayed by its steps\.$/);
  expect(trace?.steps.at(-1)?.state).toMatchObject({ sold: 2, mailed: false });
  expect(replay(trace!, after)).toEqual({ confirmed: true, message: expect.any(String) });
});

test.each([
  ["disables a step", payments(), payments({ maxSent: 1 })],
  ["changes an effect", payments(), payments({ onCharge: (s) => (s.charged = 1) })],
  [
    "comes with a new step",
    booking(),
    booking({ steps: { log: () => {}, buy: (s: Loose) => void (s.sold = 1) } }),
  ],
])("a fix that %s passes, and refutes the trace", async (_, before, fixed) => {
  const trace = await findTrace(before);
  assertAvoids(fixed, toWrittenRun(trace));
  const { confirmed, note = "" } = replay(trace, fixed);
  expect(confirmed).toBe(false);
  expect(note).not.toContain("cannot be tried");
});

test.each<[string, Instance<AnySpec>, Instance<AnySpec>]>([
  ["narrows a range", ...narrowing(range(-1, 1), range(0, 1))],
  ["removes an alternative", ...narrowing(oneOf("twice", "once"), oneOf("once"))],
  [
    "narrows a field of a message",
    payments(),
    payments({
      fields: { amount: range(2, 2), urgent },
      values: { amount: 2, urgent: false },
      maxSent: 1,
    }),
  ],
])("assertAvoids fails before a fix that %s, and passes after it", async (_, before, fixed) => {
  const run = toWrittenRun(await findTrace(before));
  expect(() => assertAvoids(before, run)).toThrow("chargedOnce does not hold");
  assertAvoids(fixed, run);
});

test("an error in a step is thrown, and does not count as a fix", async () => {
  const trace = await findTrace(payments());
  const broken = payments({ onCharge: (s) => (s.charged = 9) });
  expect(() => assertAvoids(broken, toWrittenRun(trace))).toThrow(/charged.* 9/);
  expect(replay(trace, broken).note).toContain("does not show that the bug is fixed");
});

test("a violation before the last written step counts", async () => {
  const run = toWrittenRun(await findTrace(payments()));
  const toggles = payments({ onCharge: (s) => (s.charged = 2 - s.charged) });
  expect(() => assertAvoids(toggles, run)).toThrow("chargedOnce does not hold");
});

test("a run without a loop is rejected for a liveness property", () => {
  const run: Loose = { property: "finishes", steps: [["spin"], ["spin"]] };
  expect(() => assertAvoids(spinning(0), run)).toThrow("needs a loop from 0 to 2");
});

test("a step may give an id as its index", () => {
  const counting = () =>
    spec({
      name: "counting",
      state: { count: range(0, 1) },
      init: { count: 0 },
      actions: { add: { params: { n: ids("node", 2) }, effect: (s) => void (s.count = 1) } },
      invariants: { zero: (s) => s.count === 0 },
    });
  assertBreaks(instance(counting, {}), { property: "zero", steps: [["add", { n: 1 }]] });
});

test("the test of a loop that waits for a timeout fails while the bug is there", async () => {
  const retrying = toInstance(() =>
    spec({
      name: "retrying",
      state: { isWaiting: boolean, done: boolean },
      init: { isWaiting: false, done: false },
      actions: {
        ask: { guard: (s) => !s.isWaiting, effect: (s) => void (s.isWaiting = true) },
        giveUp: {
          role: "timeout",
          guard: (s) => s.isWaiting,
          effect: (s) => void (s.isWaiting = false),
        },
      },
      assumeProgress: true,
      liveness: { finishes: eventually((s) => s.done) },
    }),
  );
  const trace = await findTrace(retrying);
  const imported = { name: "one", expression: "one", from: "./one.ts", initial: 0 };
  expect(formatTestFile(trace, imported, "vitest", false)).toContain('forced: ["giveUp"],');
  expect(() => assertAvoids(retrying, toWrittenRun(trace))).toThrow("finishes does not hold");
});
