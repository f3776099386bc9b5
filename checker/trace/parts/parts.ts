import type { QuantifierResult } from "../../../specs/language/quantify.ts";
import type { Model, Untyped } from "../../model/definition/model.ts";
import type { Schema } from "../../model/definition/schema.ts";
import type { Part } from "../../result.ts";
import { recordQuantifiers } from "../because.ts";
import type { EvaluationScope, KnownValue } from "./evaluation.ts";
import { parseFunction } from "./expression.ts";
import { findFalsePart } from "./false-part.ts";
import { type PropertyRead, trackReads } from "./reads.ts";

export interface FalseParts {
  /** Which part of the property is false. */
  readonly inProperty: Part | undefined;
  /** The same of a quantifier's predicate, asked of one after the other, the outer ones first. */
  readonly inQuantifier: (told: QuantifierResult) => Part | undefined;
}

/** Tells which part of a property of states is false in a state, and which values are in it. */
export const findFalseParts = (
  { variables }: Model,
  holds: Untyped,
  state: Untyped,
): FalseParts => {
  const reads: PropertyRead[] = [];
  const told = recordQuantifiers(() => holds(trackReads(state, reads)));
  const fields = Object.fromEntries(variables.map(({ name, schema }) => [name, schema]));
  const names = new Map<string, KnownValue>();
  const declare = (predicate: unknown, known: KnownValue) => {
    const [name] = parseFunction(String(predicate))?.parameters ?? [];
    if (name !== undefined) names.set(name, known);
  };
  declare(holds, { value: state, schema: { kind: "record", fields } satisfies Schema });
  const scope: EvaluationScope = { names, quantifiers: told, reads };
  return {
    inProperty: ignoreErrors(() => findFalsePart(holds, scope)),
    inQuantifier: (one) => {
      if (one.because.length !== 1) return undefined;
      declare(one.predicate, { value: one.because[0] });
      // The reads of one call cannot be told from those of another.
      const isFalse = one.quantifier === "every" && one.result === false;
      return isFalse
        ? ignoreErrors(() =>
            findFalsePart(one.predicate, {
              ...scope,
              quantifiers: recordQuantifiers(() => (one.predicate as Untyped)(one.because[0])),
              reads: [],
            }),
          )
        : undefined;
    },
  };
};

/** No report fails for want of a detail. */
const ignoreErrors = <T>(find: () => T): T | undefined => {
  try {
    return find();
  } catch {
    return undefined;
  }
};
