// A parameter may list the author's own objects. Those that can meet an equal value are interned, so that === finds them equal.
// The others stay as they are, so that the author can still compare an argument with the constant that it came from. Interned
// values are also put in place of the originals in the author's array and objects, so that `array.indexOf(argument)` still works.
import { createRecordInterner, internArray, isInterned } from "../../../specs/language/intern.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import { isScalar, type Schema } from "../schema/schema.ts";
import { matchesSchema } from "../schema/type-check.ts";
import type { Variables } from "../schema/variables.ts";
import type { ModelAction, Parameter } from "./model.ts";

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** The value and all objects in it. */
const objectsIn = (value: unknown): object[] =>
  isObject(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

const internDeeply = (value: unknown, optionalFields: readonly string[]): unknown => {
  if (!isObject(value) || isInterned(value)) return value;
  const parts = Object.values(value).map((part) => internDeeply(part, optionalFields));
  if (Array.isArray(value)) return internArray(parts);
  const { type, ...others } = value as Record<string, unknown>;
  if (typeof type !== "string")
    return createRecordInterner(Object.keys(value), undefined, optionalFields)(parts);
  const names = Object.keys(others);
  return createRecordInterner(
    names,
    type,
    optionalFields,
  )(names.map((name) => internDeeply(others[name], optionalFields)));
};

const listedValues = ({ source }: Parameter): readonly unknown[] =>
  source.kind === "domain" && source.domain.kind === "listed" ? source.values : [];

/** For each array of the author's, the objects that interned values have replaced in it. Several models may share an array. */
const originalsIn = memoizeByObject((_: readonly unknown[]) => new Map<unknown, object>());

/** The actions, with those listed objects interned that the state or another parameter can hold as well. */
export const internListedArguments = (
  actions: readonly ModelAction[],
  variables: Variables,
): readonly ModelAction[] => {
  const parameters = actions.flatMap((action) => action.parameters);
  const objects = new Set(parameters.flatMap(listedValues).flatMap(objectsIn));
  if (objects.size === 0) return actions;
  const types = objectTypesOf(variables, parameters);
  const fieldNames = [
    ...new Set(
      [...objects].flatMap((object) => (Array.isArray(object) ? [] : Object.keys(object))),
    ),
  ];
  const interned = new Map(
    [...objects].map((object) => [object, internDeeply(object, fieldNames)]),
  );
  const twins = new Map<unknown, number>();
  for (const value of interned.values()) twins.set(value, (twins.get(value) ?? 0) + 1);
  const canMeetEqual = (object: object) =>
    twins.get(interned.get(object))! > 1 || types.some((type) => matchesSchema(type, object));

  /** Interns the parts that need it, in place. Returns false if the object itself has to be replaced. */
  const keep = (object: object): boolean =>
    isInterned(object) ||
    (!canMeetEqual(object) &&
      Object.entries(object).every(
        ([name, part]) =>
          !isObject(part) || keep(part) || Reflect.set(object, name, interned.get(part)),
      ));

  const internParameter = (parameter: Parameter): Parameter => {
    const { source } = parameter;
    if (source.kind !== "domain" || source.array === undefined) return parameter;
    const { array } = source;
    const originals = originalsIn(array);
    const values = source.values.map((value) => {
      if (!isObject(value) || keep(value)) return value;
      originals.set(interned.get(value), value);
      if (array.includes(value)) Reflect.set(array, array.indexOf(value), interned.get(value));
      return interned.get(value);
    });
    if (originals.size === 0) return parameter;
    const distinct = [...new Set(values)];
    const domain = { ...source.domain, values: distinct } as Schema;
    return { ...parameter, source: { ...source, domain, values: distinct, originals } };
  };
  const result = actions.map((action) => ({
    ...action,
    parameters: action.parameters.map(internParameter),
  }));
  for (const object of objects) Object.freeze(object);
  return result;
};

/** The types of all immutable objects that a variable or a parameter of this type can hold. */
const objectTypesIn = (schema: Schema, isElement: boolean): Schema[] => {
  const inFields = (fields: object, areElements = true) =>
    Object.values(fields).flatMap((of) => objectTypesIn(of, areElements));
  if (isScalar(schema))
    return schema.kind === "subsets" ? [schema] : schema.of ? objectTypesIn(schema.of, true) : [];
  const itself = isElement ? [schema] : [];
  switch (schema.kind) {
    case "tuple":
      return [schema, ...inFields(schema.items)];
    case "variants":
    case "network":
      return [
        { kind: "variants", shapes: schema.shapes },
        ...Object.values(schema.shapes).flatMap((fields) => inFields(fields)),
      ];
    case "list":
    case "set":
      return [...itself, ...objectTypesIn(schema.of, true)];
    case "map":
      return objectTypesIn(schema.values, false);
    default:
      return [...itself, ...inFields(schema.fields, isElement)];
  }
};

const objectTypesOf = (variables: Variables, parameters: readonly Parameter[]): Schema[] => [
  ...variables.flatMap(({ schema }) => objectTypesIn(schema, false)),
  ...parameters.flatMap(({ source }) =>
    source.kind === "drawn"
      ? []
      : objectTypesIn(source.kind === "from" ? source.of : source.domain, true),
  ),
];
