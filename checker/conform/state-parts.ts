// A spec's state cut into the parts that can be observed one by one, each with its path.

import { formatScalar } from "../model/schema/format.ts";
import {
  isDense,
  isScalar,
  type ScalarSchema,
  type Schema,
  type VariantsSchema,
} from "../model/schema/schema.ts";

/** A part of a state: one that is compared as a whole, or one whose parts are looked at one by one. */
export interface StatePart {
  /** `rm[rm1].state`. */
  readonly path: string;
  /** The path without its keys, by which like parts are counted together: `rm[].state`. */
  readonly field: string;
  /** The way to it from the whole. */
  readonly at: readonly PropertyKey[];
  readonly schema: Schema;
  readonly kind: "whole" | "record" | "map" | "variants";
  /** By field or by key; of a variants value those of each type, by type. */
  readonly parts: readonly (readonly [key: PropertyKey, part: StatePart])[];
  readonly shapes: ReadonlyMap<string, readonly (readonly [key: PropertyKey, part: StatePart])[]>;
}

type FieldSchemas = Readonly<Record<string, Schema>>;
/** The fields of all that lies within, each once: `rm[].state`. */
export const listFields = ({ kind, field, parts, shapes }: StatePart): readonly string[] =>
  kind === "whole"
    ? [field]
    : [
        ...new Set(
          [...parts, ...[...shapes.values()].flat()].flatMap(([, part]) => listFields(part)),
        ),
      ];

type PartLocation = Pick<StatePart, "path" | "field" | "at">;

const NO_SHAPES: StatePart["shapes"] = new Map();

/** Fields that are observed together, as the variables of a state and the arguments of an action are. */
export const splitIntoParts = (fields: FieldSchemas): StatePart =>
  buildRecordPart(
    { path: "", field: "", at: [] },
    { kind: "record", fields },
    Object.entries(fields),
  );

const buildPart = (place: PartLocation, schema: Schema): StatePart => {
  if (isScalar(schema)) return { ...place, schema, kind: "whole", parts: [], shapes: NO_SHAPES };
  switch (schema.kind) {
    case "record":
    case "ghost":
      return buildRecordPart(place, schema, Object.entries(schema.fields));
    case "map": {
      const parts = schema.keys.values.map((key) => {
        const name = formatScalar(schema.keys, key);
        const at = isDense(schema.keys) ? (key as number) : String(key);
        const inside = {
          path: `${place.path}[${name}]`,
          field: `${place.field}[]`,
          at: [...place.at, at],
        };
        return [key as PropertyKey, buildPart(inside, schema.values)] as const;
      });
      return { ...place, schema, kind: "map", parts, shapes: NO_SHAPES };
    }
    case "variants":
      return buildVariantsPart(place, schema);
    default:
      return { ...place, schema, kind: "whole", parts: [], shapes: NO_SHAPES };
  }
};

const locateField = ({ path, field, at }: PartLocation, name: string): PartLocation =>
  path === ""
    ? { path: name, field: name, at: [name] }
    : { path: `${path}.${name}`, field: `${field}.${name}`, at: [...at, name] };

const buildRecordPart = (
  place: PartLocation,
  schema: Schema,
  fields: readonly (readonly [string, Schema])[],
): StatePart => ({
  ...place,
  schema,
  kind: "record",
  parts: fields.map(([name, of]) => [name, buildPart(locateField(place, name), of)]),
  shapes: NO_SHAPES,
});

/** The type of a message or another tagged value is a part of its own, and so is each field of each type. */
const buildVariantsPart = (place: PartLocation, schema: VariantsSchema): StatePart => {
  const whole = (name: string, of: Schema): StatePart => ({
    ...locateField(place, name),
    schema: of,
    kind: "whole",
    parts: [],
    shapes: NO_SHAPES,
  });
  const types = Object.keys(schema.shapes);
  const tag: ScalarSchema = { kind: "oneOf", title: `oneOf(${types.join(", ")})`, values: types };
  const shapes = Object.entries(schema.shapes).map(
    ([type, fields]) =>
      [type, Object.entries(fields).map(([name, of]) => [name, whole(name, of)] as const)] as const,
  );
  return {
    ...place,
    schema,
    kind: "variants",
    parts: [["type", whole("type", tag)]],
    shapes: new Map(shapes),
  };
};
