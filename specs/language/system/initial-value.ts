// The values that the fields of a node start with.
import { mapValues } from "../generated.ts";
import { SpecError } from "../spec-error.ts";
import { isDeclaredPartial } from "../types/map-type.ts";
import type { Untyped } from "./definition.ts";
import { isOpaque } from "./opaque.ts";

/** Returns `given`, or else the first value of the type, in the form of a spec's `init`. `location` is for errors. */
export const getInitialValue = (type: Untyped, given?: Untyped, location = "a field"): Untyped => {
  if (type.kind === "record")
    return mapValues(type.fields, (field, name) => getInitialValue(field, given?.[name], `${location}.${name}`));
  if (given !== undefined) return given;
  if (type.isInstant) return 0;
  if (isOpaque(type) || type.kind === "variants")
    throw new SpecError(
      `${location}: ${type.title} has no first value. Write optional(…) around it${isOpaque(type) ? "" : ", or give it one under init"}.`,
    );
  switch (type.kind) {
    case "map": {
      if (isDeclaredPartial(type)) return () => null;
      const entry = getInitialValue(type.values, undefined, `${location}[…]`);
      return () => entry;
    }
    case "set":
    case "list":
      return [];
    case "optional":
      return null;
    case "tuple":
      return type.items.map((item: Untyped) => getInitialValue(item, undefined, location));
    default:
      return type.values[0];
  }
};
