import { expect, test } from "vitest";
import {
  conforms,
  Matcher,
  type Observation,
  unobserved,
  watchConformance,
} from "../../../checker/index.ts";
import { two } from "../../../specs/commit/two-phase-commit.instances.ts";
import { instance, range, spec } from "../../../specs/language/index.ts";
import { script } from "./script.ts";

type TwoPhase = typeof two.spec;
type Loose = never;

/** What is said of a mapping that was not type-checked. */
const said = async (view: object, does: unknown, hidden: object = {}) => {
  const { system, mapping } = script<TwoPhase>(
    view as Loose,
    [{ action: "step", does: does as Loose, view: view as Loose }],
    hidden,
  );
  return conforms(two, system, mapping).then(
    ({ verdict }) => verdict,
    (error: Error) => error.message,
  );
};
const observed = (observation: object) => {
  const matcher = new Matcher(two);
  matcher.start();
  try {
    return matcher.step(observation as Observation<TwoPhase>).verdict;
  } catch (error) {
    return (error as Error).message;
  }
};

test("mistakes in views", async () => {
  expect([
    await said({ tn: {} }, "tmAbort"),
    await said({ tm: undefined }, "tmAbort"),
    await said({ tm: { stat: "init" } }, "tmAbort"),
    await said({ tm: 1 }, "tmAbort"),
    await said({ rm: () => undefined }, "tmAbort"),
    await said({ rm: { 7: {} } }, "tmAbort"),
    await said({ messages: { hass: [] } }, "tmAbort"),
    await said({ messages: { has: 1 } }, "tmAbort"),
    // A value outside its domain is an observation, not a mistake.
    await said({ tm: { state: "asleep" } }, "tmAbort"),
  ]).toMatchInlineSnapshot(`
    [
      "the view of two-phase-commit/2: unknown member "tn"; did you mean tm or rm? The members are rm, tm, messages.",
      "the view of two-phase-commit/2: tm is undefined. Provide a value, or use \`unobserved\`.",
      "the view of two-phase-commit/2: tm: unknown member "stat"; did you mean state? The members are state, prepared.",
      "the view of two-phase-commit/2: tm: expected an object with the observed fields, got 1.",
      "the view of two-phase-commit/2: rm[rm1] is undefined. Provide a value, or use \`unobserved\`.",
      "the view of two-phase-commit/2: rm: unknown member "7"; did you mean 0 or 1? The members are 0, 1.",
      "the view of two-phase-commit/2: messages: unknown member "hass"; did you mean has? The members are has, lacks, size.",
      "the view of two-phase-commit/2: messages.has: expected a list, got 1.",
      "diverges",
    ]
  `);
});

test("mistakes in hints", async () => {
  expect([
    await said({}, "tmAbrt"),
    await said({}, []),
    await said({}, 7),
    await said({}, { action: "rmPrepare", args: { rn: 1 } }),
    await said({}, { action: "rmPrepare", args: { rm: undefined } }),
    await said({}, { action: "rmPrepare", arg: {} }),
    await said({}, { inOrder: ["tmAbrt"] }),
    await said({}, "tmAbort", { hidden: ["lose"] }),
    await said({}, "tmAbort", { hidden: ["tmAbort"], maxHidden: -1 }),
    observed({ does: "tmAbort", aftr: {} }),
  ]).toMatchInlineSnapshot(`
    [
      "the mapping of step names an unknown action "tmAbrt" of two-phase-commit/2; did you mean tmAbort? The actions are rmPrepare, rmChooseToAbort, tmReceivePrepared, tmCommit, tmAbort, rmReceiveCommit, rmReceiveAbort.",
      "the mapping of step has an empty list of hints. Use "stutter" for a step in which the spec does nothing.",
      "the mapping of step has the invalid hint 7. Use an action's name, { action, args }, { inOrder: [...] }, "stutter" or unobserved.",
      "the mapping of step: rmPrepare: unknown member "rn"; did you mean rm? The only member is rm.",
      "the mapping of step: rmPrepare: rm is undefined. Provide a value, or use \`unobserved\`.",
      "the mapping of step: a hint: unknown member "arg"; did you mean args? The members are action, args.",
      "the mapping of step names an unknown action "tmAbrt" of two-phase-commit/2; did you mean tmAbort? The actions are rmPrepare, rmChooseToAbort, tmReceivePrepared, tmCommit, tmAbort, rmReceiveCommit, rmReceiveAbort.",
      "hidden names an unknown action "lose" of two-phase-commit/2; the actions are rmPrepare, rmChooseToAbort, tmReceivePrepared, tmCommit, tmAbort, rmReceiveCommit, rmReceiveAbort.",
      "maxHidden: expected a whole number, got -1.",
      "step 1: unknown member "aftr"; did you mean after? The members are does, before, after.",
    ]
  `);
});

test("mistakes in calls", async () => {
  const { system, mapping } = script<TwoPhase>({} as Loose, [
    { action: "step", does: "tmAbort", view: {} as Loose },
  ]);
  const thrown = async (run: () => unknown) => {
    try {
      await run();
      return "nothing";
    } catch (error) {
      return (error as Error).message;
    }
  };
  const changing = { ...system, successors: (at: number) => system.successors(at) };
  let calls = 0;
  changing.successors = (at) => (calls++ === 0 ? system.successors(at) : []);
  const started = watchConformance(two, mapping);
  started.start(0);
  expect([
    await thrown(() => conforms(two, system, { ...mapping, actions: {} } as Loose)),
    await thrown(() => conforms(two, system, mapping, { candidates: 0 })),
    await thrown(() => conforms(two, system, mapping, { state: 3 } as Loose)),
    await thrown(() => conforms(two, system, mapping, { seconds: Number.NaN })),
    await thrown(() => new Matcher(two, { windows: 3 } as Loose)),
    await thrown(() => new Matcher(two, { window: 0 })),
    await thrown(() => new Matcher(two).step({ does: "stutter" })),
    await thrown(() => started.start(0)),
    await thrown(() =>
      conforms(two, changing, { ...mapping, actions: { step: () => "tmCommit" } }),
    ),
  ]).toMatchInlineSnapshot(`
    [
      "the mapping to two-phase-commit/2 has no action "step"; there are no actions.",
      "candidates: expected a positive number, got 0.",
      "the options of conforms: unknown member "state"; did you mean states? The members are states, seconds, candidates, samples, eager, signal, onProgress.",
      "the option seconds: expected a number of at least 0, got NaN.",
      "the options of a matcher: unknown member "windows"; did you mean window? The members are candidates, window, eager, engine, invariants, hidden, maxHidden.",
      "the option window: expected a number of steps of at least 1, got 0.",
      "the run has not started. Call start first.",
      "the run has already started. Call reset, or create a new matcher for each run.",
      "the system returned different successors for the same state. They must depend only on the state.",
    ]
  `);
});

test("mistakes in systems", async () => {
  interface At {
    prepared: number;
  }
  type Step = { action: string; args: object; state: At };
  const system = (own: object) => ({
    initial: () => [{ prepared: 0 }],
    *successors({ prepared }: At): Iterable<Step> {
      if (prepared < 2) yield { action: "prepare", args: {}, state: { prepared: prepared + 1 } };
      if (prepared > 0) yield { action: "forget", args: {}, state: { prepared: prepared - 1 } };
    },
    key: ({ prepared }: At) => String(prepared),
    ...own,
  });
  const mapping = {
    view: ({ prepared }: At) => ({ rm: unobserved, tm: unobserved, messages: { size: prepared } }),
    actions: { prepare: () => "rmPrepare", forget: () => unobserved },
  };
  const told = async (own: object, of: unknown = two) => {
    try {
      return (await conforms(of as typeof two, system(own), mapping as Loose)).verdict;
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect([
    await told({ key: undefined }),
    await told({ successors: 1 }),
    await told({ key: () => 7 }),
    await told({ key: () => "one" }),
    await told({
      successors: (state: At) => {
        state.prepared++;
        return [];
      },
    }),
    await told({
      *successors(state: At) {
        if (state.prepared++ < 2) yield { action: "prepare", args: {}, state };
      },
    }),
    await told({}, {}),
    await told({}, null),
    await told({}),
  ]).toMatchInlineSnapshot(`
    [
      "the system has no function key. It needs initial(), successors(state) and key(state).",
      "the system has no function successors. It needs initial(), successors(state) and key(state).",
      "the system's key function returned 7. Return a string that is equal for equal states.",
      "two states with different views have the same key: one. Include everything in the key that a state's view and steps depend on.",
      "the system's successors function modified the state that it was given: its key changed. Return new states instead.",
      "the system's successors function modified the state that it was given: its key changed. Return new states instead.",
      "expected an instance: instance(spec, constants).",
      "expected an instance: instance(spec, constants).",
      "diverges",
    ]
  `);
});

test("a hint at an action that the constants leave out", async () => {
  const one = instance(
    (constants: { lossy: boolean }) =>
      spec({
        name: "line",
        state: { sent: range(0, 1) },
        init: { sent: 0 },
        actions: {
          send: { guard: (s) => s.sent === 0, effect: (s) => void s.sent++ },
          drop: { when: constants.lossy, guard: (s) => s.sent === 1, effect: (s) => void s.sent-- },
        },
      }),
    { lossy: false },
  );
  const matcher = new Matcher(one);
  matcher.start({ sent: 0 });
  expect(() => matcher.step({ does: "drop" })).toThrowErrorMatchingInlineSnapshot(
    `[SpecError: step 1 names the action "drop", but its \`when\` is false for the constants of line/only. Use "stutter" if the spec should do nothing, or use an instance that has this action.]`,
  );
});
