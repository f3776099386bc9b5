import type { Instance } from "../../../specs/language/instance.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { rejectUnknownMembers } from "../../../specs/language/unknown-members.ts";
import { callSpec } from "../call-spec.ts";
import type { NetworkSchema, Untyped } from "../schema/schema.ts";
import { buildVariables, findVariable, type Variables } from "../schema/variables.ts";
import { buildState } from "../state/build-state.ts";
import { buildActions } from "./actions.ts";
import { buildFairness } from "./fairness.ts";
import { addIdentityChecks } from "./identity-check.ts";
import { internListedArguments } from "./listed-arguments.ts";
import type { Arguments, Model, ModelAction } from "./model.ts";
import { listArgumentChoices } from "./parameter-domains.ts";
import { buildProperties, DEADLOCK } from "./properties.ts";
import { selectSymmetricDomains } from "./symmetric-domains.ts";
import { validateMemberNames, validateMemberTypes } from "./validate-spec.ts";

/** What cuts the search: a bound that is one function goes by the name of its kind, in a record by its own. */
export const buildBounds = ({
  target,
  options,
}: Instance<Untyped>): Pick<Model, "within" | "allow"> => {
  const bounds = {
    within: listBoundConditions(target, "within", options.within),
    allow: listBoundConditions(target, "allow", options.allow),
  };
  const twice = bounds.within.find(({ name }) => bounds.allow.some((other) => other.name === name));
  if (twice)
    throw new SpecError(
      `${target}: "${twice.name}" names a condition of within and one of allow. What they cut is counted by name: give each its own.`,
    );
  return bounds;
};

const listBoundConditions = (
  target: string,
  kind: string,
  bound: Untyped,
): readonly { readonly name: string; readonly holds: Untyped }[] => {
  if (bound === undefined) return [];
  if (typeof bound === "function") return [{ name: kind, holds: bound }];
  return Object.entries<Untyped>(bound).map(([name, holds]) => {
    if (typeof holds !== "function")
      throw new SpecError(
        `${target}: ${kind}.${name}: expected a function that returns true or false.`,
      );
    return { name, holds };
  });
};

/** The initial states in declared order, in the form of `init`: the instance's own, or else the spec's. */
export const listInitialStates = (
  { target, spec, options }: Instance<Untyped>,
  variables: Variables,
): readonly Untyped[] => {
  const init = options.init ?? spec.init;
  const place = options.init === undefined ? `${spec.name}: init` : `${target}: its own init`;
  if (typeof init !== "object" || init === null)
    throw new SpecError(`${place} is missing. Give each variable a value.`);
  const initials = isInitChoice(init, variables) ? expandInitChoice(place, init) : [init];
  if (initials.length === 0)
    throw new SpecError(`${place} has no states: one of its parameters has no values.`);
  for (const initial of initials) buildState(variables, initial, place);
  return initials;
};

const isInitChoice = (init: Untyped, variables: Variables): boolean =>
  typeof init.state === "function" &&
  typeof init.params === "object" &&
  !variables.some(({ name }) => name === "params");

const expandInitChoice = (
  place: string,
  choice: { params: Untyped; state: (args: Arguments) => Untyped },
): Untyped[] => {
  rejectUnknownMembers(place, choice, ["params", "state"]);
  return listArgumentChoices(place, choice.params).map((row) =>
    callSpec(
      () => place,
      "function",
      () => requireSync(choice.state(row), "state"),
    ),
  );
};

/**
 * An instance with its optional parts settled and its references resolved; a SpecError says what is wrong with it. Given
 * names, those properties alone are checked, and deadlock only if it is named. Symmetry is as the instance says, or as given.
 */
export const buildModel = (
  instance: Instance<AnySpec>,
  properties?: readonly string[],
  symmetry?: boolean,
): Model => {
  if (instance?.kind !== "instance")
    throw new SpecError("expected an instance: instance(spec, constants).");
  const { spec, target } = instance;
  validateMemberTypes(instance);
  validateMemberNames(instance);
  const declaredVariables = buildVariables(spec);
  const { variables, actions, toModelValue } = internListedArguments(
    buildActions(spec, declaredVariables),
    declaredVariables,
  );
  validateLossyNetworks(spec, variables, actions);
  validateOutOfReach(instance);
  validateExpectedBreak(instance);
  const selected = buildProperties(spec, properties, toModelValue);
  const fairRefinements = instance.options.fairRefinement
    ? selected.refinements.filter(({ of }) => declaresFairness(of.spec))
    : [];
  const promised = { ...selected, fairRefinements };
  return addIdentityChecks({
    target,
    spec,
    instance,
    variables,
    actions,
    initials: listInitialStates(instance, variables),
    ...promised,
    fairness: buildFairness(spec, actions),
    symmetric: selectSymmetricDomains(
      instance,
      symmetry ?? instance.options.symmetry ?? false,
      promised,
    ),
    ...buildBounds(instance),
    deadlock: shouldCheckDeadlock(instance, properties),
    terminal: spec.terminal,
  });
};

const declaresFairness = ({ fairness = {}, fairTogether = [] }: AnySpec): boolean =>
  Object.keys(fairness).length + fairTogether.length > 0;

/** Only a network that loses messages anyway may lose the newest when it is full. */
const validateLossyNetworks = (
  spec: AnySpec,
  variables: Variables,
  actions: readonly ModelAction[],
): void => {
  const lossy = actions
    .map(({ name }) => spec.actions[name])
    .filter(({ fault }: Untyped) => fault === "loses");
  for (const { name, schema } of variables) {
    if ((schema as NetworkSchema).whenFull !== "loseNewest") continue;
    if (lossy.some(({ upon }: Untyped) => findVariable(variables, upon)?.name === name)) continue;
    throw new SpecError(
      `${spec.name}.state.${name} loses the newest message when full, yet no action loses its messages. Add loses(${name}) to the actions, or leave whenFull out.`,
    );
  }
};

const validateOutOfReach = ({ target, spec, options }: Instance<AnySpec>): void => {
  const witnesses = Object.keys(spec.witnesses ?? {});
  for (const name of options.outOfReach ?? []) {
    if (!witnesses.includes(name))
      throw new SpecError(
        `${target}: outOfReach: unknown witness "${name}"; the witnesses are ${witnesses.join(", ") || "none"}.`,
      );
  }
};

const validateExpectedBreak = ({ target, spec, options }: Instance<AnySpec>): void => {
  const name = options.expect?.breaks;
  if (name === undefined || spec.properties.includes(name)) return;
  throw new SpecError(
    `${target}: expect.breaks: unknown property "${name}"; the properties are ${spec.properties.join(", ") || "none"}.`,
  );
};

const shouldCheckDeadlock = (
  { target, options }: Instance<AnySpec>,
  properties: readonly string[] | undefined,
): boolean => {
  const allowed = options.deadlockAllowed;
  if (properties === undefined) return allowed === undefined;
  if (!properties.includes(DEADLOCK)) return false;
  if (allowed === undefined) return true;
  throw new SpecError(
    `${target}: deadlock cannot be checked, because the instance allows it ("${allowed}").`,
  );
};
