// Searches by threads: they tell what one tells, and where a thread fails it is an error, never a verdict.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { check } from "../../../../../../checker/check/check.ts";
import { createCompiledSearch } from "../../../../../../checker/engines/compiled/compiled-search.ts";
import type { PoolTuning } from "../../../../../../checker/engines/compiled/threads/worker-pool.ts";
import { ThreadPool } from "../../../../../../checker/engines/compiled/threads/workers/thread-pool.ts";
import { createLocator } from "../../../../../../checker/loader/instance-locator.ts";
import { buildModel } from "../../../../../../checker/model/definition/build-model.ts";
import type { Search } from "../../../../../../checker/search/search.ts";
import {
  commitsEarly,
  five,
  nine,
  six,
  two,
  twoPhaseCommit,
} from "../../../../../../specs/commit/two-phase-commit.instances.ts";
import { twoBallots } from "../../../../../../specs/consensus/paxos.instances.ts";
import { type AnySpec, type Instance, instance } from "../../../../../../specs/language/index.ts";
import { byCompiled, summaryOf, UNLIMITED } from "../../summary.ts";
import * as grids from "./grids.ts";

const EARLY: PoolTuning = {
  minQueue: 0,
  minSteadyMs: 0,
  longQueue: Number.POSITIVE_INFINITY,
  growingQueue: Number.POSITIVE_INFINITY,
  growingMs: 0,
  startCostMs: 0,
  warmUpCostFactor: 0,
  loaderCostMs: 0,
  shareOfRemaining: 1,
  shareOfElapsed: 1,
  minWindow: 2,
  statesPerChunk: 4,
  firstWindow: 64,
  minWindowMs: 12,
  maxWindowMs: Number.POSITIVE_INFINITY,
  minWarmUpMs: 1,
  maxCandidates: 10_000,
};

const pause = () => new Promise((resolve) => setTimeout(resolve, 2));
const until = async (isSo: () => boolean) => {
  while (!isSo()) await pause();
};

const crewOf = (
  one: Instance<AnySpec>,
  threads: number,
  { properties, patience, pace = EARLY }: Options,
) =>
  new ThreadPool(
    threads - 1,
    { where: createLocator(one)!, properties, symmetry: undefined },
    pace,
    patience,
  );

/** Tells when it is waited for, and who takes its place. */
class Awaited extends ThreadPool {
  #isAsked = () => true;
  readonly #again: () => ThreadPool;

  constructor(one: Instance<AnySpec>, patience: number, replaced: (crew: Awaited) => void) {
    super(
      1,
      { where: createLocator(one)!, properties: undefined, symmetry: undefined },
      EARLY,
      patience,
    );
    this.#again = () => {
      const crew = new Awaited(one, patience, replaced);
      replaced(crew);
      return crew;
    };
  }
  override createReplacement(): ThreadPool {
    return this.#again();
  }
  override start(): void {
    super.start();
    this.#isAsked = () => this.pollBuilds() !== undefined;
  }
  override join(...args: Parameters<ThreadPool["join"]>): void {
    super.join(...args);
    this.#isAsked = () => this.pollProbes() !== undefined;
  }
  get isReady(): boolean {
    try {
      return this.#isAsked();
    } catch {
      // The search is to hear of it itself.
      return true;
    }
  }
}

const advanced = (search: Search, milliseconds: number, limits: typeof UNLIMITED) => {
  const came = search.advance(milliseconds, limits);
  if (came !== "broken") return came;
  search.recover();
  return "more";
};

/** The search waits for the threads when it has just begun. */
const searched = async (one: Instance<AnySpec>, threads: number, options: Options = {}) => {
  const { limits = UNLIMITED, properties } = options;
  const model = buildModel(one, properties);
  const crew = crewOf(one, threads, options);
  const search = createCompiledSearch(model, undefined, crew);
  let came = "more";
  try {
    came = search.advance(0, limits);
    await until(() => crew.pollBuilds() !== undefined);
    if (came === "more") came = search.advance(0, limits);
    if (search.threads?.alone?.why !== "unbuilt")
      await until(() => crew.pollProbes() !== undefined);
    while (came === "more") {
      came = advanced(search, 1, limits);
      await pause();
    }
  } catch (error) {
    came = String(error);
  }
  const told = { ...summaryOf(model, search, came), threads: search.threads };
  await search.end?.();
  return told;
};
interface Options {
  readonly limits?: typeof UNLIMITED;
  readonly properties?: readonly string[];
  readonly patience?: number;
  readonly pace?: PoolTuning;
}

const agree = async (one: Instance<AnySpec>, threads: number, options: Options = {}) => {
  const alone = byCompiled(buildModel(one, options.properties), undefined, options.limits);
  expect(await searched(one, threads, options)).toEqual({ ...alone, threads: { threads } });
};

describe("what is told", () => {
  test.for([2, 3, 4])("by %i threads", (threads) => agree(six, threads));
  test("by two, with refinement, witnesses and what was never seen", () => agree(five, 2));
  test("of states wider than a word or two", () => agree(twoBallots, 2));
  // Its states lie in the index themselves, which becomes larger on the way.
  test.for([2, 3, 4])("of some properties alone, by %i", (threads) =>
    agree(six, threads, { properties: ["consistent"] }),
  );
  test.for([300, 3_000])(
    "of windows that use the room for %i candidates many times over",
    (maxCandidates) =>
      agree(six, 2, {
        pace: {
          ...EARLY,
          firstWindow: 4_096,
          minWindowMs: Number.POSITIVE_INFINITY,
          maxCandidates,
        },
      }),
  );
  test("of states up to symmetry", () =>
    agree({ ...six, options: { ...six.options, symmetry: true } }, 2));
  test("of a counterexample", () => agree(grids.violated, 3));
  test("of a mutant", () => agree(commitsEarly, 2));
  test.for([100, 1_000, 4_097])("of a search that stops at %i states", (states) =>
    agree(six, 2, { limits: { ...UNLIMITED, states } }),
  );
  test("of a recipe that throws", () => agree(grids.throwing, 2));
});

describe("threads that fail", () => {
  test("one that throws where the search does not is an error: with what it threw, or as another model if it joins late", async () => {
    const { came } = await searched(grids.throwingInAWorker, 2);
    expect(came).toMatch(/^SpecError: .*(there is trouble|got a different model)/s);
  });

  test("one that ends is an error", async () => {
    const { came } = await searched(grids.ending, 2);
    expect(came).toMatch(/a worker exited with status 3 during the search/);
  });

  test("one that never comes back is left, and its share done again", async () => {
    const found = await searched(grids.holding, 2, { patience: 2_000 });
    expect(found).toMatchObject({
      came: "exhausted",
      states: 5 ** 5,
      threads: { threads: 1, alone: { why: "stuck" } },
    });
  });

  test("one that did not come back once is replaced, and all go on", async () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-first-"));
    process.env.FIRST_WORKER = join(folder, "worker");
    const crews: Awaited[] = [new Awaited(grids.holdingOnce, 5_000, (crew) => crews.push(crew))];
    const search = createCompiledSearch(buildModel(grids.holdingOnce), undefined, crews[0]);
    try {
      let came = "more";
      while (came === "more") {
        came = advanced(search, 0, UNLIMITED);
        await until(() => crews.at(-1)!.isReady);
      }
      expect([came, search.states, search.threads]).toEqual(["exhausted", 5 ** 6, { threads: 2 }]);
      expect(crews.length).toBeGreaterThan(1);
    } finally {
      await search.end?.();
      rmSync(folder, { recursive: true });
    }
  });

  test("one that takes other steps is found out before it takes part", async () => {
    const { came } = await searched(grids.another, 2);
    expect(came).toMatch(
      /grid\/.*: a worker thread imported the spec again and got a different model/,
    );
  });

  test("a random recipe is an error", async () => {
    const { came } = await searched(grids.random, 2);
    expect(came).toMatch(/^SpecError: grid\.up/);
  });

  test("an instance that is not exported is searched alone, and it is said why", async () => {
    const { came, threads } = await searched(grids.unexported.hidden, 2);
    expect([came, threads]).toMatchObject(["violated", { threads: 1, alone: { why: "unbuilt" } }]);
  });
});

describe("a check", () => {
  const workersOf = async (...args: Parameters<typeof check>) => (await check(...args)).workers;

  test("says how many searched, and why no more", async () => {
    expect(await workersOf(six)).toBeUndefined();
    expect(await workersOf(two, { workers: 1 })).toBeUndefined();
    expect(await workersOf(two, { workers: 2 })).toEqual({
      asked: 2,
      used: 1,
      alone: { why: "short" },
    });
    expect(await workersOf(two, { workers: 2, engine: "reference" })).toEqual({
      asked: 2,
      used: 1,
      alone: { why: "reference" },
    });
    const unaddressed = instance(twoPhaseCommit, { resourceManagers: 2 });
    expect(await workersOf(unaddressed, { workers: 2 })).toEqual({
      asked: 2,
      used: 1,
      alone: { why: "unaddressed" },
    });
    expect(await workersOf(grids.functional, { workers: 2 })).toEqual({
      asked: 2,
      used: 1,
      alone: { why: "uncloneable" },
    });
  });

  test("is interrupted, and leaves no thread behind", async () => {
    const controller = new AbortController();
    const running = check(nine, {
      workers: 2,
      signal: controller.signal,
      onProgress: ({ seconds }) => {
        if (seconds > 1) controller.abort();
      },
    });
    const { verdict, stoppedBy, states } = await running;
    expect([verdict, stoppedBy]).toEqual(["incomplete", "interrupted"]);
    expect(states).toBeGreaterThan(1_000);
  });
});
