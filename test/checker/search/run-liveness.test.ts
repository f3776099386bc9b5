import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { createCompiledSearch } from "../../../checker/engines/compiled/compiled-search.ts";
import { createReferenceSearch } from "../../../checker/engines/reference/reference-search.ts";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import { runLiveness, SLICE_MS } from "../../../checker/search/run-search.ts";
import { eventually, instance, range, spec } from "../../../specs/language/index.ts";
import { ended } from "../engines/compiled/summary.ts";
import { named } from "./liveness/mutex.ts";

const model = buildModel(named("unfair"));

/** Interrupted as soon as the graph is asked for the nth time: the first is to decide, the second to tell what would keep a promise. */
const interruptedAt = async (nth: number) => {
  const search = createReferenceSearch(model);
  ended(search);
  const controller = new AbortController();
  let asked = 0;
  const graph: typeof search.buildGraph = function* (labelOf) {
    if (++asked === nth) {
      controller.abort();
      for (const until = performance.now() + 2 * SLICE_MS; performance.now() < until; );
    }
    return yield* search.buildGraph(labelOf);
  };
  const interrupted = Object.assign(Object.create(search) as typeof search, { buildGraph: graph });
  const {
    findings,
    isComplete: isThrough,
    ending,
  } = await runLiveness(model, interrupted, 0, {
    signal: controller.signal,
  });
  return {
    isThrough,
    ending,
    broken: findings.map(({ property, sufficient }) => ({ property, sufficient })),
  };
};

test("nothing is said of what was not decided when a limit came", async () => {
  expect(await interruptedAt(1)).toEqual({ isThrough: false, ending: "interrupted", broken: [] });
});

test("what is broken stands, though a limit came before it was known what would keep it", async () => {
  const broken = ["someoneEnters", "firstEnters", "entered", "settled"].map((property) => ({
    property,
    sufficient: [],
  }));
  expect(await interruptedAt(2)).toEqual({ isThrough: false, ending: "interrupted", broken });
  const whole = await interruptedAt(3);
  expect(whole.isThrough).toBe(true);
  expect(whole.broken[0]).toEqual({
    property: "someoneEnters",
    sufficient: [{ action: "enter", fairness: "weak" }],
  });
});

test("the steps that are taken again for the graph are not counted, wherever a limit ends the check", () => {
  const search = createCompiledSearch(model);
  ended(search);
  const { generated } = search;
  const atPauses = Array.from(
    search.buildGraph(() => 0),
    () => search.generated,
  );
  expect(new Set(atPauses)).toEqual(new Set([generated]));
});

const counting = (isDone: (s: { n: number }) => boolean) =>
  instance(
    () =>
      spec({
        name: "counter",
        state: { n: range(0, 2) },
        init: { n: 0 },
        actions: { up: { guard: (s) => s.n < 2, effect: (s) => void s.n++ } },
        terminal: (s) => s.n === 2,
        invariants: { small: (s) => s.n < 3 },
        liveness: { done: eventually(isDone) },
      }),
    {},
  );

test("invariants are decided, though a limit came while liveness was", async () => {
  const controller = new AbortController();
  const isDone = ({ n }: { n: number }) => {
    if (!controller.signal.aborted)
      for (const until = performance.now() + 2 * SLICE_MS; performance.now() < until; );
    controller.abort();
    return n === 2;
  };
  expect(
    await check(counting(isDone), { engine: "reference", signal: controller.signal }),
  ).toMatchObject({
    verdict: "incomplete",
    stoppedBy: "interrupted",
    properties: {
      small: { verdict: "verified" },
      deadlock: { verdict: "verified" },
      done: { verdict: "incomplete" },
    },
  });
});

test("invariants stay open when an error came while liveness was decided", async () => {
  const throws = () => JSON.parse("");
  expect(await check(counting(throws), { engine: "reference" })).toMatchObject({
    verdict: "error",
    states: 3,
    properties: { small: { verdict: "incomplete" } },
  });
});
