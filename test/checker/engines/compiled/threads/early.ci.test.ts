// Chunks that the first thread stores while a window is surveyed: the states and their order are those of a search alone.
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
import { ended, summaryOf, UNLIMITED } from "../summary.ts";
import { AT_ONCE, OneThread } from "./one-thread.ts";

const Counter = ids("counter", 5);
const MOST = 4;
const STATES = (MOST + 1) ** Counter.values.length;
type Counts = { counter: Record<string, { count: number }> };
const textOf = (s: object) =>
  Object.values((s as Counts).counter)
    .map(({ count }) => count)
    .join("");

/** Counters that go up, and beside them what never changes but takes room. Each witness ends a window, and undoes a chunk. */
const counters = (beside: number, bad?: string) =>
  spec({
    name: "counters",
    state: {
      counter: mapOf(Counter, record({ count: range(0, MOST) })),
      beside: mapOf(ids("other", 3), range(0, beside)),
    },
    init: { counter: { count: 0 }, beside: 0 },
    actions: {
      up: {
        params: { counter: Counter },
        guard: (s, { counter }) => s.counter[counter].count < MOST,
        effect: (s, { counter }) => {
          s.counter[counter].count++;
        },
      },
    },
    terminal: () => true,
    invariants: { good: (s) => textOf(s) !== bad },
    witnesses: Object.fromEntries(
      ["32110", "22221", "41322", "43421"].map((text) => [
        `at${text}`,
        (s: object) => textOf(s) === text,
      ]),
    ),
  });

const WINDOWS = {
  ...AT_ONCE,
  statesPerChunk: 8,
  firstWindow: 128,
  minWindowMs: 0,
  maxCandidates: 10_000,
};
const TRUSTING = { ...DEFAULT_TUNING, comparedSteps: 0, comparedStates: 50 };

const searched = (model: Model, pace: Tuning, crew?: OneThread, limits = UNLIMITED) => {
  const search = createCompiledSearch(model, pace, crew);
  return {
    ...summaryOf(model, search, ended(search, limits, 0)),
    order: [...search.stored()].map(textOf),
  };
};

// States of one or two words lie in the index itself; to longer ones it leads.
describe.each([
  { words: 1, beside: 0, slot: 1 },
  { words: 2, beside: 2 ** 10, slot: 2 },
  { words: 3, beside: 2 ** 16, slot: 1 },
])("states of $words words", ({ words, beside, slot }) => {
  describe.each([
    ["JavaScript", { ...TRUSTING, wasmFrom: Number.POSITIVE_INFINITY }],
    ["WebAssembly", { ...TRUSTING, wasmFrom: 1 }],
  ])("expanded in %s", (_, pace) => {
    const agree = (bad?: string, limits = UNLIMITED) => {
      const model = buildModel(instance(() => counters(beside, bad), {}));
      expect(buildLayout(model.variables).words).toBe(words);
      const crew = new OneThread(model, 2, WINDOWS, pace, 0.7);
      const told = searched(model, pace, crew, limits);
      expect(told).toEqual(searched(model, pace, undefined, limits));
      expect(crew.storedEarly).toBeGreaterThan(told.order.length / 3);
      expect(crew.table.filter((value, i) => i % slot === slot - 1 && value !== 0)).toHaveLength(
        told.order.length,
      );
      return told;
    };

    test("are all stored, once", () => {
      expect(agree().order).toHaveLength(STATES);
    });

    test("are checked", () => {
      expect(agree("32221").order.length).toBeLessThan(STATES);
    });

    test("are no more than the limit", () => {
      expect(agree(undefined, { ...UNLIMITED, states: 1_500 }).order).toHaveLength(1_500);
    });
  });
});
