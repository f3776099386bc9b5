// Validates the shape of a trace from a file, which may have been truncated or edited by hand.

type JsonObject = { readonly [name: string]: unknown };
type Validator = (value: unknown) => boolean;

const isString: Validator = (value) => typeof value === "string";
const isObject: Validator = (value) =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isResult: Validator = (value) => typeof value === "boolean" || typeof value === "number";
const isTrue: Validator = (value) => value === true;
const isDefined: Validator = (value) => value !== undefined;
const isAnything: Validator = () => true;
const listOf =
  (validate: Validator): Validator =>
  (value) =>
    Array.isArray(value) && value.every(validate);
const optional =
  (validate: Validator): Validator =>
  (value) =>
    value === undefined || validate(value);
const objectWith =
  (fields: { readonly [name: string]: Validator }): Validator =>
  (value) =>
    isObject(value) &&
    Object.entries(fields).every(([name, validate]) => validate((value as JsonObject)[name]));

const isStep = { action: isString, args: isObject };
const FAIRNESS_FIELDS = {
  action: isString,
  fairness: isString,
  by: optional(listOf(isString)),
  values: optional(
    (values) => isObject(values) && Object.values(values as JsonObject).every(Array.isArray),
  ),
  where: optional(listOf(isString)),
};
const isPart = objectWith({
  text: optional(isString),
  values: listOf(objectWith({ text: isString, value: isAnything })),
});
const isRead = objectWith({
  path: listOf(isString),
  value: isDefined,
  rows: optional(listOf(Number.isInteger)),
  state: optional(isString),
});
const isDisabledStep = objectWith({
  ...isStep,
  text: isString,
  reads: optional(listOf(isRead)),
  reason: optional(isString),
  alsoFalse: optional(listOf(isString)),
});
const isCall = objectWith({ part: isString, operation: isString, args: listOf(isAnything) });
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
  reads: optional(listOf(isRead)),
  unfinished: optional(listOf(objectWith({ kind: isString, name: isString }))),
  refusedWork: optional(listOf(isString)),
  waiting: optional(
    listOf(
      objectWith({
        process: optional(isString),
        actions: listOf(isString),
        guard: optional(isString),
        reads: listOf(isRead),
      }),
    ),
  ),
  explanations: optional(listOf(isString)),
  error: optional(isString),
  environment: optional(listOf(objectWith(isStep))),
  retries: optional(listOf(objectWith({ action: isStep.action, choices: isStep.args }))),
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
  boundedRunsOnly: optional(isTrue),
  exploredRunsOnly: optional(isTrue),
  finitelyOften: optional(
    objectWith({
      actions: listOf(isString),
      fairness: optional(listOf(objectWith(FAIRNESS_FIELDS))),
      mayBeLoad: optional(listOf(isString)),
    }),
  ),
  adviceCovers: optional(listOf(isString)),
  reliesOn: optional(listOf(isString)),
  onlyAfterFailure: optional(isTrue),
  ignoredMessages: optional(listOf(objectWith({ ...isStep, reads: listOf(isRead) }))),
  neverTaken: optional(listOf(objectWith({ ...isStep, cause: isString }))),
  blocked: optional(listOf(isDisabledStep)),
  missingMessages: optional(listOf(objectWith({ action: isString, types: listOf(isString) }))),
  enabledRequests: optional(listOf(isString)),
  hurried: optional(listOf(isString)),
  forced: optional(listOf(isString)),
  outrunTimers: optional(listOf(objectWith({ timeout: isString, timers: listOf(isString) }))),
  dropped: optional(listOf(objectWith({ step: Number.isInteger, bound: isString }))),
  crowdedOut: optional(listOf(objectWith({ action: isString, bound: isString }))),
  needsFullNetwork: optional(isTrue),
  rising: optional(
    objectWith({
      number: isString,
      rounds: listOf(Number.isInteger),
      values: listOf(Number.isInteger),
      limit: optional(objectWith({ end: Number.isInteger, action: optional(isString) })),
      dropsMessages: optional(isTrue),
      example: listOf(Number.isInteger),
      repeated: listOf(isString),
      refusedMessages: listOf(
        objectWith({ ...isStep, step: Number.isInteger, reads: listOf(isRead) }),
      ),
    }),
  ),
  fullyFair: optional(isTrue),
  abstract: optional(objectWith({ of: isString, disabled: optional(listOf(isDisabledStep)) })),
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
  room: optional(
    objectWith({
      size: (size) => Number.isInteger(size) && (size as number) > 0,
      whenFull: (value) => value === "overflow" || value === "lose" || value === "cut",
      isWide: optional((value) => value === true),
      keys: optional((keys) => Number.isInteger(keys) && (keys as number) > 0),
      amounts: optional((all) => Array.isArray(all) && all.every(Number.isSafeInteger)),
      limits: optional(
        (all) => isObject(all) && Object.values(all as object).every(Number.isInteger),
      ),
    }),
  ),
};

/** Returns the first error in a trace's format. It does not check that the trace is a run. */
export const findFormatError = (
  trace: unknown,
): { readonly message: string; readonly step?: number } | undefined => {
  if (!isObject(trace)) return { message: "this is not a trace." };
  const parts = trace as JsonObject;
  const invalid = Object.keys(TRACE_FIELDS).find((name) => !TRACE_FIELDS[name](parts[name]));
  if (invalid !== undefined)
    return { message: `the trace's field ${invalid} is missing or invalid.` };
  const { steps, loop } = parts;
  if (!Array.isArray(steps) || steps.length === 0) return { message: "the trace has no steps." };
  const step = steps.findIndex((one) => !objectWith({ ...isStep, state: isObject })(one));
  if (step >= 0) return { message: "a step must have the fields action, args and state.", step };
  const withCalls = steps.findIndex(({ calls }) => !optional(listOf(isCall))(calls));
  if (withCalls >= 0) return { message: "the step's field calls is invalid.", step: withCalls };
  if (steps[0].action !== "init") return { message: "the first step must be init.", step: 0 };
  if (loop !== undefined && !(Number.isInteger(loop) && Object.hasOwn(steps, loop as number)))
    return { message: "the trace's loop must be the index of one of its steps." };
  return undefined;
};
