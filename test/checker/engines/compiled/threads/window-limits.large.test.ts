// Threads work through the queue of states one window (a range of it) at a time. A window is split
// into chunks, and a thread expands a chunk into candidates: successors that may be new. A limit or
// an error in the middle of a window must give the same result as in a single-threaded search.
//
// `InProcessPool` runs the workers in turn on this thread, and `EAGER_POOL` makes them join at
// once. The arena is the array of all stored states. `TUNINGS` set how often steps are
// cross-checked with the reference engine.

import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import { buildLayout } from "../../../../../checker/engines/compiled/state/encoding/layout.ts";
import type { PoolTuning } from "../../../../../checker/engines/compiled/threads/worker-pool.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import { ids, instance, mapOf, range, record, spec } from "../../../../../specs/language/index.ts";
import { runToEnd, summarizeSearch, TUNINGS, UNLIMITED } from "../summary.ts";
import { EAGER_POOL, InProcessPool } from "./in-process-pool.ts";

interface Grid {
  readonly counters: number;
  readonly max: number;
  /** The states, as text, in which an invariant is violated or throws. */
  readonly violatedAt?: string;
  readonly throwsAt?: string;
}
/** Counters that go up. */
const grid = (constants: Grid) => {
  const { counters, max, violatedAt, throwsAt } = constants;
  const Counter = ids("counter", counters);
  return spec({
    name: "grid",
    state: { count: mapOf(Counter, range(0, max)) },
    init: { count: 0 },
    actions: {
      up: {
        params: { counter: Counter },
        guard: (s, { counter }) => s.count[counter] < max,
        effect: (s, { counter }) => {
          s.count[counter]++;
        },
      },
    },
    terminal: () => true,
    invariants: {
      good: (s) => textOf(Counter.values.map((counter) => s.count[counter])) !== violatedAt,
      better: (s) => {
        if (textOf(Counter.values.map((counter) => s.count[counter])) === throwsAt)
          throw new Error("there is trouble");
        return true;
      },
    },
  });
};
const textOf = (counts: readonly number[]) => counts.join("");

/** The workers expand only this share of each window, and leave the rest to the main thread. */
const PARTIAL_SHARE = 0.7;

type Limits = typeof UNLIMITED;
type Setup = readonly [tuningName: keyof typeof TUNINGS, tuning: Partial<PoolTuning>];

const runAndSummarize = (
  model: ReturnType<typeof buildModel>,
  threads: number,
  [tuningName, tuning]: Setup,
  limits: Limits,
  share = 1,
) => {
  const pool =
    threads > 1
      ? new InProcessPool(model, threads, { ...EAGER_POOL, ...tuning }, TUNINGS[tuningName], share)
      : undefined;
  const search = createCompiledSearch(model, TUNINGS[tuningName], pool);
  const status = runToEnd(search, limits, 0);
  const found = search.findings.map(({ property, depth, run }) => [property, depth, run().at(-1)]);
  return { search, summary: { ...summarizeSearch(model, search, status), found } };
};
const textsOf = (states: Iterable<object>) =>
  [...states].map((state) =>
    textOf(Object.values((state as { count: Record<string, number> }).count)),
  );

/** Asserts that two threads give the same result as one, and returns the parallel search. */
const expectAgreement = (constants: Grid, setup: Setup, limits = UNLIMITED) => {
  const model = buildModel(instance(grid, constants));
  const expected = runAndSummarize(model, 1, setup, limits).summary;
  expect(runAndSummarize(model, 2, setup, limits, PARTIAL_SHARE).summary).toEqual(expected);
  const { search, summary } = runAndSummarize(model, 2, setup, limits);
  expect(summary).toEqual(expected);
  return search;
};

describe("a window that outgrows the arena and reaches the state limit", () => {
  const sevenCounters = { counters: 7, max: 4 };
  const setup: Setup = [
    "default",
    { statesPerChunk: 16, firstWindow: 4_096, maxCandidates: 100_000 },
  ];
  const limits = { ...UNLIMITED, states: 1_300 };

  test("stores the same states as one thread, and checks the last ones", () => {
    const lateState = textsOf(expectAgreement(sevenCounters, setup, limits).stored())[1_100];
    expect(
      expectAgreement({ ...sevenCounters, violatedAt: lateState }, setup, limits).findings,
    ).toHaveLength(1);
  });
});

describe("windows that find far more states than are stored", () => {
  const Some = range(0, 63);
  /** Each state leads to 64 others, three times. */
  const fan = spec({
    name: "fan",
    state: { row: range(0, 3), a: Some, b: Some, c: Some },
    init: { row: 0, a: 0, b: 0, c: 0 },
    actions: {
      chooseA: {
        params: { to: Some },
        guard: (s) => s.row === 0,
        effect: (s, { to }) => {
          s.row++;
          s.a = to;
        },
      },
      chooseB: {
        params: { to: Some },
        guard: (s) => s.row === 1,
        effect: (s, { to }) => {
          s.row++;
          s.b = to;
        },
      },
      chooseC: {
        params: { to: Some },
        guard: (s) => s.row === 2,
        effect: (s, { to }) => {
          s.row++;
          s.c = to;
        },
      },
    },
    terminal: () => true,
  });
  const setup: Setup = [
    "default",
    { statesPerChunk: 64, firstWindow: 4_096, maxCandidates: 300_000 },
  ];
  const model = buildModel(instance(() => fan, {}));

  test("match one thread although the hash table fills up", () => {
    const expected = runAndSummarize(model, 1, setup, UNLIMITED).summary;
    expect(runAndSummarize(model, 2, setup, UNLIMITED).summary).toEqual(expected);
  });

  const baseBytes = runAndSummarize(model, 2, setup, { ...UNLIMITED, states: 3_000 }).search.bytes;
  test.each([3.5, 4, 4.5, 5, 6])(
    "respect the memory limit while the arena grows, with %f MiB to spare",
    (spareMiB) => {
      const bytes = baseBytes + spareMiB * 2 ** 20;
      for (const share of [1, PARTIAL_SHARE])
        expect(
          runAndSummarize(model, 2, setup, { ...UNLIMITED, bytes }, share).search.bytes,
        ).toBeLessThanOrEqual(bytes);
    },
  );
});

describe("a hash table that several threads rebuild as it grows", () => {
  const Counter = ids("counter", 7);
  /** Counters, with constant padding that widens the state. */
  const counters = (padding: number) =>
    spec({
      name: "counters",
      state: {
        counter: mapOf(Counter, record({ count: range(0, 4) })),
        padding: mapOf(ids("other", 3), range(0, padding)),
      },
      init: { counter: { count: 0 }, padding: 0 },
      actions: {
        up: {
          params: { counter: Counter },
          guard: (s, { counter }) => s.counter[counter].count < 4,
          effect: (s, { counter }) => {
            s.counter[counter].count++;
          },
        },
      },
      terminal: () => true,
    });
  const tuning = {
    ...EAGER_POOL,
    statesPerChunk: 64,
    firstWindow: 1_024,
    minWindowMs: 0,
    maxCandidates: 100_000,
  };

  // The hash table holds states of one or two words inline, and offsets to longer ones.
  test.each([
    { words: 1, padding: 0, slotWords: 1 },
    { words: 2, padding: 2 ** 10, slotWords: 2 },
    { words: 3, padding: 2 ** 15, slotWords: 1 },
  ])("keeps every state of $words words", ({ words, padding, slotWords }) => {
    const model = buildModel(instance(() => counters(padding), {}));
    expect(buildLayout(model.variables).words).toBe(words);
    for (const [threads, share] of [
      [2, 1],
      [3, 1],
      [2, PARTIAL_SHARE],
    ]) {
      const pool = new InProcessPool(model, threads, tuning, undefined, share);
      const search = createCompiledSearch(model, undefined, pool);
      expect(runToEnd(search, UNLIMITED, 0)).toBe("exhausted");
      // A slot has `slotWords` words, and is in use if the last is not zero.
      const usedSlots = pool.table.filter(
        (value, i) => i % slotWords === slotWords - 1 && value !== 0,
      ).length;
      expect([search.states, usedSlots]).toEqual([5 ** 7, 5 ** 7]);
    }
  });
});

describe("an error inside a window", () => {
  const fiveCounters = { counters: 5, max: 6 };
  const setups: readonly Setup[] = (
    [
      ["default", 40],
      ["default", 600],
      ["never compared", 256],
      ["always compared", 40],
    ] as const
  ).map(([tuningName, statesPerChunk]) => [
    tuningName,
    { statesPerChunk, firstWindow: 1_000, maxCandidates: 10_000 },
  ]);

  test.each(setups)("has the same trace as with one thread: %s, %o", (...setup) => {
    for (const throwsAt of ["12333", "01234", "22222", "33311"])
      expectAgreement({ ...fiveCounters, throwsAt }, setup);
  });

  test("does not discard an earlier violation", () => {
    const all = textsOf(
      runAndSummarize(
        buildModel(instance(grid, fiveCounters)),
        1,
        setups[1],
        UNLIMITED,
      ).search.stored(),
    );
    const search = expectAgreement(
      { ...fiveCounters, violatedAt: all[all.indexOf("12333") - 5], throwsAt: "12333" },
      setups[1],
    );
    expect(search.findings).toHaveLength(1);
  });
});

describe("a worker that takes different steps in one of the last two states is detected", () => {
  let times = 0;
  // Each of the eight states of a row leads to all of the next row. State `odd` of the last row at
  // first has an extra step. These are not instance constants, which would reveal the difference
  // sooner.
  const rows = ({ max, odd }: { readonly max: number; readonly odd: number }) =>
    spec({
      name: "rows",
      state: { row: range(0, max), n: range(0, 7) },
      init: { row: 0, n: 0 },
      actions: {
        go: {
          params: { to: range(0, 7) },
          guard: (s) => s.row < max,
          effect: (s, { to }) => {
            s.row++;
            s.n = to;
          },
        },
        return: {
          guard: (s) => s.row === max && s.n === odd && times++ < 2,
          effect: (s) => {
            s.row = 0;
          },
        },
      },
      terminal: () => true,
    });
  const tuning = TUNINGS["always compared"];

  test.each([20, 21, 22, 26, 27])("with %i rows", (max) => {
    for (const odd of [6, 7]) {
      times = 0;
      const pool = new InProcessPool(
        buildModel(instance(() => rows({ max, odd }), {})),
        2,
        EAGER_POOL,
        tuning,
      );
      const search = createCompiledSearch(
        // The main thread's copy of the spec has no extra step.
        buildModel(instance(() => rows({ max, odd: -1 }), {})),
        tuning,
        pool,
      );
      expect(runToEnd(search, UNLIMITED, 0)).toMatch(/^SpecError/);
    }
  });
});
