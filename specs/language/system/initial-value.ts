// The values that the fields of a node start with.
import { mapValues } from "../generated.ts";
import { SpecError } from "../spec-error.ts";
import { isDeclaredPartial } from "../types/map-type.ts";
import type { Untyped } from "./definition.ts";
import { isOpaque } from "./opaque.ts";

/** Returns `given`, or else the first value of the type, in the form of a spec's `init`. */
export const getInitialValue = (type: Untyped, given?: Untyped): Untyped => {
  if (type.kind === "record") return mapValues(type.fields, (field, name) => getInitialValue(field, given?.[name]));
  if (given !== undefined) return given;
  if (isOpaque(type) || type.kind === "variants")
    throw new SpecError(`${type.title} has no first value. Make the field optional.`);
  switch (type.kind) {
    case "map":
      return isDeclaredPartial(type) ? () => null : () => getInitialValue(type.values);
    case "set":
    case "list":
      return [];
    case "optional":
      return null;
    case "tuple":
      return type.items.map((item: Untyped) => getInitialValue(item));
    default:
      return type.values[0];
  }
};
