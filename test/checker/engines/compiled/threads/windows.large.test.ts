// Threads work through the queue of states one window (a range of it) at a time. A window is split
// into chunks, and a thread expands a chunk into candidates: successors that may be new. Results
// and traces must match a single-threaded search, whatever the sizes of windows and chunks.
//
// `InProcessPool` runs the workers in turn on this thread, and `EAGER_POOL` makes them join at
// once. The specimens are small specs that each exercise one feature of the spec language. `plans`
// generates descriptions of random specs, and `instanceOf` builds them.

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import type { PoolTuning } from "../../../../../checker/engines/compiled/threads/worker-pool.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import type { AnySpec, Instance } from "../../../../../specs/language/index.ts";
import { seedCount } from "../../../../large.ts";
import { sampleEvenly } from "../../../../support/sample-evenly.ts";
import { loadAllInstances } from "../../../small-instances.ts";
import { instanceOf, plans } from "../random/plan.ts";
import { nested } from "../specimens/maps.ts";
import { networks } from "../specimens/networks.ts";
import { parameters } from "../specimens/parameters.ts";
import { refinements } from "../specimens/refinements.ts";
import { sets } from "../specimens/sets.ts";
import { values } from "../specimens/values.ts";
import { violations } from "../specimens/violations.ts";
import { wideNetworks } from "../specimens/wide-networks.ts";
import { runCompiled, runToEnd, summarizeSearch, TUNINGS, UNLIMITED } from "../summary.ts";
import { EAGER_POOL, InProcessPool } from "./in-process-pool.ts";

const instances = await loadAllInstances();

/**
 * In order: small chunks, one state per chunk, one chunk with little space for successors, and
 * workers that expand only 60% of each window and leave the rest to the main thread.
 */
const SETUPS: readonly (readonly [threads: number, poolTuning: PoolTuning, share?: number])[] = [
  [2, EAGER_POOL],
  [3, { ...EAGER_POOL, statesPerChunk: 1 }],
  [4, { ...EAGER_POOL, statesPerChunk: 40, firstWindow: 40, maxCandidates: 9 }],
  [2, { ...EAGER_POOL, statesPerChunk: 2 }, 0.6],
];

type Limits = typeof UNLIMITED;

const runParallel = (
  model: ReturnType<typeof buildModel>,
  [threads, poolTuning, share]: (typeof SETUPS)[number],
  limits: Limits,
  tuningName?: keyof typeof TUNINGS,
) => {
  const searchTuning = TUNINGS[tuningName ?? "default"];
  const search = createCompiledSearch(
    model,
    searchTuning,
    new InProcessPool(model, threads, poolTuning, searchTuning, share),
  );
  return {
    ...summarizeSearch(model, search, runToEnd(search, limits, 0)),
    threadsUsed: search.threads?.threads,
  };
};

/** Asserts that each setup matches one thread, and returns how many threads each one used. */
const expectAgreement = (
  instance: Instance<AnySpec>,
  properties: readonly string[] | undefined,
  limits: Limits,
  setups = SETUPS,
): readonly unknown[] => {
  const model = buildModel(instance, properties);
  const expected = runCompiled(model, undefined, limits);
  return setups.map((setup) => {
    const { threadsUsed, ...summary } = runParallel(model, setup, limits);
    expect({ threads: setup[0], ...summary }).toEqual({ threads: setup[0], ...expected });
    return threadsUsed;
  });
};

describe("a parallel search matches one thread on the catalogue", () => {
  const [originals, mutants] = [false, true].map((isMutant) =>
    instances.filter(({ mutant }) => (mutant !== undefined) === isMutant),
  );
  /** Small default instances get every setup. The others get one each, in rotation. */
  const isSmall = ({ options }: Instance<AnySpec>) =>
    options.default !== false && (options.expect?.states ?? 0) <= 10_000;
  test.for(sampleEvenly(originals, 30).map((subject, i) => [subject.target, subject, i] as const))(
    "%s",
    ([, subject, i]) => {
      const setups = isSmall(subject) ? SETUPS : [SETUPS[i % SETUPS.length]];
      // Threads join after the first few states are expanded, which in a wide search finds hundreds.
      const states =
        buildModel(subject).initials.length +
        ((subject.options.expect?.depth ?? 0) > 3 ? 250 : 2_000);
      const threadsUsed = expectAgreement(subject, undefined, { ...UNLIMITED, states }, setups);
      if ((subject.options.expect?.states ?? 0) > 100)
        expect(threadsUsed).toEqual(setups.map(([threads]) => threads));
    },
  );
  test.for(
    sampleEvenly(mutants, 35).map(
      (subject, i) => [subject.target, subject.mutant, subject, i] as const,
    ),
  )("%s, %s", ([, , subject, i]) => {
    expectAgreement(subject, undefined, { ...UNLIMITED, states: 60 }, [SETUPS[i % SETUPS.length]]);
  });
});

describe("a parallel search matches one thread on each language feature", () => {
  const LIMITS = { ...UNLIMITED, states: 60 };
  const specimens: readonly Instance<AnySpec>[] = [
    ...values,
    ...sets,
    ...nested,
    ...networks,
    ...wideNetworks,
    ...parameters,
  ];
  test.for(specimens.map((instance) => [instance.target, instance] as const))(
    "%s",
    ([, instance]) => {
      expectAgreement(instance, undefined, LIMITS);
    },
  );
});

describe("a parallel search finds the same violations as one thread", () => {
  test.for([...violations, ...refinements])("%s", ([, instance, properties]) => {
    expectAgreement(instance, properties, UNLIMITED);
  });
});

describe("a parallel search", () => {
  // This instance has 1,568 states.
  const commit = instances.find(({ target }) => target === "two-phase-commit/4")!;
  test.for([1, 2, 17, 300, 1_025, 1_568])(
    "matches one thread at a limit of %i states",
    (states) => {
      expectAgreement(commit, undefined, { ...UNLIMITED, states });
    },
  );
  test.for([300_000, 400_000, 600_000, 2_000_000])("respects a limit of %i bytes", (bytes) => {
    const model = buildModel(commit);
    const search = createCompiledSearch(model, undefined, new InProcessPool(model, 2));
    const status = runToEnd(search, { ...UNLIMITED, bytes }, 0);
    if (status === "memory") expect(search.states).toBeLessThan(1_568);
    else expect([status, search.states]).toEqual(["exhausted", 1_568]);
    // The initial allocation happens before the limit is known.
    expect(search.bytes).toBeLessThanOrEqual(Math.max(bytes, 350_000));
  });
});

test("a parallel search matches one thread on random specs", () => {
  fc.assert(
    fc.property(
      plans,
      fc.constantFrom(...SETUPS),
      fc.constantFrom(...Object.keys(TUNINGS)),
      (plan, setup, tuningName) => {
        const limits = { ...UNLIMITED, states: 40 };
        const instance = instanceOf(plan);
        // An early violation hides later ones, so also search with fewer properties.
        for (const names of [undefined, [], instance.spec.properties.slice(1)]) {
          const model = buildModel(instance, names);
          const { threadsUsed: _, ...summary } = runParallel(model, setup, limits, tuningName);
          expect(summary).toEqual(runCompiled(model, TUNINGS[tuningName], limits));
        }
      },
    ),
    {
      numRuns: Number(process.env.QUORATE_RUNS ?? seedCount(50)),
    },
  );
});
