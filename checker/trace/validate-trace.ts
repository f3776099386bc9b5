// What is wrong with the shape of a trace that comes from a file, which may be cut short or edited by hand.

type JsonObject = { readonly [name: string]: unknown };
type Validator = (value: unknown) => boolean;

const isString: Validator = (value) => typeof value === "string";
const isObject: Validator = (value) =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isResult: Validator = (value) => typeof value === "boolean" || typeof value === "number";
const isAnything: Validator = () => true;
const listOf =
  (is: Validator): Validator =>
  (value) =>
    Array.isArray(value) && value.every(is);
const optional =
  (is: Validator): Validator =>
  (value) =>
    value === undefined || is(value);
const objectWith =
  (fields: { readonly [name: string]: Validator }): Validator =>
  (value) =>
    isObject(value) &&
    Object.entries(fields).every(([name, is]) => is((value as JsonObject)[name]));

const isStep = { action: isString, args: isObject };
const FAIRNESS_FIELDS = { action: isString, fairness: isString, by: optional(listOf(isString)) };
const isPart = objectWith({
  text: optional(isString),
  values: listOf(objectWith({ text: isString, value: isAnything })),
});
const isWhy = objectWith({
  because: listOf(
    objectWith({
      over: isString,
      quantifier: isString,
      predicate: isString,
      result: isResult,
      values: listOf(isAnything),
      part: optional(isPart),
    }),
  ),
  part: optional(isPart),
  explanations: optional(listOf(isString)),
  error: optional(isString),
  environment: optional(listOf(objectWith(isStep))),
  refused: optional(
    listOf(
      objectWith({
        action: isString,
        condition: optional(isString),
        text: optional(isString),
        choices: (n) => Number.isInteger(n),
      }),
    ),
  ),
  choice: optional(listOf(isAnything)),
  sufficient: optional(listOf(objectWith(FAIRNESS_FIELDS))),
  together: optional(listOf(objectWith(FAIRNESS_FIELDS))),
  abstract: optional(objectWith({ of: isString })),
});
const KINDS: readonly unknown[] = [
  undefined,
  "invariant",
  "step",
  "witness",
  "refinement",
  "deadlock",
  "liveness",
];

const TRACE_FIELDS: { readonly [name: string]: Validator } = {
  target: isString,
  verdict: isString,
  module: optional(isString),
  path: optional(isString),
  mutant: optional(isString),
  property: optional(isString),
  kind: (value) => KINDS.includes(value),
  why: optional(isWhy),
};

/** What about a trace's shape is not as it was saved, and at which step; whether it is a run is another question. */
export const findFormatError = (
  trace: unknown,
): { readonly message: string; readonly step?: number } | undefined => {
  if (!isObject(trace)) return { message: "this is no trace." };
  const parts = trace as JsonObject;
  const odd = Object.keys(TRACE_FIELDS).find((name) => !TRACE_FIELDS[name](parts[name]));
  if (odd !== undefined) return { message: `the trace's ${odd} is not as it was saved.` };
  const { steps, loop } = parts;
  if (!Array.isArray(steps) || steps.length === 0) return { message: "the trace has no steps." };
  const step = steps.findIndex((one) => !objectWith({ ...isStep, state: isObject })(one));
  if (step >= 0)
    return { message: "this is no step with an action, its args and the state after it.", step };
  if (steps[0].action !== "init") return { message: "a run begins with the step init.", step: 0 };
  if (loop !== undefined && !(Number.isInteger(loop) && Object.hasOwn(steps, loop as number)))
    return { message: "the trace's loop is none of its steps." };
  return undefined;
};
