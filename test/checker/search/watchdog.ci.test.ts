// A recipe or a property that goes round for ever holds the thread.
import { expect, test, vi } from "vitest";
import { createCompiledSearch } from "../../../checker/engines/compiled/compiled-search.ts";
import { createReferenceSearch } from "../../../checker/engines/reference/reference-search.ts";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../checker/model/definition/model.ts";
import { runLiveness, runSearch } from "../../../checker/search/run-search.ts";
import type { Search } from "../../../checker/search/search.ts";
import { runWithWatchdog, WatchdogTimeout } from "../../../checker/search/watchdog.ts";
import { simulateWithWatchdog } from "../../../checker/simulate/simulate.ts";
import { type AnySpec, eventually, instance, range, spec } from "../../../specs/language/index.ts";

const PATIENCE = 400;
/** Longer than what else is done in a slice would take. */
const LONG = 1_000;

const forEver = (): never => {
  for (;;);
};

type Where = "guard" | "effect" | "invariant" | "bound" | "promise" | "nowhere";

/** Counts to nine, and goes round for ever at four. */
const counting = (where: Where) => {
  const at = (here: Where, n: number) => (here === where && n === 4 ? forEver() : true);
  return instance(
    () =>
      spec({
        name: "counting",
        state: { n: range(0, 9) },
        init: { n: 0 },
        actions: {
          count: {
            guard: (s) => at("guard", s.n) && s.n < 9,
            effect: (s) => {
              s.n++;
              at("effect", s.n);
            },
          },
        },
        invariants: { small: (s) => at("invariant", s.n) },
        liveness: { ends: eventually((s) => s.n === 9 || !at("promise", s.n)) },
        fairness: { count: "weak" },
        terminal: (s) => s.n === 9,
      }) as AnySpec,
    {},
    { within: { few: (s) => at("bound", (s as unknown as { n: number }).n) } },
  );
};

const engines: [string, (model: Model) => Search][] = [
  ["compiled", createCompiledSearch],
  ["reference", createReferenceSearch],
];

test.each(engines)(
  "the %s engine says where it did not come back, and leads there",
  async (_, engine) => {
    for (const [where, place, last] of [
      ["guard", /^counting\.count\b/, 4],
      ["effect", /^counting\.count\b/, 3],
      ["invariant", /^counting\b/, 3],
      ["bound", /^counting\b/, 3],
    ] as const) {
      const search = engine(buildModel(counting(where)));
      const { ending, seconds } = await runSearch(search, {}, PATIENCE);
      // The clock of the thread that ends it is another, and may be somewhat ahead.
      expect(seconds).toBeGreaterThan(0.9 * (PATIENCE / 1_000));
      const { message } = (ending as { readonly thrown: Error }).thrown;
      expect(message).toMatch(place);
      expect(message).toContain(
        "has run for 0.4 seconds without returning. Does it contain an endless loop?",
      );
      expect(search.failure?.run().at(-1)).toEqual({ n: last });
    }
    expect((await runSearch(engine(buildModel(counting("nowhere"))), {}, PATIENCE)).ending).toBe(
      "exhausted",
    );
  },
);

test.each(engines)(
  "what is promised may never come back, either: by the %s engine",
  async (_, engine) => {
    const model = buildModel(counting("promise"));
    const search = engine(model);
    const { ending: searched } = await runSearch(search, {}, PATIENCE);
    // The compiled engine asks on the way, too.
    const ending =
      searched === "exhausted"
        ? (await runLiveness(model, search, 0, {}, PATIENCE)).ending
        : searched;
    expect(ending).toMatchObject({
      thrown: { message: expect.stringMatching(/^counting\b.* has run for 0\.4 seconds/) },
    });
  },
);

// Whoever waits for something uses no processor, as a process that is suspended.
test.each(engines)("a process that was suspended goes on: by the %s engine", async (_, engine) => {
  const found = async (suspendedAt: readonly string[]) => {
    const left = new Set(suspendedAt);
    const at = (where: string) => {
      if (left.delete(where))
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * LONG);
      return true;
    };
    const grid = spec({
      name: "grid",
      state: { x: range(0, 9), y: range(0, 9) },
      init: { x: 0, y: 0 },
      actions: {
        right: { guard: (s) => at(`guard ${s.x}`) && s.x < 9, effect: (s) => void s.x++ },
        up: { guard: (s) => s.y < 9, effect: (s) => void (at(`effect ${s.y}`) && s.y++) },
      },
      invariants: { inside: (s) => at(`invariant ${s.x + s.y}`) && s.x + s.y < 19 },
      witnesses: { corner: (s) => s.x + s.y === 18 },
      terminal: (s) => s.x + s.y === 18,
    });
    const search = engine(buildModel(instance(() => grid, {})));
    const { ending } = await runSearch(search, {}, LONG);
    const { states, generated, depth, taken } = search;
    return {
      ending,
      left: left.size,
      states,
      generated,
      depth,
      taken,
      corner: search.witnessed.get("corner")?.run().length,
    };
  };
  expect(await found(["guard 0", "invariant 7", "effect 5"])).toEqual(await found([]));
  expect(await found([])).toMatchObject({ ending: "exhausted", states: 100, generated: 181 });
});

test("a broken search may take longer to resume than a slice may", async () => {
  const search = createCompiledSearch(buildModel(counting("nowhere")));
  const resume = search.recover.bind(search);
  vi.spyOn(search, "advance").mockReturnValueOnce("broken");
  const resumed = vi.spyOn(search, "recover").mockImplementation(() => {
    for (const until = performance.now() + 1.5 * PATIENCE; performance.now() < until; );
    resume();
  });
  expect((await runSearch(search, {}, PATIENCE)).ending).toBe("exhausted");
  expect(resumed).toHaveBeenCalledOnce();
});

test("random runs say so, too", async () => {
  for (const where of ["guard", "effect", "invariant"] as const)
    expect(await simulateWithWatchdog(counting(where), {}, PATIENCE)).toMatchObject({
      verdict: "error",
      message: expect.stringMatching(/^counting.*has run for 0\.4 seconds/),
    });
  expect(await simulateWithWatchdog(counting("nowhere"), { runs: 5 }, PATIENCE)).toMatchObject({
    verdict: "incomplete",
  });
});

test("what comes back gives what it gives, and throws what it throws", () => {
  expect(runWithWatchdog(() => runWithWatchdog(() => 3) + 1)).toBe(4);
  expect(() =>
    runWithWatchdog(() => {
      throw new TypeError("its own");
    }),
  ).toThrow(new TypeError("its own"));
  expect(() => runWithWatchdog(forEver, 50)).toThrow(WatchdogTimeout);
  expect(() => runWithWatchdog(() => runWithWatchdog(forEver, 50))).toThrow(WatchdogTimeout);
});
