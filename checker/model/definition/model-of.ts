import type { Instance } from "../../../specs/language/instance.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { buildActions } from "./actions.ts";
import { buildBounds } from "./bounds.ts";
import { buildFairness } from "./fairness-of.ts";
import { listInitialStates } from "./initial-states.ts";
import { validateMemberTypes } from "./kinds.ts";
import { validateMemberNames } from "./members.ts";
import type { Model, ModelAction, Untyped } from "./model.ts";
import { buildProperties, DEADLOCK } from "./properties.ts";
import type { NetworkSchema } from "./schema.ts";
import { selectSymmetricDomains } from "./symmetric-of.ts";
import { buildVariables, findVariable, type Variables } from "./variables.ts";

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
  const variables = buildVariables(spec);
  const actions = buildActions(spec, variables);
  validateLossyNetworks(spec, variables, actions);
  validateOutOfReach(instance);
  validateExpectedBreak(instance);
  const selected = buildProperties(spec, properties);
  const fairRefinements = instance.options.fairRefinement
    ? selected.refinements.filter(({ of }) => declaresFairness(of.spec))
    : [];
  const promised = { ...selected, fairRefinements };
  return {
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
  };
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
