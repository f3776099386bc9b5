// The main thread may store finished chunks while workers still expand the rest of a window of the
// queue. The states and their order must match a single-threaded search.
import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import {
  DEFAULT_TUNING,
  type Tuning,
} from "../../../../../checker/engines/compiled/kernel/tuning.ts";
import { buildLayout } from "../../../../../checker/engines/compiled/state/encoding/layout.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../../../checker/model/definition/model.ts";
import { ids, instance, mapOf, range, record, spec } from "../../../../../specs/language/index.ts";
import { runToEnd, summarizeSearch, UNLIMITED } from "../summary.ts";
import { EAGER_POOL, InProcessPool } from "./in-process-pool.ts";

const Counter = ids("counter", 5);
const MAX_COUNT = 4;
const STATES = (MAX_COUNT + 1) ** Counter.values.length;
type Counts = { counter: Record<string, { count: number }> };
const textOf = (s: object) =>
  Object.values((s as Counts).counter)
    .map(({ count }) => count)
    .join("");

/**
 * Counters, with constant padding that widens the state. Each witness ends a window and rolls back
 * a chunk.
 */
const counters = (padding: number, forbidden?: string) =>
  spec({
    name: "counters",
    state: {
      counter: mapOf(Counter, record({ count: range(0, MAX_COUNT) })),
      padding: mapOf(ids("other", 3), range(0, padding)),
    },
    init: { counter: { count: 0 }, padding: 0 },
    actions: {
      up: {
        params: { counter: Counter },
        guard: (s, { counter }) => s.counter[counter].count < MAX_COUNT,
        effect: (s, { counter }) => {
          s.counter[counter].count++;
        },
      },
    },
    terminal: () => true,
    invariants: { good: (s) => textOf(s) !== forbidden },
    witnesses: Object.fromEntries(
      ["32110", "22221", "41322", "43421"].map((text) => [
        `at${text}`,
        (s: object) => textOf(s) === text,
      ]),
    ),
  });

const WINDOWS = {
  ...EAGER_POOL,
  statesPerChunk: 8,
  firstWindow: 128,
  minWindowMs: 0,
  maxCandidates: 10_000,
};
const RARELY_COMPARED = { ...DEFAULT_TUNING, comparedSteps: 0, comparedStates: 50 };

const runAndSummarize = (
  model: Model,
  tuning: Tuning,
  pool?: InProcessPool,
  limits = UNLIMITED,
) => {
  const search = createCompiledSearch(model, tuning, pool);
  return {
    ...summarizeSearch(model, search, runToEnd(search, limits, 0)),
    order: [...search.stored()].map(textOf),
  };
};

// The hash table holds states of one or two words inline, and offsets to longer ones.
describe.each([
  { words: 1, padding: 0, slotWords: 1 },
  { words: 2, padding: 2 ** 10, slotWords: 2 },
  { words: 3, padding: 2 ** 16, slotWords: 1 },
])("states of $words words", ({ words, padding, slotWords }) => {
  describe.each([
    ["JavaScript", { ...RARELY_COMPARED, wasmFrom: Number.POSITIVE_INFINITY }],
    ["WebAssembly", { ...RARELY_COMPARED, wasmFrom: 1 }],
  ])("expanded in %s", (_, tuning) => {
    const expectAgreement = (forbidden?: string, limits = UNLIMITED) => {
      const model = buildModel(instance(() => counters(padding, forbidden), {}));
      expect(buildLayout(model.variables).words).toBe(words);
      const pool = new InProcessPool(model, 2, WINDOWS, tuning, 0.7);
      const summary = runAndSummarize(model, tuning, pool, limits);
      expect(summary).toEqual(runAndSummarize(model, tuning, undefined, limits));
      expect(pool.storedEarly).toBeGreaterThan(summary.order.length / 3);
      expect(
        pool.table.filter((value, i) => i % slotWords === slotWords - 1 && value !== 0),
      ).toHaveLength(summary.order.length);
      return summary;
    };

    test("are each stored exactly once", () => {
      expect(expectAgreement().order).toHaveLength(STATES);
    });

    test("are checked against the invariant", () => {
      expect(expectAgreement("32221").order.length).toBeLessThan(STATES);
    });

    test("do not exceed the state limit", () => {
      expect(expectAgreement(undefined, { ...UNLIMITED, states: 1_500 }).order).toHaveLength(1_500);
    });
  });
});
