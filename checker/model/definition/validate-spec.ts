import type { Expectation, Instance, InstanceOptions } from "../../../specs/language/instance.ts";
import type { Action, AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../../specs/language/unknown-members.ts";
import { formatUnknown } from "../schema/format.ts";
import type { Untyped } from "../schema/schema.ts";

/** What may stand under a name, and the words in which it is asked for. */
interface MemberType {
  readonly accepts: (given: Untyped) => boolean;
  readonly expected: string;
  readonly hint?: string;
}

const isGroup = (given: Untyped): boolean =>
  typeof given === "object" && given !== null && !Array.isArray(given);
const isFunction = (given: Untyped): boolean => typeof given === "function";
const isText = (given: Untyped): boolean =>
  typeof given === "string" && /^[^\n]*\S[^\n]*$/.test(given);
const VERDICTS: readonly unknown[] = [
  "verified",
  "violated",
  "deadlocked",
  "unwitnessed",
  "incomplete",
  "error",
];

const group: MemberType = {
  accepts: isGroup,
  expected: "an object with a name for each: { name: ... }",
};
const bound: MemberType = {
  accepts: (given) => isFunction(given) || isGroup(given),
  expected: "a function, or an object with several",
};
const predicate: MemberType = { accepts: isFunction, expected: "a function of the state" };
const flag: MemberType = {
  accepts: (given) => given === true || given === false,
  expected: "true or false",
  hint: " For an optional constant write: constants.lossy ?? false.",
};
const text: MemberType = { accepts: isText, expected: "text on one line" };
const list: MemberType = { accepts: Array.isArray, expected: "a list: [...]" };
const count: MemberType = {
  accepts: (given) => Number.isInteger(given) && given >= 0,
  expected: "a whole number",
};
const verdict: MemberType = {
  accepts: (given) => VERDICTS.includes(given),
  expected: `one of ${VERDICTS.join(", ")}`,
};

type MemberTypes = Readonly<Record<string, MemberType>>;

const REQUIRED_SPEC_TYPES: MemberTypes = { name: text, state: group, actions: group };
const SPEC_TYPES: MemberTypes = {
  invariants: group,
  steps: group,
  witnesses: group,
  refines: group,
  liveness: group,
  fairness: group,
  fairTogether: list,
  symmetric: list,
  terminal: predicate,
};
const ACTION_TYPES: MemberTypes = { environment: flag, params: group, guard: bound };
const OPTION_TYPES: MemberTypes = {
  name: text,
  default: flag,
  within: bound,
  allow: bound,
  deadlockAllowed: { accepts: isText, expected: "the reason as text on one line" },
  bounds: {
    accepts: (given) => typeof given === "function",
    expected: "a function: (constants) => ({ within: ... })",
  },
  outOfReach: list,
  symmetry: flag,
  fairRefinement: flag,
  expect: group,
};
const EXPECTATION_TYPES: MemberTypes = {
  verdict,
  breaks: text,
  states: count,
  generated: count,
  depth: count,
};

/** Refuses what is not of the kind that its name asks for: a function in place of several by name would never be asked. */
export const validateMemberTypes = ({ spec, target, options }: Instance<AnySpec>): void => {
  validateTypes(isText(spec.name) ? spec.name : "the spec", spec, REQUIRED_SPEC_TYPES, true);
  validateTypes(spec.name, spec, SPEC_TYPES);
  for (const [name, action] of Object.entries<Untyped>(spec.actions)) {
    const place = `${spec.name}.${name}`;
    if (!isGroup(action))
      throw createTypeError(
        place,
        action,
        "an object with its effect: { effect: (s, args) => { ... } }",
      );
    validateTypes(place, action, ACTION_TYPES);
    validateWhen(place, action);
  }
  for (const kind of ["invariants", "steps", "witnesses", "refines", "liveness"] as const)
    for (const [name, property] of Object.entries<Untyped>(spec[kind] ?? {}))
      validateWhen(`${spec.name}.${kind}.${name}`, property);
  if (!isGroup(options))
    throw createTypeError(`${target}: options`, options, "an object: { name, within, ... }");
  validateTypes(`${target}: options`, options, OPTION_TYPES);
  validateTypes(`${target}: options.expect`, options.expect ?? {}, EXPECTATION_TYPES);
};

const createTypeError = (place: string, given: unknown, asks: string, hint = ""): SpecError =>
  new SpecError(`${place}: expected ${asks}, got ${describeValue(given)}.${hint}`);

const describeValue = (given: unknown): string => {
  if (typeof given === "function") return "a function";
  return Array.isArray(given) ? "a list" : formatUnknown(given);
};

const validateTypes = (
  place: string,
  holder: Untyped,
  kinds: MemberTypes,
  areNeeded = false,
): void => {
  for (const [name, { accepts: is, expected: asks, hint }] of Object.entries(kinds)) {
    const given = holder[name];
    if ((areNeeded || given !== undefined) && !is(given))
      throw createTypeError(`${place}.${name}`, given, asks, hint);
  }
};

/** A condition that is undefined is a constant that was not given, and says nothing about what is to be left out. */
const validateWhen = (place: string, part: Untyped): void => {
  const isPart = typeof part === "function" || isGroup(part);
  if (isPart && Object.hasOwn(part, "when") && !flag.accepts(part.when))
    throw createTypeError(`${place}: when`, part.when, flag.expected, flag.hint);
};

const SPEC_MEMBERS = listMembers<Omit<AnySpec, "properties">>({
  name: true,
  state: true,
  init: true,
  actions: true,
  invariants: true,
  steps: true,
  witnesses: true,
  refines: true,
  liveness: true,
  fairness: true,
  fairTogether: true,
  symmetric: true,
  terminal: true,
});

const ACTION_MEMBERS = listMembers<Action<Untyped, Untyped>>({
  when: true,
  by: true,
  environment: true,
  params: true,
  guard: true,
  effect: true,
});

const OPTION_MEMBERS = listMembers<InstanceOptions<AnySpec>>({
  name: true,
  default: true,
  init: true,
  within: true,
  allow: true,
  deadlockAllowed: true,
  bounds: true,
  outOfReach: true,
  symmetry: true,
  fairRefinement: true,
  expect: true,
});

const EXPECTATION_MEMBERS = listMembers<Expectation>({
  verdict: true,
  breaks: true,
  states: true,
  generated: true,
  depth: true,
});

/** Refuses whatever stands under a misspelt name in an instance or its spec, also in actions that these constants leave out. */
export const validateMemberNames = ({ spec, target, options }: Instance<AnySpec>): void => {
  rejectUnknownMembers(spec.name, spec, SPEC_MEMBERS, ["properties"]);
  for (const [name, action] of Object.entries(spec.actions ?? {})) {
    rejectUnknownMembers(`${spec.name}.${name}`, action, ACTION_MEMBERS, ["fault", "upon"]);
  }
  rejectUnknownMembers(`${target}: options`, options, OPTION_MEMBERS);
  rejectUnknownMembers(`${target}: options.expect`, options.expect, EXPECTATION_MEMBERS);
};
