// What a recipe puts into slots or takes out, told so that it can be compared with ids swapped.
import { getMessageSchema } from "../../../model/definition/message-schema.ts";
import type { Schema } from "../../../model/definition/schema.ts";
import { getPermutedValueKey } from "../../../model/symmetry/exchanged-text.ts";
import { IDENTITY_PERMUTATION } from "../../../model/symmetry/permutation.ts";
import { permuteValue } from "../../../model/symmetry/permuted-value.ts";
import type { DecisionLeaf, LeafOperation } from "../memo/decision-tree.ts";
import type { Swap } from "./swaps.ts";

export interface SlotsChange {
  readonly verb: LeafOperation["verb"];
  readonly schema: Schema;
  readonly value: unknown;
  readonly losesNewest: boolean;
  /** All bits of the slots. */
  readonly bits: Int32Array;
}

const NO_CHANGES: readonly SlotsChange[] = [];

export const listSlotChanges = (
  { operations }: DecisionLeaf,
  words: number,
): readonly SlotsChange[] =>
  operations.length === 0
    ? NO_CHANGES
    : operations.map(({ part: { schema }, verb, value, losesNewest, writes }) => {
        const bits = new Int32Array(words);
        for (const { word, mask } of writes) bits[word] |= mask;
        return {
          verb,
          schema: schema.kind === "set" ? schema.of : getMessageSchema(schema),
          value,
          losesNewest,
          bits,
        };
      });

export const swapChange = (change: SlotsChange, { permutation, mask }: Swap): SlotsChange => {
  const bits = new Int32Array(change.bits.length);
  mask(change.bits, bits);
  return { ...change, value: permuteValue(change.schema, change.value, permutation), bits };
};

/** In any order, unless the newest is lost where there is no room. */
export const changesToKey = (changes: readonly SlotsChange[]): string => {
  if (changes.length === 0) return "";
  const texts = changes.map(
    ({ verb, schema, value, bits }) =>
      `${verb} ${bits} ${getPermutedValueKey(schema, value, IDENTITY_PERMUTATION)}`,
  );
  return (changes.some(({ losesNewest }) => losesNewest) ? texts : texts.sort()).join("; ");
};
