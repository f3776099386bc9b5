// Draws the values of a handler's `choose`.
import { mapValues } from "../../../specs/language/generated.ts";
import { isOpaque } from "../../../specs/language/system/opaque.ts";
import { listValuesOf } from "../../../specs/language/types/domain.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import type { Untyped } from "../schema/schema.ts";
import { canonicalize } from "../schema/values.ts";
import { toOpaque } from "./json-text.ts";
import { toRealType } from "./real-types.ts";

/** A counter is chosen up to its bound, as in the check. */
const listChoices = memoizeByObject((type: Untyped): readonly unknown[] =>
  listValuesOf(type, "choose")
    .filter((value) => type.bound === undefined || typeof value !== "number" || value <= type.bound)
    .map((value) => canonicalize(toRealType(type), value)),
);

const TOKEN_DIGITS = 32;

const drawToken = (random: () => number): string =>
  Array.from({ length: TOKEN_DIGITS }, () => Math.floor(random() * 16).toString(16)).join("");

/** Returns one value of each type. An opaque value is a random string. */
export const drawChoices = (types: Untyped = {}, random: () => number): object =>
  Object.freeze(
    mapValues(types, (type) => {
      if (isOpaque(type)) return toOpaque(drawToken(random));
      const values = listChoices(type);
      return values[Math.floor(random() * values.length)];
    }),
  );
