// Emits the code that reads and writes bit fields, and converts between their ranks and values.
// That code sees both states as one array, `WORDS`.

import { isObject } from "../../../model/effects/checked-writes.ts";
import { isScalar } from "../../../model/schema/schema.ts";
import type { BitField } from "../../compiled/state/encoding/bit-fields.ts";
import { MAX_WORDS } from "../../compiled/state/encoding/words.ts";
import type { TwinCoder } from "../runtime/coders.ts";
import type { Place } from "../runtime/places.ts";
import { isPrimitiveType, writePrimitiveRank } from "../runtime/rank-source.ts";
import type { Emitter } from "./emitter.ts";
import { refuse } from "./refusals.ts";
import { type Computed, constant, isNumeral, isPrimitiveConstant, type Value } from "./values.ts";

interface Position {
  readonly word: string;
  /** A shift uses only the lowest five bits of this. */
  readonly shift: string;
  readonly mask: number;
}

const locate = (
  out: Emitter,
  place: Place,
  fields: readonly BitField[],
  index: string,
): Position => {
  const firstWord = place.isBefore ? MAX_WORDS : 0;
  const bits = fields.map(({ word, shift }) => 32 * (firstWord + word) + shift);
  const bit = out.lookUp(bits, index);
  const mask = 2 ** fields[0].width - 1;
  return isNumeral(bit)
    ? { word: String(Number(bit) >> 5), shift: String(Number(bit) & 31), mask }
    : { word: `${bit} >> 5`, shift: bit, mask };
};

/** Reads `fields[index]`. All the fields have one width. */
export const readBits = (
  out: Emitter,
  place: Place,
  fields: readonly BitField[],
  index: string,
): string => {
  if (!fields[0]?.width) return "0";
  const { word, shift, mask } = locate(out, place, fields, index);
  // A signed shift never leaves the small integers.
  return out.save(`WORDS[${word}] >> ${shift} & ${mask}`);
};

export const writeBits = (
  out: Emitter,
  place: Place,
  fields: readonly BitField[],
  index: string,
  rank: string,
): void => {
  if (!fields[0]?.width) return;
  const { word, shift, mask } = locate(out, place, fields, index);
  out.emit(`WORDS[${word}] = WORDS[${word}] & ~(${mask} << ${shift}) | ${rank} << ${shift};`);
};

/** Returns code for `index * count + offset`. */
export const toFlatIndex = (out: Emitter, index: string, count: number, offset: string): string => {
  if (isNumeral(index) && isNumeral(offset)) return String(Number(index) * count + Number(offset));
  return index === "0" ? offset : out.save(`${index} * ${count} + ${offset}`);
};

/** Returns `values[rank]`. The values must be distinct. */
export const pickValue = (out: Emitter, values: readonly unknown[], rank: string): Computed => {
  const known = { kind: "computed", domain: values, rank } as const;
  if (values.length === 2 && values[0] === false && values[1] === true)
    return { ...known, code: `(${rank} === 1)`, type: "boolean" };
  const first = values[0] as number;
  if (Number.isInteger(first) && values.every((value, i) => Object.is(value, first + i)))
    return { ...known, code: first === 0 ? rank : `(${rank} + ${first})`, type: "primitive" };
  const type = values.some(isObject) ? undefined : "primitive";
  return { ...known, code: `${out.toCode(constant(values))}[${rank}]`, type };
};

/** Returns `values[index]`, where a value may come twice. Its index is then no rank. */
export const pickItem = (out: Emitter, values: readonly unknown[], index: string): Computed => {
  const item = pickValue(out, values, index);
  const areDistinct = new Set(values).size === values.length && !values.includes(Number.NaN);
  return areDistinct ? item : { kind: "computed", code: item.code, type: item.type };
};

export const decodeRank = (out: Emitter, coder: TwinCoder, rank: string): Computed => {
  const { schema } = coder;
  if (isScalar(schema) && isPrimitiveType(schema)) return pickValue(out, schema.values, rank);
  const decode = `${out.refer(coder)}.decode(${rank})`;
  return out.compute(coder.table ? `${out.refer(coder.table)}[${rank}] ?? ${decode}` : decode);
};

/** Returns the rank that a value is known to have in a type of primitives. */
const findKnownRank = (coder: TwinCoder, value: Value): string | undefined => {
  const { schema } = coder;
  if (!isScalar(schema) || !isPrimitiveType(schema)) return undefined;
  if (value.kind === "constant" && isPrimitiveConstant(value))
    return String(coder.rank(value.value));
  if (value.kind !== "computed" || value.domain === undefined) return undefined;
  const { domain } = value;
  const isPrefix = domain === schema.values || domain.every((one, i) => one === schema.values[i]);
  return isPrefix && domain.length <= schema.values.length ? value.rank : undefined;
};

/** Returns code for the rank of a value in a narrow type, which is -1 outside the domain. */
export const toRank = (out: Emitter, coder: TwinCoder, value: Value, isStored = false): string => {
  const known = findKnownRank(coder, value);
  if (known !== undefined) return known;
  const code = isStored ? out.toStored(value) : out.toCode(value, true);
  return out.save(writePrimitiveRank(coder.schema, code) ?? `${out.refer(coder.rank)}(${code})`);
};

/** Like `toRank`, but bails outside the domain. */
export const toValidRank = (
  out: Emitter,
  coder: TwinCoder,
  value: Value,
  isStored = false,
): string => {
  const known = findKnownRank(coder, value);
  if (known === "-1") refuse("a value is outside its domain");
  if (known !== undefined) return known;
  const rank = toRank(out, coder, value, isStored);
  out.bailIf(`${rank} < 0`);
  return rank;
};
