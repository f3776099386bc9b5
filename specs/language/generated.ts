// Marks what `running` and `breaks` add to a spec, so that it can be taken out again. A mutant or a derived spec is compiled
// anew from what its author wrote, and reports leave the generated parts out.

import { UNNAMED_GUARD, WRITTEN_UPON } from "./process-metadata.ts";
import { SpecError } from "./spec-error.ts";

type Untyped = any;

/** The keys are registered, because a spec may be loaded with another copy of this module. */
const GENERATED = Symbol.for("quorate.generated");
const WRITTEN = Symbol.for("quorate.written");

export const markGenerated = <T extends object>(member: T): T => Object.assign(member, { [GENERATED]: true });

/** Whether `running` or `breaks` has added this action, condition, variable or entry of `fairness`. */
export const isGenerated = (member: Untyped): boolean => member?.[GENERATED] === true;

export const removeGenerated = (named: object): Untyped =>
  Object.fromEntries(Object.entries(named).filter(([, member]) => !isGenerated(member)));

export const mapValues = (named: object, change: (value: Untyped, name: string) => unknown): Untyped =>
  Object.fromEntries(Object.entries(named).map(([name, value]) => [name, change(value, name)]));

/** Marks a function that calls one of the author's. Reports quote the source of a function, so they get the author's. */
export const markWrapper = <F extends object>(wrapper: F, written: object): F =>
  Object.assign(wrapper, written, { [WRITTEN]: written, toString: () => String(written) });

const unwrap = (member: Untyped): Untyped => member?.[WRITTEN] ?? member;

export const hasGeneratedCondition = (action: Untyped): boolean =>
  typeof action?.guard === "object" && Object.values(action.guard ?? {}).some(isGenerated);

/** Whether the checker would accept the form of this action. It reports the others. */
export const isWellFormed = (action: Untyped): boolean =>
  typeof action === "object" && action !== null && ["function", "object", "undefined"].includes(typeof action.guard);

/** Puts a generated condition before those of the action's guard. `origin` names the feature in an error. */
export const addCondition = (location: string, origin: string, action: Untyped, name: string, holds: object): Untyped => {
  const written = typeof action.guard === "function" ? { [UNNAMED_GUARD]: action.guard } : (action.guard ?? {});
  if (name in written) throw new SpecError(`${location}: ${origin} adds the condition ${name}. Rename your own.`);
  return { ...action, guard: { [name]: markGenerated(holds), ...written } };
};

const removeConditions = (action: Untyped): Untyped => {
  if (!hasGeneratedCondition(action)) return action;
  const { guard, ...members } = action;
  const written = removeGenerated(guard);
  const names = Object.keys(written);
  if (names.length === 0) return members;
  return { ...members, guard: names.join() === UNNAMED_GUARD ? written[UNNAMED_GUARD] : written };
};

/** Each member is restored by itself, because a derived spec may have replaced one: `{ ...base.actions.send, guard }`. */
const removeWrappers = (action: Untyped): Untyped => {
  if (action?.[WRITTEN_UPON] === undefined)
    return unwrap(action?.effect) === action?.effect ? action : { ...action, effect: unwrap(action.effect) };
  const { [WRITTEN_UPON]: upon, guard, effect, ...members } = action;
  const written = typeof guard === "object" ? mapValues(guard, unwrap) : unwrap(guard);
  return { ...members, upon, effect: unwrap(effect), ...(guard !== undefined && { guard: written }) };
};

export const getWrittenAction = (action: Untyped): Untyped => removeWrappers(removeConditions(action));

const hasSameMembers = (one: Untyped, other: Untyped): boolean =>
  Object.keys({ ...one, ...other }).every((name) => one[name] === other[name]);

/** Whether the author wrote the same for both. Each compilation makes new objects, so their identity does not tell. */
export const isSameAction = (one: Untyped, other: Untyped): boolean => {
  if (isGenerated(one) && isGenerated(other)) return true;
  const [{ guard, ...members }, { guard: otherGuard, ...otherMembers }] = [one, other].map(
    (each) => getWrittenAction(each) ?? {},
  );
  const areNamed = typeof guard === "object" && typeof otherGuard === "object";
  return hasSameMembers(members, otherMembers) && (areNamed ? hasSameMembers(guard, otherGuard) : guard === otherGuard);
};

/** Returns the actions as their author wrote them. */
export const getWrittenActions = ({ actions = {} }: Untyped): Untyped => mapValues(removeGenerated(actions), getWrittenAction);

/** Returns the spec as its author wrote it. */
export const getWrittenSpec = (spec: Untyped): Untyped => ({
  ...spec,
  state: removeGenerated(spec.state ?? {}),
  actions: getWrittenActions(spec),
  ...(spec.fairness !== undefined && { fairness: removeGenerated(spec.fairness) }),
});
