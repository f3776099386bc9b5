// Values that were not observed: what was is changed a little, to see whether anybody notices.
import { getMessageSchema } from "../model/definition/message-schema.ts";
import type { Untyped } from "../model/definition/model.ts";
import { isScalar, type Schema } from "../model/definition/schema.ts";
import { getValueKey } from "../model/semantics/key-of.ts";

/** Another value of the schema, in the form in which a view gives it; undefined where there is none, or none is known. */
export const perturbValue = (schema: Schema, value: Untyped, salt: number): unknown => {
  if (isScalar(schema)) return pickOther(schema.values, value, salt);
  switch (schema.kind) {
    case "tuple":
      return findFirstChange(schema.items.length, salt, (i) =>
        replaceItem(value, i, perturbValue(schema.items[i], value[i], salt)),
      );
    case "record":
    case "ghost":
      return perturbFields(schema.fields, value, salt);
    case "variants":
      return (
        perturbFields(schema.shapes[value.type], value, salt) ??
        perturbVariantType(schema.shapes, value.type, salt)
      );
    case "list":
      return perturbList(schema.of, schema.atMost, value, salt);
    case "set":
      return perturbMembers(schema.of, [...value], salt);
    case "network":
      return perturbMembers(getMessageSchema(schema), [...value], salt);
    case "map":
      return undefined;
  }
};

/** Some value of the schema. */
const pickValue = (schema: Schema, salt: number): unknown => {
  if (isScalar(schema)) return schema.values[salt % Math.max(schema.values.length, 1)];
  switch (schema.kind) {
    case "tuple":
      return schema.items.map((item) => pickValue(item, salt));
    case "record":
    case "ghost":
      return pickFields(schema.fields, salt);
    case "variants": {
      const types = Object.keys(schema.shapes);
      const type = types[salt % types.length];
      return { type, ...pickFields(schema.shapes[type], salt) };
    }
    default:
      return [];
  }
};

type FieldSchemas = Readonly<Record<string, Schema>>;

const pickFields = (fields: FieldSchemas, salt: number): Record<string, unknown> =>
  Object.fromEntries(Object.entries(fields).map(([name, of]) => [name, pickValue(of, salt)]));

const pickOther = (values: readonly unknown[], value: unknown, salt: number): unknown => {
  const others = values.filter((other) => other !== value);
  return others[salt % Math.max(others.length, 1)];
};

/** The first place, from the salt's on, at which something else is possible. */
const findFirstChange = (
  size: number,
  salt: number,
  changedAt: (i: number) => unknown,
): unknown => {
  for (let i = 0; i < size; i++) {
    const changed = changedAt((i + salt) % size);
    if (changed !== undefined) return changed;
  }
  return undefined;
};

const replaceItem = (items: readonly unknown[], i: number, other: unknown): unknown =>
  other === undefined ? undefined : items.toSpliced(i, 1, other);

const perturbFields = (fields: FieldSchemas, value: Untyped, salt: number): unknown => {
  const names = Object.keys(fields);
  return findFirstChange(names.length, salt, (i) => {
    const other = perturbValue(fields[names[i]], value[names[i]], salt);
    return other === undefined ? undefined : { ...value, [names[i]]: other };
  });
};

const perturbVariantType = (
  shapes: Readonly<Record<string, FieldSchemas>>,
  type: string,
  salt: number,
): unknown => {
  const other = pickOther(Object.keys(shapes), type, salt) as string | undefined;
  return other === undefined ? undefined : { type: other, ...pickFields(shapes[other], salt) };
};

const perturbList = (
  of: Schema,
  atMost: number,
  value: readonly unknown[],
  salt: number,
): unknown => {
  if (value.length > 0 && (salt % 2 === 0 || value.length >= atMost)) return value.slice(0, -1);
  const more = value.length < atMost ? pickValue(of, salt) : undefined;
  return more === undefined ? undefined : [...value, more];
};

/** One member less, or one more; which of them, the salt says. */
const perturbMembers = (of: Schema, members: readonly unknown[], salt: number): unknown => {
  if (members.length > 0 && salt % 2 === 0)
    return members.toSpliced((salt >> 1) % members.length, 1);
  const more = pickValue(of, salt);
  if (
    more !== undefined &&
    !members.some((member) => getValueKey(of, member) === getValueKey(of, more))
  )
    return [...members, more];
  return members.length > 0 ? members.slice(0, -1) : undefined;
};
