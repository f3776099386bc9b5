import { requireBoolean } from "../../../specs/language/predicate.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { callSpec } from "../call-spec.ts";
import { formatSchema } from "../schema/format.ts";
import type { Untyped } from "../schema/schema.ts";
import { isScalar, type Schema } from "../schema/schema.ts";
import type { Arguments, FairnessConstraint, ModelAction, Parameter } from "./model.ts";
import { getParameterSchema } from "./model.ts";

/** What the spec says is fair, of the actions that its constants leave in. */
export const buildFairness = (
  spec: AnySpec,
  actions: readonly ModelAction[],
): readonly FairnessConstraint[] => [
  ...Object.entries<Untyped>(spec.fairness ?? {}).flatMap(([name, fair]) => {
    const place = `${spec.name}.fairness`;
    const [action] = findActions(place, spec, actions, [name]);
    return action === undefined || fair === undefined
      ? []
      : [buildActionFairness(`${place}.${name}`, fair, action)];
  }),
  ...(spec.fairTogether ?? []).flatMap((fair: Untyped, i: number) =>
    buildJointFairness(`${spec.name}.fairTogether[${i}]`, spec, actions, fair),
  ),
];

/** Those that these constants leave in. */
const findActions = (
  place: string,
  spec: AnySpec,
  actions: readonly ModelAction[],
  names: readonly string[],
): ModelAction[] => {
  const stranger = names.find((name) => !Object.hasOwn(spec.actions, name));
  if (stranger !== undefined)
    throw new SpecError(
      `${place}: unknown action "${stranger}"; the actions are ${Object.keys(spec.actions).join(", ")}.`,
    );
  return actions.filter(({ name }) => names.includes(name));
};

const buildActionFairness = (
  place: string,
  fair: Untyped,
  action: ModelAction,
): FairnessConstraint => {
  if (fair === "weak" || fair === "strong")
    return { kind: fair, actions: [{ action: action.index, by: [] }] };
  const { kind, names, where } = parseFairness(place, fair, ["where"], ACTION_FAIRNESS_SYNTAX);
  return {
    kind,
    actions: [{ action: action.index, by: findParameters(place, action, names) }],
    ...(where === undefined ? {} : { where: wrapStepFilter(place, (_, args) => where(args)) }),
  };
};

const buildJointFairness = (
  place: string,
  spec: AnySpec,
  actions: readonly ModelAction[],
  fair: Untyped,
): FairnessConstraint[] => {
  const { kind, names, where } = parseFairness(
    place,
    fair,
    ["where", "each"],
    JOINT_FAIRNESS_SYNTAX,
  );
  const { each = [] } = fair;
  if (!Array.isArray(each))
    throw new SpecError(`${place}.each: expected a list of parameters, for example each: ["n"].`);
  const own = findActions(place, spec, actions, names);
  const members = own.map((action) => ({
    action: action.index,
    by: findParameters(place, action, each),
  }));
  each.forEach((name: string, i: number) => {
    const schemas = members.map(({ by }) => getParameterSchema(by[i].source));
    const other = schemas.find((schema) => !isSameDomain(schema, schemas[0]));
    if (other !== undefined)
      throw new SpecError(
        `${place}.each: the parameter "${name}" ranges over ${formatSchema(schemas[0])} in one action and over ${formatSchema(other)} in another. Actions that are fair for each "${name}" need the same domain.`,
      );
  });
  const nameOf = new Map(own.map(({ index, name }) => [index, name]));
  const counts =
    where && wrapStepFilter(place, (action, args) => where({ name: nameOf.get(action), args }));
  return members.length === 0
    ? []
    : [{ kind, actions: members, ...(counts === undefined ? {} : { where: counts }) }];
};

const isSameDomain = (one: Schema, other: Schema): boolean =>
  isScalar(one) && isScalar(other) ? formatSchema(one) === formatSchema(other) : one === other;

const ACTION_FAIRNESS_SYNTAX = `"weak", "strong", { weak: [names of parameters] } or { strong: [...] }`;
const JOINT_FAIRNESS_SYNTAX = "{ weak: [names of actions] } or { strong: [...] }";

const parseFairness = (place: string, fair: Untyped, others: readonly string[], forms: string) => {
  const wrong = () => new SpecError(`${place}: expected ${forms}.`);
  if (typeof fair !== "object" || fair === null) throw wrong();
  const [kind, ...more] = Object.keys(fair).filter((name) => !others.includes(name));
  if ((kind !== "weak" && kind !== "strong") || more.length > 0 || !Array.isArray(fair[kind]))
    throw wrong();
  const { where } = fair;
  if (where !== undefined && typeof where !== "function")
    throw new SpecError(`${place}.where: expected a function that returns true or false.`);
  return { kind, names: fair[kind] as readonly string[], where } as const;
};

const findParameters = (
  place: string,
  { name: action, parameters }: ModelAction,
  names: readonly string[],
): Parameter[] =>
  names.map((name) => {
    const parameter = parameters.find((one) => one.name === name);
    if (parameter) return parameter;
    const there = parameters.map((one) => one.name).join(", ") || "none";
    throw new SpecError(
      `${place}: ${action} has no parameter "${name}"; the parameters are ${there}.`,
    );
  });

const wrapStepFilter =
  (
    place: string,
    where: (action: number, args: Arguments) => unknown,
  ): NonNullable<FairnessConstraint["where"]> =>
  (action, args) =>
    callSpec(
      () => `${place}.where`,
      "function",
      () => requireBoolean("it", where(action, args)),
    );
