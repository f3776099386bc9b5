import type { QuantifierResult } from "../../../specs/language/quantify.ts";
import type { Model, Untyped } from "../../model/definition/model.ts";
import type { Schema } from "../../model/definition/schema.ts";
import type { Part } from "../../result.ts";
import { listen } from "../because.ts";
import type { Known, Scope } from "./evaluation.ts";
import { parsedFunction } from "./expression.ts";
import { falsePart } from "./false-part.ts";
import { type Read, watched } from "./reads.ts";

export interface Parts {
  /** Which part of the property is false. */
  readonly own: Part | undefined;
  /** The same of a quantifier's predicate, asked of one after the other, the outer ones first. */
  readonly of: (told: QuantifierResult) => Part | undefined;
}

/** Tells which part of a property of states is false in a state, and which values are in it. */
export const partsOf = ({ variables }: Model, holds: Untyped, state: Untyped): Parts => {
  const reads: Read[] = [];
  const told = listen(() => holds(watched(state, reads)));
  const fields = Object.fromEntries(variables.map(({ name, schema }) => [name, schema]));
  const names = new Map<string, Known>();
  const declare = (predicate: unknown, known: Known) => {
    const [name] = parsedFunction(String(predicate))?.parameters ?? [];
    if (name !== undefined) names.set(name, known);
  };
  declare(holds, { value: state, schema: { kind: "record", fields } satisfies Schema });
  const scope: Scope = { names, told, reads };
  return {
    own: quietly(() => falsePart(holds, scope)),
    of: (one) => {
      if (one.because.length !== 1) return undefined;
      declare(one.predicate, { value: one.because[0] });
      // The reads of one call cannot be told from those of another.
      const isFalse = one.quantifier === "every" && one.result === false;
      return isFalse
        ? quietly(() =>
            falsePart(one.predicate, {
              ...scope,
              told: listen(() => (one.predicate as Untyped)(one.because[0])),
              reads: [],
            }),
          )
        : undefined;
    },
  };
};

/** No report fails for want of a detail. */
const quietly = <T>(find: () => T): T | undefined => {
  try {
    return find();
  } catch {
    return undefined;
  }
};
