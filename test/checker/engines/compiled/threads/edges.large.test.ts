// Where windows meet limits, and what goes wrong in them: told as a search alone tells it.
import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import { buildLayout } from "../../../../../checker/engines/compiled/state/encoding/layout.ts";
import type { PoolTuning } from "../../../../../checker/engines/compiled/threads/worker-pool.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import { ids, instance, mapOf, range, record, spec } from "../../../../../specs/language/index.ts";
import { ended, PACES, summaryOf, UNLIMITED } from "../summary.ts";
import { AT_ONCE, OneThread } from "./one-thread.ts";

interface Grid {
  readonly counters: number;
  readonly most: number;
  /** The states, as text, in which the one invariant does not hold and the other throws. */
  readonly bad?: string;
  readonly worse?: string;
}
/** Counters that go up. */
const grid = (constants: Grid) => {
  const { counters, most, bad, worse } = constants;
  const Counter = ids("counter", counters);
  return spec({
    name: "grid",
    state: { count: mapOf(Counter, range(0, most)) },
    init: { count: 0 },
    actions: {
      up: {
        params: { counter: Counter },
        guard: (s, { counter }) => s.count[counter] < most,
        effect: (s, { counter }) => {
          s.count[counter]++;
        },
      },
    },
    terminal: () => true,
    invariants: {
      good: (s) => textOf(Counter.values.map((counter) => s.count[counter])) !== bad,
      better: (s) => {
        if (textOf(Counter.values.map((counter) => s.count[counter])) === worse)
          throw new Error("there is trouble");
        return true;
      },
    },
  });
};
const textOf = (counts: readonly number[]) => counts.join("");

type Limits = typeof UNLIMITED;
type Way = readonly [how: keyof typeof PACES, pace: Partial<PoolTuning>];

const searched = (
  model: ReturnType<typeof buildModel>,
  threads: number,
  [how, pace]: Way,
  limits: Limits,
  share = 1,
) => {
  const crew =
    threads > 1
      ? new OneThread(model, threads, { ...AT_ONCE, ...pace }, PACES[how], share)
      : undefined;
  const search = createCompiledSearch(model, PACES[how], crew);
  const came = ended(search, limits, 0);
  const found = search.findings.map(({ property, depth, run }) => [property, depth, run().at(-1)]);
  return { search, told: { ...summaryOf(model, search, came), found } };
};
const textsOf = (states: Iterable<object>) =>
  [...states].map((state) =>
    textOf(Object.values((state as { count: Record<string, number> }).count)),
  );

const agree = (constants: Grid, way: Way, limits = UNLIMITED) => {
  const model = buildModel(instance(grid, constants));
  const alone = searched(model, 1, way, limits).told;
  expect(searched(model, 2, way, limits, 0.7).told).toEqual(alone);
  const { search, told } = searched(model, 2, way, limits);
  expect(told).toEqual(alone);
  return search;
};

describe("a limit on states beyond what the arena has room for, within one window", () => {
  const seven = { counters: 7, most: 4 };
  const way: Way = ["as it is", { statesPerChunk: 16, firstWindow: 4_096, maxCandidates: 100_000 }];
  const limits = { ...UNLIMITED, states: 1_300 };

  test("the states are the same, and those stored last are asked about", () => {
    const late = textsOf(agree(seven, way, limits).stored())[1_100];
    expect(agree({ ...seven, bad: late }, way, limits).findings).toHaveLength(1);
  });
});

describe("windows in which far more is new than was stored before", () => {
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
  const way: Way = ["as it is", { statesPerChunk: 64, firstWindow: 4_096, maxCandidates: 300_000 }];
  const model = buildModel(instance(() => fan, {}));

  test("find an index that becomes too full on the way, and are dealt with all the same", () => {
    const alone = searched(model, 1, way, UNLIMITED).told;
    expect(searched(model, 2, way, UNLIMITED).told).toEqual(alone);
  });

  const least = searched(model, 2, way, { ...UNLIMITED, states: 3_000 }).search.bytes;
  test.each([3.5, 4, 4.5, 5, 6])(
    "keep to a limit on memory though the arena grows several times: %f MiB more",
    (more) => {
      const bytes = least + more * 2 ** 20;
      for (const share of [1, 0.7])
        expect(
          searched(model, 2, way, { ...UNLIMITED, bytes }, share).search.bytes,
        ).toBeLessThanOrEqual(bytes);
    },
  );
});

describe("an index that becomes larger while threads search, and of which each fills a part, forgets no state", () => {
  const Counter = ids("counter", 7);
  /** Counters that go up, and beside them what never changes but takes room. */
  const counters = (beside: number) =>
    spec({
      name: "counters",
      state: {
        counter: mapOf(Counter, record({ count: range(0, 4) })),
        beside: mapOf(ids("other", 3), range(0, beside)),
      },
      init: { counter: { count: 0 }, beside: 0 },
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
  const pace = {
    ...AT_ONCE,
    statesPerChunk: 64,
    firstWindow: 1_024,
    minWindowMs: 0,
    maxCandidates: 100_000,
  };

  // States of one or two words lie in the index itself; to longer ones it leads.
  test.each([
    { words: 1, beside: 0, slot: 1 },
    { words: 2, beside: 2 ** 10, slot: 2 },
    { words: 3, beside: 2 ** 15, slot: 1 },
  ])("of $words words", ({ words, beside, slot }) => {
    const model = buildModel(instance(() => counters(beside), {}));
    expect(buildLayout(model.variables).words).toBe(words);
    for (const [threads, share] of [
      [2, 1],
      [3, 1],
      [2, 0.7],
    ]) {
      const crew = new OneThread(model, threads, pace, undefined, share);
      const search = createCompiledSearch(model, undefined, crew);
      expect(ended(search, UNLIMITED, 0)).toBe("exhausted");
      const taken = crew.table.filter((value, i) => i % slot === slot - 1 && value !== 0).length;
      expect([search.states, taken]).toEqual([5 ** 7, 5 ** 7]);
    }
  });
});

describe("an error in a window is told when the search has come to it, with the run that leads there", () => {
  const five = { counters: 5, most: 6 };
  const ways: readonly Way[] = (
    [
      ["as it is", 40],
      ["as it is", 600],
      ["never compared", 256],
      ["coded and compared", 40],
    ] as const
  ).map(([how, statesPerChunk]) => [
    how,
    { statesPerChunk, firstWindow: 1_000, maxCandidates: 10_000 },
  ]);

  test.each(ways)("%s, %o", (...way) => {
    for (const worse of ["12333", "01234", "22222", "33311"]) agree({ ...five, worse }, way);
  });

  test("and takes back nothing that was found before it", () => {
    const all = textsOf(
      searched(buildModel(instance(grid, five)), 1, ways[1], UNLIMITED).search.stored(),
    );
    const search = agree({ ...five, bad: all[all.indexOf("12333") - 5], worse: "12333" }, ways[1]);
    expect(search.findings).toHaveLength(1);
  });
});

describe("a thread that takes other steps, found out by a state that is the last of all or the last but one", () => {
  /** Rows of eight states, each of which leads to all of the next; in one state of the last row there is more to do at first. */
  let times = 0;
  // Their constants are none of the instances', or they would be found out by these.
  const rows = ({ most, odd }: { readonly most: number; readonly odd: number }) =>
    spec({
      name: "rows",
      state: { row: range(0, most), n: range(0, 7) },
      init: { row: 0, n: 0 },
      actions: {
        go: {
          params: { to: range(0, 7) },
          guard: (s) => s.row < most,
          effect: (s, { to }) => {
            s.row++;
            s.n = to;
          },
        },
        return: {
          guard: (s) => s.row === most && s.n === odd && times++ < 2,
          effect: (s) => {
            s.row = 0;
          },
        },
      },
      terminal: () => true,
    });
  const pace = PACES["coded and compared"];

  test.each([20, 21, 22, 26, 27])("of %i rows", (most) => {
    for (const odd of [6, 7]) {
      times = 0;
      const crew = new OneThread(
        buildModel(instance(() => rows({ most, odd }), {})),
        2,
        AT_ONCE,
        pace,
      );
      const search = createCompiledSearch(
        buildModel(instance(() => rows({ most, odd: -1 }), {})),
        pace,
        crew,
      );
      expect(ended(search, UNLIMITED, 0)).toMatch(/^SpecError/);
    }
  });
});
