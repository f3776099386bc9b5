// A search runs in time slices. All searches of a thread share one buffer for the current state, so
// interleaving them must not change their results.
//
// `search.advance(milliseconds, limits)` runs one slice. It returns "more", "exhausted" when all
// states are explored, or the limit that stopped it. `counting(n)` is a counter up to n. The
// specimens are small specs that each exercise one feature of the spec language. A tuning sets when
// the compiled engine starts each optimization, and how often it cross-checks its steps. It must
// not affect results.

import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../checker/engines/compiled/compiled-search.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { getStateKey } from "../../../../checker/model/state/state-key.ts";
import { paxos } from "../../../../specs/consensus/paxos.ts";
import { type AnySpec, type Instance, instance } from "../../../../specs/language/index.ts";
import { counting } from "../../counter.ts";
import { nested } from "./specimens/maps.ts";
import { networks } from "./specimens/networks.ts";
import { refinements } from "./specimens/refinements.ts";
import { sets } from "./specimens/sets.ts";
import { wideNetworks } from "./specimens/wide-networks.ts";
import { runReference, runToEnd, summarizeSearch, TUNINGS, UNLIMITED } from "./summary.ts";

const LIMITS = { states: 60, bytes: Number.POSITIVE_INFINITY };

/** Advances the searches in turn, and inspects their coverage, states and traces in between. */
const runInterleaved = (instances: readonly Instance<AnySpec>[], tuning: keyof typeof TUNINGS) => {
  const running = instances.map((entry) => {
    const model = buildModel(entry);
    return { model, search: createCompiledSearch(model, TUNINGS[tuning]), status: "more" };
  });
  for (let round = 0; running.some(({ status }) => status === "more"); round++) {
    for (const entry of running) {
      if (entry.status === "more") entry.status = entry.search.advance(0, LIMITS);
      if (round % 8 !== 0) continue;
      entry.search.coverage();
      for (const state of entry.search.stored()) void getStateKey(entry.model.variables, state);
      for (const finding of entry.search.findings) finding.run();
    }
  }
  return running.map(({ model, search, status }) => summarizeSearch(model, search, status));
};

describe("interleaved searches match the reference engine", () => {
  const sameShape = [
    counting(9),
    counting(9),
    counting(40),
    counting(40, { within: (s) => s.n < 9 }),
  ];
  const differentShapes = [
    ...nested,
    ...networks.slice(4),
    ...wideNetworks.slice(0, 2),
    ...sets.slice(0, 2),
  ] as readonly Instance<AnySpec>[];
  const refining = refinements.map(([, entry]) => entry).slice(0, 6);
  test.for([
    ["models of one shape", sameShape],
    ["models of all shapes", differentShapes],
    ["models with refinements", [...refining, ...refining]],
  ] as const)("%s", ([, instances]) => {
    const expected = instances.map((entry) => runReference(buildModel(entry), LIMITS));
    for (const tuning of Object.keys(TUNINGS))
      expect(runInterleaved(instances, tuning)).toEqual(expected);
  });
});

test("a search does not depend on how long its slices are", () => {
  const model = buildModel(networks[4] as Instance<AnySpec>);
  const summaries = [0, 1, 1_000].map((slice) => {
    const search = createCompiledSearch(model);
    return summarizeSearch(model, search, runToEnd(search, UNLIMITED, slice));
  });
  expect(summaries[1]).toEqual(summaries[0]);
  expect(summaries[2]).toEqual(summaries[0]);
});

describe("limits on a search of Paxos, which has 3,921 states", () => {
  const model = buildModel(
    instance(paxos, { acceptors: 3, values: 2, ballots: 2 } as never) as Instance<AnySpec>,
  );

  test.for([1, 2, 17, 300, 1_025])("at most %i states are stored", (states) => {
    const search = createCompiledSearch(model);
    expect(runToEnd(search, { ...UNLIMITED, states })).toBe("states");
    expect(search.states).toBe(states);
    expect([...search.stored()]).toHaveLength(states);
    expect(search.generated).toBeGreaterThanOrEqual(states);
    expect(search.queue).toBeGreaterThan(0);
    expect(summarizeSearch(model, search, "states")).toEqual(
      runReference(model, { ...UNLIMITED, states }),
    );
  });

  test("a limit equal to the number of states does not stop the search", () => {
    const search = createCompiledSearch(model);
    expect(runToEnd(search, { ...UNLIMITED, states: 3_921 })).toBe("exhausted");
    expect([search.states, search.generated, search.depth, search.queue]).toEqual([
      3_921, 22_995, 17, 0,
    ]);
  });

  test.for([1, 40_000, 100_000, 200_000])("a limit of %i bytes stops the search", (bytes) => {
    const search = createCompiledSearch(model);
    // The initial allocation happens before the limit is known.
    const limit = Math.max(bytes, search.bytes);
    expect(runToEnd(search, { ...UNLIMITED, bytes })).toBe("memory");
    expect(search.states).toBeLessThan(3_921);
    // The memos learn a few more paths before the search next looks at the limit.
    expect(search.bytes).toBeLessThanOrEqual(limit + 4_096);
  });

  test("a search resumes after a limit stopped it", () => {
    const search = createCompiledSearch(model);
    for (const states of [1, 2, 3, 50, 51, 1_000])
      expect(runToEnd(search, { ...UNLIMITED, states })).toBe("states");
    for (const bytes of [40_000, 100_000, 200_000])
      expect(runToEnd(search, { ...UNLIMITED, bytes })).toBe("memory");
    for (const states of [3_000, 3_919])
      expect(runToEnd(search, { ...UNLIMITED, states })).toBe("states");
    expect(summarizeSearch(model, search, runToEnd(search))).toEqual(runReference(model));
  });
});
