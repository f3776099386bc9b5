// Tests the quantifiers of a domain: every, some, filter and count. They tell a listener which
// values decided their result, so that a report can explain a violation. Ids are the numbers from 0
// at run time.
import { expect, test } from "vitest";
import { ids, implies, range } from "../../specs/language/index.ts";
import { type EvaluatedQuantifier, withQuantifierListener } from "../../specs/language/quantify.ts";

const RM = ids("rm", 3);
const Index = range(0, 2);

/** Collects the quantifier results that `run` produces, without their predicates. */
const collectResults = (run: () => unknown) => {
  const results: EvaluatedQuantifier[] = [];
  withQuantifierListener((quantified) => results.push(quantified), run);
  return results.map(({ predicate: _, ...rest }) => rest);
};

test("a quantifier reports which values decided it", () => {
  const [first, second] = RM.values;
  expect(collectResults(() => RM.every((rm) => rm !== second))).toEqual([
    { over: "rm", quantifier: "every", result: false, because: [second] },
  ]);
  expect(collectResults(() => RM.every(() => true))).toEqual([
    { over: "rm", quantifier: "every", result: true, because: [] },
  ]);
  expect(collectResults(() => RM.some((rm) => rm === first))).toEqual([
    { over: "rm", quantifier: "some", result: true, because: [first] },
  ]);
  expect(collectResults(() => RM.some(() => false))).toEqual([
    { over: "rm", quantifier: "some", result: false, because: [] },
  ]);
  expect(collectResults(() => RM.filter((rm) => rm !== first))).toEqual([
    { over: "rm", quantifier: "filter", result: 2, because: [1, 2] },
  ]);
  expect(collectResults(() => RM.count((rm) => rm !== first))).toEqual([
    { over: "rm", quantifier: "count", result: 2, because: [1, 2] },
  ]);
});

test("inner quantifiers are reported before outer ones", () => {
  const results = collectResults(() =>
    RM.some((rm) => Index.some((i) => i === 1 && rm === RM.values[1])),
  );
  expect(results.map(({ over, result }) => [over, result])).toEqual([
    ["range(0, 2)", false],
    ["range(0, 2)", true],
    ["rm", true],
  ]);
});

test("the outer listener is restored after an inner one, even after an error", () => {
  const outer: EvaluatedQuantifier[] = [];
  withQuantifierListener(
    (quantified) => outer.push(quantified),
    () => {
      expect(collectResults(() => RM.every(() => true))).toHaveLength(1);
      expect(() =>
        collectResults(() => {
          throw new Error("within");
        }),
      ).toThrow("within");
      RM.some(() => true);
    },
  );
  expect(outer.map(({ quantifier }) => quantifier)).toEqual(["some"]);
});

test("a listener receives nothing after its scope has ended", () => {
  const results: EvaluatedQuantifier[] = [];
  withQuantifierListener(
    (quantified) => results.push(quantified),
    () => {},
  );
  RM.every(() => true);
  expect(results).toEqual([]);
});

test.each<[string, () => unknown, string]>([
  ["a function that is never called", () => () => true, "a function"],
  ["nothing", () => undefined, "nothing"],
  ["a string", () => "idle", '"idle"'],
  ["a number", () => 0, "0"],
  ["null", () => null, "null"],
  ["an object", () => ({}), "an object"],
  ["a promise", async () => true, "a promise"],
])("every quantifier rejects a predicate that returns %s", (_what, predicate, description) => {
  for (const quantifier of ["every", "some", "filter", "count"] as const) {
    expect(() => RM[quantifier](predicate as () => boolean)).toThrow(
      `the predicate given to ${quantifier} of rm returned ${description}. A predicate must return true or false.`,
    );
  }
});

test("implies throws if it is called with booleans inside a predicate", () => {
  expect(() => RM.every(() => implies(true as never, false as never) as never)).toThrow(
    "implies: expected two functions of the state. Use it as a whole invariant: implies((s) => ..., (s) => ...). Inside a predicate write !a || b",
  );
});
