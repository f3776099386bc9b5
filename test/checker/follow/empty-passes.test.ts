// A check that passes says what it has not compared, and hidden steps do not finish work for the code.
import { expect, test, vi } from "vitest";
import { assertVerified, explore, type Scenario } from "../../../checker/async/index.ts";
import {
  follow,
  instance,
  listOf,
  Matcher,
  mapOf,
  oneOf,
  program,
  range,
  replayTours,
  replayToursAsync,
  runText,
  spec,
  tours,
  toursText,
  unobserved,
} from "../../../checker/index.ts";
import { listMismatches } from "../../../impl/entries/kit.ts";

const transfer = instance(
  () =>
    program({
      name: "transfer",
      state: { from: range(0, 1), to: range(0, 1) },
      init: { from: 1, to: 0 },
      processes: (process) => ({
        teller: process({ once: { debit: (s) => void s.from--, credit: (s) => void s.to++ } }),
      }),
    }),
  {},
);

test.each([
  [[], true],
  [[{ to: 1 }], true],
  [[{ to: 0 }, { to: 1 }], true],
  [[{ to: 0 }], false],
  [[{ to: 0 }, { from: 0 }], false],
])("after the observations %j, a hidden credit finishes the run: %s", async (shown, isFinished) => {
  const takeRun = () => {
    const run = follow(transfer, { hidden: ["credit"], onFailure: () => {} });
    run.$observe({ to: 0 });
    run.debit();
    for (const state of shown) run.$observe(state);
    return run;
  };
  expect(takeRun().$report().unfinished).toEqual(
    isFinished
      ? undefined
      : expect.stringContaining("contradict the state that the code last showed"),
  );
  expect((await explore(() => void takeRun())).verdict).toBe(isFinished ? "verified" : "violated");
});

test("an unfinished run says why finished is false", () => {
  const Conn = range(1, 9);
  const pool = () =>
    spec({
      name: "pool",
      state: { conn: mapOf(Conn, oneOf("new", "live")) },
      init: { conn: "new" },
      actions: { open: { params: { k: Conn }, effect: (s, { k }) => void (s.conn[k] = "live") } },
      finished: (s) => Conn.every((k) => s.conn[k] !== "live"),
    });
  const run = follow(pool, {});
  run.open({ k: 7 });
  expect(run.$report().unfinished).toMatch(/because k = 7 fails.*conn\[7\] is live/);
});

test("a search for hidden steps stops at its limit, and says what to lower", () => {
  const Value = range(1, 50);
  const journal = instance(
    () =>
      spec({
        name: "journal",
        state: { log: listOf(Value, { atMost: 9 }) },
        init: { log: [] },
        actions: { append: { params: { v: Value }, effect: (s, { v }) => void s.log.push(v) } },
      }),
    {},
  );
  const matcher = new Matcher(journal, { hidden: ["append"], maxHidden: 4, candidates: 10 });
  matcher.start();
  matcher.step({ does: "stutter", after: { log: [1, 2, 3] } });
  const report = matcher.report(0);
  expect(report.specStates).toBeLessThan(300);
  expect(runText(journal, report)).toContain("Lower maxHidden: 4");
});

const stock = instance(
  () =>
    spec({
      name: "stock",
      state: { onShelf: range(0, 2), sold: range(0, 2) },
      init: { onShelf: 2, sold: 0 },
      actions: {
        sell: {
          guard: (s) => s.onShelf > 0,
          effect: (s) => {
            s.onShelf--;
            s.sold++;
          },
        },
      },
      terminal: () => true,
    }),
  {},
  { name: "two" },
);

test("a scenario prints the state that it never compared, whatever earlier searches saw", async () => {
  const sell =
    (shown: object): Scenario =>
    (world) => {
      const run = follow(stock);
      const shop = world.remote("shop", { sell: () => run.sell({}, shown) });
      world.process("clerk", () => shop.sell());
    };
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  try {
    await assertVerified(sell({ onShelf: 1, sold: 1 }));
    await assertVerified(sell({ sold: 1 }));
    expect(log.mock.calls).toEqual([["  not observed  onShelf in stock/two"]]);
  } finally {
    log.mockRestore();
  }
});

test("tours report the unobserved state, and that they try no forbidden step", () => {
  let sold = 0;
  const result = replayTours(tours(stock), {
    start: () => void (sold = 0),
    actions: { sell: () => void sold++ },
    view: () => ({ sold, onShelf: unobserved }),
  });
  expect(toursText(stock, result).split("\n").slice(1, -1)).toEqual([
    "  never taken   any step that the spec forbids (tours try none)",
    "  not observed  onShelf",
  ]);
});

test("an error of a driver keeps its class, and lists the steps", async () => {
  const fail = () => {
    throw new RangeError("no receipt");
  };
  const driver = { start: () => {}, view: () => ({ onShelf: 2, sold: 0 }) };
  const expected = new RangeError("no receipt\nthe steps that led to this error:\n  1  sell {}");
  expect(() => replayTours(tours(stock), { ...driver, actions: { sell: fail } })).toThrow(expected);
  await expect(
    replayToursAsync(tours(stock), { ...driver, actions: { sell: async () => fail() } }),
  ).rejects.toThrow(expected);
});

test("listMismatches compares lists and records by their content", () => {
  const mismatches = listMismatches("a", { same: [[{ v: 1 }], [{ v: 1 }]], other: [[1], [2]] });
  expect(mismatches.map(({ field }) => field)).toEqual(["a.other"]);
});
