// A trace from a file may be cut short or edited by hand: whatever it has become, it can be read and printed, or is refused in words.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { replay } from "../../../checker/check/replay.ts";
import type { Untyped } from "../../../checker/model/schema/schema.ts";
import { formatReplayResult } from "../../../checker/report/replay-text.ts";
import type { Trace } from "../../../checker/result.ts";
import { findFormatError } from "../../../checker/trace/validate-trace.ts";
import * as twoPhaseCommit from "../../../specs/commit/two-phase-commit.instances.ts";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { counting } from "../counter.ts";

const found = async (of: Instance<AnySpec>): Promise<readonly [Instance<AnySpec>, Trace]> => {
  const { violations } = await check(of);
  return [of, JSON.parse(JSON.stringify(violations[0]))];
};
const traces = await Promise.all([
  found(twoPhaseCommit.commitsEarly),
  found(counting(6)),
  found(counting(3, { outOfReach: ["three"] })),
  found(counting(6, { within: (s) => (s.n === 3 ? (undefined as never) : true) })),
]);

describe("a trace as it was saved", () => {
  test.for(traces.map(([of, trace]) => [of.target, of, trace] as const))(
    "of %s",
    ([, of, trace]) => {
      expect(findFormatError(trace)).toBeUndefined();
      expect(replay(trace, of)).toMatchObject({ confirmed: true });
    },
  );
});

describe("a trace that was changed", () => {
  const [[of, trace]] = traces;
  const step = trace.steps[1];
  test.for<[string, object, { message: string; step?: number }]>([
    [
      "no target",
      { target: undefined },
      { message: "the trace's field target is missing or invalid." },
    ],
    [
      "a kind that there is not",
      { kind: "sort" },
      { message: "the trace's field kind is missing or invalid." },
    ],
    [
      "reasons that are none",
      { why: { because: [null] } },
      { message: "the trace's field why is missing or invalid." },
    ],
    ["no steps", { steps: [] }, { message: "the trace has no steps." }],
    [
      "a beginning that is none",
      { steps: [step] },
      { message: "the first step must be init.", step: 0 },
    ],
    [
      "a round back to nowhere",
      { loop: "length" },
      { message: "the trace's loop must be the index of one of its steps." },
    ],
    ...[null, { ...step, state: null }, { ...step, args: [] }, { ...step, action: 1 }].map(
      (one): [string, object, { message: string; step: number }] => [
        `the step ${JSON.stringify(one)?.slice(0, 40)}`,
        { steps: [trace.steps[0], one] },
        { message: "a step must have the fields action, args and state.", step: 1 },
      ],
    ),
  ])("%s", ([, change, wrong]) => {
    const changed = { ...trace, ...change } as Trace;
    expect(findFormatError(changed)).toEqual(wrong);
    const { confirmed, message } = replay(changed, of);
    expect({ confirmed, message }).toEqual({
      confirmed: false,
      message: wrong.step === undefined ? wrong.message : `step ${wrong.step}: ${wrong.message}`,
    });
  });

  test("anywhere, and to anything", () => {
    const around = {
      colors: { good: String, bad: String, unsure: String },
      findDefinition: () => undefined,
      getReplayCommand: () => undefined,
    };
    const odd = fc.constantFrom<Untyped>(
      undefined,
      null,
      0,
      -1,
      1.5,
      "x",
      true,
      [],
      {},
      [null],
      { type: "x" },
      "length",
    );
    fc.assert(
      fc.property(
        fc.nat(traces.length - 1),
        fc.array(fc.nat(50), { maxLength: 6 }),
        odd,
        (which, path, value) => {
          const [of, saved] = traces[which];
          const changed = edited(saved, path, value);
          const result = replay(changed, of);
          expect(result.message).not.toMatch(
            /Cannot|not a function|not iterable|is not an(?! initial state)/,
          );
          if (findFormatError(changed) === undefined)
            expect(
              formatReplayResult(changed, result, { ...around, spec: of.spec } as Untyped).length,
            ).toBeGreaterThan(2);
        },
      ),
      { numRuns: 3_000, seed: 1 },
    );
  });
});

/** The value with another in the place to which the path leads. */
const edited = (value: Untyped, [at, ...rest]: readonly number[], instead: Untyped): Untyped => {
  if (at === undefined || typeof value !== "object" || value === null) return instead;
  const keys = Object.keys(value);
  if (keys.length === 0) return instead;
  const copy = structuredClone(value);
  const key = keys[at % keys.length];
  copy[key] = edited(value[key], rest, instead);
  return copy;
};
