import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { truth } from "../../../specs/language/truth.ts";
import { blamed } from "../semantics/blamed.ts";
import { domainText } from "../semantics/show.ts";
import { sourceSchema } from "../semantics/step-text.ts";
import type { Arguments, Fairness, Loose, ModelAction, Parameter } from "./model.ts";
import { isScalar, type Schema } from "./schema.ts";

/** What the spec says is fair, of the actions that its constants leave in. */
export const fairnessOf = (spec: AnySpec, actions: readonly ModelAction[]): readonly Fairness[] => [
  ...Object.entries<Loose>(spec.fairness ?? {}).flatMap(([name, fair]) => {
    const place = `${spec.name}.fairness`;
    const [action] = actionsNamed(place, spec, actions, [name]);
    return action === undefined || fair === undefined
      ? []
      : [ofOne(`${place}.${name}`, fair, action)];
  }),
  ...(spec.fairTogether ?? []).flatMap((fair: Loose, i: number) =>
    together(`${spec.name}.fairTogether[${i}]`, spec, actions, fair),
  ),
];

/** Those that these constants leave in. */
const actionsNamed = (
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

const ofOne = (place: string, fair: Loose, action: ModelAction): Fairness => {
  if (fair === "weak" || fair === "strong")
    return { kind: fair, actions: [{ action: action.index, by: [] }] };
  const { kind, names, where } = read(place, fair, ["where"], FORMS_OF_ONE);
  return {
    kind,
    actions: [{ action: action.index, by: parametersNamed(place, action, names) }],
    ...(where === undefined ? {} : { where: asked(place, (_, args) => where(args)) }),
  };
};

const together = (
  place: string,
  spec: AnySpec,
  actions: readonly ModelAction[],
  fair: Loose,
): Fairness[] => {
  const { kind, names, where } = read(place, fair, ["where", "each"], FORMS_TOGETHER);
  const { each = [] } = fair;
  if (!Array.isArray(each))
    throw new SpecError(`${place}.each: expected a list of parameters, for example each: ["n"].`);
  const own = actionsNamed(place, spec, actions, names);
  const members = own.map((action) => ({
    action: action.index,
    by: parametersNamed(place, action, each),
  }));
  each.forEach((name: string, i: number) => {
    const schemas = members.map(({ by }) => sourceSchema(by[i].source));
    const other = schemas.find((schema) => !isSame(schema, schemas[0]));
    if (other !== undefined)
      throw new SpecError(
        `${place}.each: the parameter "${name}" ranges over ${domainText(schemas[0])} in one action and over ${domainText(other)} in another. Actions that are fair for each "${name}" need the same domain.`,
      );
  });
  const nameOf = new Map(own.map(({ index, name }) => [index, name]));
  const counts = where && asked(place, (action, args) => where({ name: nameOf.get(action), args }));
  return members.length === 0
    ? []
    : [{ kind, actions: members, ...(counts === undefined ? {} : { where: counts }) }];
};

const isSame = (one: Schema, other: Schema): boolean =>
  isScalar(one) && isScalar(other) ? domainText(one) === domainText(other) : one === other;

const FORMS_OF_ONE = `"weak", "strong", { weak: [names of parameters] } or { strong: [...] }`;
const FORMS_TOGETHER = "{ weak: [names of actions] } or { strong: [...] }";

const read = (place: string, fair: Loose, others: readonly string[], forms: string) => {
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

const parametersNamed = (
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

const asked =
  (
    place: string,
    where: (action: number, args: Arguments) => unknown,
  ): NonNullable<Fairness["where"]> =>
  (action, args) =>
    blamed(
      () => `${place}.where`,
      "function",
      () => truth("it", where(action, args)),
    );
