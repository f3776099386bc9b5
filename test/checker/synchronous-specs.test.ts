// A callback of a spec that returns a promise is an error, in both engines and in random runs.
import { describe, expect, test } from "vitest";
import {
  check,
  eventually,
  forEach,
  ids,
  implies,
  instance,
  leadsTo,
  mapOf,
  range,
  refinement,
  simulate,
  spec,
  when,
} from "../../checker/index.ts";

const Node = ids("n", 2);
const flip = {
  params: { n: Node },
  effect: (s: { x: number }) => {
    s.x = 1 - s.x;
  },
};
const build = (changes: object = {}, options: object = {}) =>
  instance(
    () =>
      spec({
        name: "flip",
        state: { x: range(0, 1), seen: mapOf(Node, range(0, 1)) },
        init: { x: 0, seen: 0 },
        actions: { flip },
        invariants: { small: (s: { x: number }) => s.x < 2 },
        ...changes,
      } as never),
    {},
    options,
  );
const withAction = (changes: object) => build({ actions: { flip: { ...flip, ...changes } } });
const withFairness = (fair: unknown) =>
  build({
    fairness: { flip: fair },
    liveness: { one: eventually((s: { x: number }) => s.x === 1) },
  });

// They reject, so that a promise that is merely dropped fails the test run as an unhandled rejection.
const late = (async () => {
  throw new Error("too late");
}) as never;
const yes = () => true;

const SAFETY = {
  "the spec function": () => instance(late, {}),
  "a guard": () => withAction({ guard: late }),
  "a named condition": () => withAction({ guard: { ready: late } }),
  "an effect": () => withAction({ effect: late }),
  from: () => withAction({ params: { n: { of: Node, from: late } } }),
  "an invariant": () => build({ invariants: { late } }),
  "an invariant under when": () => build({ invariants: { late: when(true, late) } }),
  "a premise": () => build({ invariants: { late: implies(late, yes) } }),
  "a conclusion": () => build({ invariants: { late: implies(yes, late) } }),
  "a step property": () => build({ steps: { late } }),
  "a witness": () => build({ witnesses: { late } }),
  terminal: () =>
    build({
      actions: { flip: { ...flip, guard: (s: { x: number }) => s.x === 0 } },
      terminal: late,
    }),
  "a predicate of a quantifier": () => build({ invariants: { late: () => Node.every(late) } }),
  "a refinement mapping": () => build({ refines: { late: refinement(build(), late) } }),
  "the state of init": () => build({ init: { params: { n: Node }, state: late } }),
  "a map in init": () => build({ init: { x: 0, seen: late } }),
  within: () => build({}, { within: late }),
  allow: () => build({}, { allow: late }),
  bounds: () => build({}, { bounds: late }),
};
const LIVENESS = {
  eventually: () => build({ liveness: { late: eventually(late) } }),
  leadsTo: () => build({ liveness: { late: leadsTo(late, yes) } }),
  forEach: () => build({ liveness: { late: forEach(Node, late) } }),
  "the filter of fairness": () => withFairness({ weak: [], where: late }),
};

const messageOf = async (run: () => Promise<{ verdict: string; message?: string }>) => {
  try {
    const { verdict, message } = await run();
    return `${verdict}: ${message}`;
  } catch (error) {
    return `error: ${(error as Error).message}`;
  }
};
const REJECTED = /^error: .*(promise|synchronous)/s;

describe.each(["compiled", "reference"] as const)("the %s engine", (engine) => {
  test.each(Object.entries({ ...SAFETY, ...LIVENESS }))(
    "rejects a promise from %s",
    async (_, make) => {
      expect(await messageOf(() => check(make(), { engine }))).toMatch(REJECTED);
    },
  );
});

test.each(Object.entries(SAFETY))("simulate rejects a promise from %s", async (_, make) => {
  expect(await messageOf(() => simulate(make(), { seed: 1, runs: 2 }))).toMatch(REJECTED);
});
