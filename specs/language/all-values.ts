import type { Domain } from "./domain.ts";
import { createRecordInterner, createVariantInterner, internArray } from "./intern.ts";
import { SpecError } from "./spec-error.ts";
import type { ValueType } from "./type.ts";

type Fields = Readonly<Record<string, Enumerable>>;

/** The types whose values can be listed. Each kind has its own members. */
type Enumerable =
  | { readonly kind: "tuple"; readonly items: readonly Enumerable[] }
  | { readonly kind: "list"; readonly of: Enumerable; readonly atMost: number }
  | { readonly kind: "record"; readonly fields: Fields }
  | { readonly kind: "variants"; readonly shapes: Readonly<Record<string, Fields>> };

/** All values of a type, interned and in declared order. Of a record, these are all combinations of its fields. */
export const listAllValues = (type: ValueType<unknown>, atMost: number): readonly unknown[] => {
  const valuesOf = (of: Enumerable | Domain<unknown>): readonly unknown[] => {
    if (of !== undefined && "values" in of) return of.values;
    switch (of?.kind) {
      case "tuple":
        return rows(of.items).map(internArray);
      case "list":
        return Array.from({ length: of.atMost + 1 }, (_, length) => rows(Array(length).fill(of.of)))
          .flat()
          .map(internArray);
      case "record":
        return rows(Object.values(of.fields)).map(createRecordInterner(Object.keys(of.fields)));
      case "variants":
        return Object.entries(of.shapes).flatMap(([tag, fields]) =>
          rows(Object.values(fields)).map(createVariantInterner(of.shapes, tag)),
        );
      default:
        throw new SpecError(
          `expected a type of immutable values, got ${(of as { kind?: string } | undefined)?.kind ?? String(of)}`,
        );
    }
  };

  /** One value of each. */
  const rows = (items: readonly Enumerable[]): readonly unknown[][] =>
    items.reduce<unknown[][]>(
      (found, item) => {
        const values = valuesOf(item);
        if (found.length * values.length > atMost) throw new SpecError(`more than ${atMost.toLocaleString("en")} values`);
        return found.flatMap((row) => values.map((value) => [...row, value]));
      },
      [[]],
    );

  return valuesOf(type as unknown as Enumerable);
};
