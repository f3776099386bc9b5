// `replay` runs a saved trace against an instance, and confirms it only if every step is possible
// and the recorded violation or error occurs again.
//
// `counting(max, options)` is a counter `n` from 0 to `max`. The action `up` adds 1 or 2, and the
// environment action `down` subtracts 1. It has the invariants `small` (n < 4) and `even`, the step
// properties `slow` (n changes by at most 1) and `upwards` (the action is `up`), and the witnesses
// (conditions that some state must satisfy) `three` and `top` (n = max).

import { describe, expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import { replay } from "../../checker/check/replay.ts";
import type { Trace } from "../../checker/result.ts";
import * as twoPhaseCommit from "../../specs/commit/two-phase-commit.instances.ts";
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { eventually, instance, range, refinement, spec } from "../../specs/language/index.ts";
import { counter, counting } from "./counter.ts";

const findTrace = async (
  subject: Instance<AnySpec>,
  properties?: readonly string[],
): Promise<Trace> => {
  const { violations } = await check(subject, {
    engine: "reference",
    ...(properties ? { properties } : {}),
  });
  expect(violations).toHaveLength(1);
  // Pass it through JSON, as if it were read from a file.
  return JSON.parse(JSON.stringify(violations[0]));
};

const squares = () =>
  spec({
    name: "squares",
    state: { n: range(0, 2) },
    init: { n: 0 },
    actions: { next: { guard: (s) => s.n < 2, effect: (s) => void (s.n += 1) as undefined } },
    refines: {
      counter: refinement(counting(4), (s: { readonly n: number }) => ({ n: s.n * s.n })),
    },
  });

describe("replay confirms a trace", () => {
  test.each<[string, Instance<AnySpec>, readonly string[] | undefined, string]>([
    ["an invariant", counting(6), ["small"], "replayed 2 actions: small of counter does not hold"],
    ["a step", counting(6), ["upwards"], "replayed 2 actions: upwards of counter does not hold"],
    ["a deadlock", counting(3), ["deadlock"], "replayed 2 actions: no action is enabled"],
    [
      "a refinement",
      instance(squares, {}),
      ["counter"],
      "replayed 2 actions: counter of squares does not hold",
    ],
    [
      "a violation in an initial state",
      counting(9, { init: { n: 5 } }),
      ["small"],
      "replayed 0 actions: small of counter does not hold",
    ],
    [
      "a mutant",
      twoPhaseCommit.commitsEarly,
      ["consistent"],
      "replayed 5 actions: consistent of two-phase-commit does not hold",
    ],
    [
      "a witness out of reach",
      counting(3, { outOfReach: ["three"] }),
      ["three"],
      "replayed 2 actions: three is reached",
    ],
    [
      "an error",
      counting(6, { within: (s) => (s.n === 3 ? (undefined as never) : true) }),
      [],
      "replayed 1 action: counter: within within returned nothing.",
    ],
  ])("of %s", async (_name, subject, properties, message) => {
    const result = replay(await findTrace(subject, properties), subject);
    expect(result).toMatchObject({ confirmed: true });
    expect(result.message).toContain(message);
  });
});

test("replay reports the current error message instead of the recorded one", async () => {
  const subject = counting(6, { within: (s) => (s.n === 3 ? (undefined as never) : true) });
  const trace = {
    ...(await findTrace(subject, [])),
    why: { because: [], error: "counter: within was another" },
  };
  expect(replay(trace, subject)).toEqual({
    confirmed: true,
    message: expect.stringMatching(/^replayed 1 action: counter: within within returned nothing\./),
  });
});

describe("replay does not confirm a trace", () => {
  const subject = counting(6);
  const replayChanged = async (
    change: (trace: { -readonly [K in keyof Trace]: Trace[K] }) => void,
  ) => {
    const trace = await findTrace(subject, ["small"]);
    change(trace);
    return replay(trace, subject);
  };
  const step = (action: string, args: object, n: unknown) =>
    ({ action, args, state: { n } }) as Trace["steps"][number];

  test.each<
    [
      string,
      (trace: { -readonly [K in keyof Trace]: Trace[K] }) => void,
      number | undefined,
      string,
    ]
  >([
    [
      "of another target",
      (t) => void (t.target = "counter/7"),
      undefined,
      "the trace belongs to counter/7, not to counter/6.",
    ],
    [
      "of a mutant",
      (t) => void (t.mutant = "it jumps"),
      undefined,
      'the trace belongs to counter/6 (mutant "it jumps"), not to counter/6.',
    ],
    ["of no steps", (t) => void (t.steps = []), undefined, "the trace has no steps."],
    [
      "of an unknown property",
      (t) => void (t.property = "tiny"),
      undefined,
      'counter: unknown property "tiny"; the properties are small, even, slow, upwards, three, top, deadlock.',
    ],
    [
      "that starts elsewhere",
      (t) => void (t.steps = [step("init", {}, 1)]),
      0,
      "step 0: the state is not an initial state.",
    ],
    [
      "with a state of another type",
      (t) => void (t.steps = [step("init", {}, "zero")]),
      0,
      'step 0: n: expected range(0, 6), got "zero".',
    ],
    [
      "with an unknown action",
      (t) => void (t.steps = [t.steps[0], step("jump", {}, 4)]),
      1,
      "step 1: unknown action jump. The actions are up, down.",
    ],
    [
      "with arguments of another type",
      (t) => void (t.steps = [t.steps[0], step("up", { by: 3 }, 3)]),
      1,
      "step 1: by: expected range(1, 2), got 3.",
    ],
    [
      "with a step that is not enabled",
      (t) => void (t.steps = [t.steps[0], step("down", {}, 0)]),
      1,
      "step 1: counter.down() is not enabled.",
    ],
    [
      "that leads elsewhere",
      (t) => void (t.steps = [t.steps[0], step("up", { by: 1 }, 2)]),
      1,
      "step 1: up leads to a different state: n is 1, but the trace has 2.",
    ],
    [
      "where the property holds",
      (t) => void (t.steps = t.steps.slice(0, 2)),
      1,
      "step 1: the recorded result for small no longer occurs.",
    ],
    [
      "of a deadlock in a state that has successors",
      (t) => void Object.assign(t, { kind: "deadlock", property: "deadlock" }),
      2,
      "step 2: the state is not a deadlock.",
    ],
    [
      "of an error that no longer occurs",
      (t) => void (t.why = { because: [], error: "it broke" }),
      2,
      "step 2: the recorded error no longer occurs.",
    ],
  ])("%s", async (_name, change, stepIndex, message) => {
    const result = await replayChanged(change);
    expect(result).toMatchObject({ confirmed: false });
    expect(result.message).toContain(message);
    expect(result.step).toBe(stepIndex);
  });

  test("when the bounds cut it", async () => {
    const trace = await findTrace(subject, ["small"]);
    const bounded = (options: Parameters<typeof counting>[1]) =>
      replay(trace, counting(6, options));
    expect(bounded({ within: (s) => s.n < 2 })).toMatchObject({
      confirmed: false,
      step: 1,
      message: "step 1: the state exceeds the bound within, so it is not explored.",
    });
    expect(bounded({ allow: { small: (_b, after) => after.n < 4 } })).toMatchObject({
      confirmed: false,
      step: 2,
      message: "step 2: counter.up(by=2) is cut off by the bound small.",
    });
  });

  test("of a deadlock or a witness whose last state is outside the bounds", () => {
    const subject = counting(4, { within: (s) => s.n < 4, outOfReach: ["top"] });
    const steps = [step("init", {}, 0), step("up", { by: 2 }, 2), step("up", { by: 2 }, 4)];
    const replayAs = (kind: "deadlock" | "witness" | "invariant", property: string) =>
      replay(
        {
          schema: 1,
          target: subject.target,
          constants: {},
          verdict: "violated",
          kind,
          property,
          steps,
        },
        subject,
      );
    const outside = {
      confirmed: false,
      step: 2,
      message: "step 2: the state exceeds the bound within, so it is not explored.",
    };
    expect(replayAs("deadlock", "deadlock")).toEqual(outside);
    expect(replayAs("witness", "top")).toEqual(outside);
    expect(replayAs("invariant", "small")).toMatchObject({ confirmed: true });
  });

  test("with a disabled step, and names the false condition", async () => {
    const trace = await findTrace(twoPhaseCommit.commitsEarly, ["consistent"]);
    const { mutant: _mutant, ...withoutMutant } = trace;
    expect(replay(withoutMutant, twoPhaseCommit.two)).toMatchObject({
      confirmed: false,
      message: expect.stringMatching(
        /^step \d: two-phase-commit.tmCommit\(\) is not enabled: everyonePrepared does not hold\.$/,
      ),
    });
  });

  test("whose loop takes a fair action only without changing the state", () => {
    const idle = () =>
      spec({
        name: "idle",
        state: { n: range(0, 1) },
        init: { n: 0 },
        actions: {
          add: {
            params: { by: range(0, 1) },
            guard: (s, { by }) => s.n + by <= 1,
            effect: (s, { by }) => {
              s.n += by;
            },
          },
        },
        liveness: { done: eventually((s) => s.n === 1) },
        fairness: { add: "weak" },
      });
    const subject = instance(idle, {});
    const trace = {
      schema: 1,
      target: subject.target,
      constants: {},
      verdict: "violated",
      kind: "liveness",
      property: "done",
      steps: [step("init", {}, 0), step("add", { by: 0 }, 0)],
      loop: 0,
    } as const;
    expect(replay(trace, subject)).toMatchObject({
      confirmed: false,
      step: 0,
      message: "step 0: the run is not fair: the loop never takes add.",
    });
  });

  test("when the instance is invalid", () => {
    const invalid = instance(counter, { most: 6 }, { init: { n: 9 } });
    const trace = {
      schema: 1,
      target: "counter/6",
      constants: {},
      verdict: "violated",
      steps: [step("init", {}, 0)],
    } as const;
    expect(replay(trace, invalid)).toMatchObject({
      confirmed: false,
      message: "counter/6: options.init gives n as 9, outside range(0, 6).",
    });
  });
});
