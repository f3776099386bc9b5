import { formatTypeName } from "../../../specs/language/domain.ts";
import type { Fault } from "../../../specs/language/fault.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { rejectUnknownMembers } from "../../../specs/language/unknown-members.ts";
import type { Untyped } from "../schema/schema.ts";
import { isScalar, type NetworkSchema, type ScalarSchema } from "../schema/schema.ts";
import { findVariable, type Variables } from "../schema/variables.ts";
import type { GuardCondition, ModelAction, Parameter, ParameterSource } from "./model.ts";
import { createListedDomain, resolveDomain } from "./parameter-domains.ts";

/** The spec's actions in declared order, without the optional ones that these constants leave out. */
export const buildActions = (spec: AnySpec, variables: Variables): readonly ModelAction[] => {
  const kept = Object.entries<Untyped>(spec.actions).filter(([, action]) => action.when !== false);
  if (kept.length === 0) throw new SpecError(`${spec.name} has no actions.`);
  return kept.map(([name, action], index) =>
    buildAction(`${spec.name}.${name}`, name, index, action, variables),
  );
};

const buildAction = (
  place: string,
  name: string,
  index: number,
  action: Untyped,
  variables: Variables,
): ModelAction => {
  if (typeof action.effect !== "function")
    throw new SpecError(`${place} has no effect. Give it one: effect: (s, args) => { ... }.`);
  const upon = findFaultVariable(place, action, variables);
  const parameters = Object.entries<Untyped>(action.params ?? {}).map(([param, given]) => ({
    name: param,
    source: buildParameterSource(`${place}: parameter ${param}`, given, variables),
  }));
  return {
    name,
    index,
    environment: action.environment === true,
    upon,
    parameters,
    conditions: buildConditions(place, action.guard),
    effect: action.effect,
    by: validateActor(place, action.by, parameters),
  };
};

const formatVariableNames = (variables: Variables): string =>
  variables.map(({ name }) => name).join(", ");

const buildParameterSource = (
  place: string,
  given: Untyped,
  variables: Variables,
): ParameterSource => {
  if (given?.kind === "drawn") {
    const variable = findVariable(variables, given.network);
    if (!variable)
      throw new SpecError(
        `${place} is drawn from a network that is no variable of the spec; its variables are ${formatVariableNames(variables)}.`,
      );
    const network = variable.schema as NetworkSchema;
    if (given.tag !== undefined && !Object.hasOwn(network.shapes, given.tag)) {
      throw new SpecError(
        `${place}: ${variable.name} has no message type ${given.tag}; the types are ${Object.keys(network.shapes).join(", ")}.`,
      );
    }
    return { kind: "drawn", variable: variable.name, network, tag: given.tag };
  }
  if (typeof given?.from === "function" && isDomain(given.of)) {
    rejectUnknownMembers(place, given, ["of", "from"]);
    return { kind: "from", of: given.of, from: given.from };
  }
  if (Array.isArray(given))
    return { kind: "domain", ...createListedDomain(place, given), array: given };
  const domain = resolveDomain(place, given);
  if (domain !== undefined) return { kind: "domain", ...domain };
  throw new SpecError(
    `${place} has no domain. Give a domain, an array of values, network.any(type), or { of: a domain, from: a function of the state }.`,
  );
};

const isDomain = (given: Untyped): given is ScalarSchema =>
  typeof given === "object" && given !== null && isScalar(given) && Array.isArray(given.values);

/** A fault's recipes are given the variable it acts upon. */
const findFaultVariable = (
  place: string,
  action: Partial<Fault<unknown>>,
  variables: Variables,
): string | undefined => {
  if (action.upon === undefined) return undefined;
  const variable = findVariable(variables, action.upon);
  if (variable) return variable.name;
  if (action.upon.kind === "ids")
    throw new SpecError(
      `${place}: ${action.fault} acts upon the ids ${formatTypeName(action.upon)}. Give it the map of the state: const map = mapOf(the ids, record({ ... })), declared before the spec, and both state: { map } and ${action.fault}(map, ...).`,
    );
  throw new SpecError(
    `${place}: ${action.fault} acts upon a ${action.upon.kind} that is no variable of the spec; its variables are ${formatVariableNames(variables)}. Name the ${action.upon.kind} in state, or leave the fault out.`,
  );
};

const buildConditions = (place: string, guard: Untyped): readonly GuardCondition[] => {
  if (guard === undefined) return [];
  if (typeof guard === "function") return [{ name: undefined, holds: guard }];
  return Object.entries<Untyped>(guard).map(([name, holds]) => {
    if (typeof holds !== "function")
      throw new SpecError(
        `${place}.guard.${name}: expected a function that returns true or false.`,
      );
    return { name, holds };
  });
};

const validateActor = (
  place: string,
  by: Untyped,
  parameters: readonly Parameter[],
): ModelAction["by"] => {
  if (by === undefined || typeof by === "function" || parameters.some(({ name }) => name === by))
    return by;
  throw new SpecError(
    `${place}: by: unknown parameter "${String(by)}"; the parameters are ${parameters.map(({ name }) => name).join(", ") || "none"}.`,
  );
};
