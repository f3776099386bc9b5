// The steps of a transaction, as they are recorded: `["r", key, value]`, `["w", key, value]`, `["append", key, element]`.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Json } from "../../result.ts";
import { type Operation, toCanonicalText } from "../operation.ts";

export interface TransactionStep {
  readonly does: "read" | "write";
  readonly key: string;
  readonly value: Json;
}

const STEP_KINDS: Readonly<
  Record<string, { readonly does: TransactionStep["does"]; readonly only?: string }>
> = {
  r: { does: "read" },
  read: { does: "read" },
  w: { does: "write", only: "rw-register" },
  write: { does: "write", only: "rw-register" },
  append: { does: "write", only: "list-append" },
};

/** A transaction with a `key` of its own runs on a separate store, so that key becomes part of the keys of its steps. */
export const parseSteps = (
  { key: store, value, lines, outcome }: Operation,
  model: string,
  place: (line: number) => string,
): TransactionStep[] => {
  const at = place(lines.at(-1) ?? 0);
  if (!Array.isArray(value))
    throw new SpecError(
      `${at}: the value of a txn is ${toCanonicalText(value)}. Give a list of its steps.`,
    );
  return value.map((step: Json): TransactionStep => {
    const known = Array.isArray(step) && step.length >= 2 ? STEP_KINDS[String(step[0])] : undefined;
    if (!known || (known.only ?? model) !== model)
      throw new SpecError(
        `${at}: ${toCanonicalText(step)} is no step of a ${model}. Steps are ["r", key, value] and ${model === "list-append" ? '["append", key, element]' : '["w", key, value]'}.`,
      );
    const [, key, given = null] = step as readonly Json[];
    if (
      model === "list-append" &&
      known.does === "read" &&
      outcome === "ok" &&
      given !== null &&
      !Array.isArray(given)
    )
      throw new SpecError(
        `${at}: ${toCanonicalText(step)} reads no list. Give the whole list, or null where there is none.`,
      );
    return {
      does: known.does,
      key: toCanonicalText(store === undefined ? key : [store, key]),
      value: given,
    };
  });
};
