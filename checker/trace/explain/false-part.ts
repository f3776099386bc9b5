// Finds the conjunct that makes a predicate false, such as `b` in `a && b && c`, and the values of
// the state that it mentions. This works on the predicate's source text, and gives up when in
// doubt.

import type { EvaluatedQuantifier } from "../../../specs/language/quantify.ts";
import type { Model } from "../../model/definition/model.ts";
import type { Schema, Untyped } from "../../model/schema/schema.ts";
import { toJson } from "../../model/semantics/json.ts";
import type { FalseSubexpression } from "../../result.ts";
import { type Expression, parseFunction } from "./expression-parser.ts";
import {
  type EvaluationScope,
  type KnownValue,
  PartialEvaluator,
  type PropertyRead,
  trackReads,
} from "./partial-evaluator.ts";
import { recordQuantifiers } from "./quantifiers.ts";

/**
 * Returns undefined if the conjunct is unknown, or is a quantifier, which is explained separately.
 */
export const findFalsePart = (
  predicate: unknown,
  scope: EvaluationScope,
): FalseSubexpression | undefined => {
  const parsed = parseFunction(String(predicate));
  if (parsed === undefined) return undefined;
  const { text, body } = parsed;
  const evaluator = new PartialEvaluator(text, scope);
  const part = findFalseConjunct(body, evaluator);
  if (part === undefined || callsQuantifier(part, evaluator)) return undefined;
  evaluator.evaluate(part);
  const values = new Map<string, FalseSubexpression["values"][number]>();
  for (const path of listStatePaths(part)) {
    const known = evaluator.getCached(path);
    const source = text.slice(path.start, path.end);
    if (known?.schema === undefined || known.value === undefined || known.schema.kind === "map")
      continue;
    values.set(source, { text: source, value: toJson(known.schema, known.value) });
  }
  if (part === body && values.size === 0) return undefined;
  return {
    ...(part === body ? {} : { text: text.slice(part.start, part.end) }),
    values: [...values.values()],
  };
};

const findFalseConjunct = (
  expression: Expression,
  evaluator: PartialEvaluator,
): Expression | undefined => {
  if (expression.kind !== "binary" || expression.operator !== "&&") return expression;
  const { left, right } = expression;
  const known = evaluator.evaluate(left);
  if (known !== undefined) return findFalseConjunct(known.value ? right : left, evaluator);
  // If the quantifier on the right never ran, the left side must have been false.
  const first = findLeftmost(right);
  return isQuantifier(first) && evaluator.findQuantifier(first) === undefined
    ? findFalseConjunct(left, evaluator)
    : undefined;
};

const findLeftmost = (expression: Expression): Expression => {
  if (expression.kind === "binary") return findLeftmost(expression.left);
  return expression.kind === "not" ? findLeftmost(expression.of) : expression;
};

const isQuantifier = (expression: Expression): boolean =>
  expression.kind === "call" &&
  expression.callee.kind === "member" &&
  ["every", "some", "count"].includes(expression.callee.name) &&
  expression.args[0]?.kind === "opaque";

const callsQuantifier = (expression: Expression, evaluator: PartialEvaluator): boolean => {
  if (evaluator.findQuantifier(expression) !== undefined) return true;
  if (expression.kind === "not") return callsQuantifier(expression.of, evaluator);
  return (
    expression.kind === "binary" &&
    (callsQuantifier(expression.left, evaluator) || callsQuantifier(expression.right, evaluator))
  );
};

/** Lists the longest paths, such as `s.node[n].votes`. For a method call, that is its object. */
const listStatePaths = (expression: Expression): readonly Expression[] => {
  switch (expression.kind) {
    case "member":
      // The collection itself is more informative than its size.
      return ["size", "length"].includes(expression.name) ? [expression.of] : [expression];
    case "index":
      return [expression];
    case "call":
      return [
        ...(expression.callee.kind === "member" ? listStatePaths(expression.callee.of) : []),
        ...expression.args.flatMap(listStatePaths),
      ];
    case "not":
      return listStatePaths(expression.of);
    case "binary":
      return [...listStatePaths(expression.left), ...listStatePaths(expression.right)];
    default:
      return [];
  }
};

export interface FalseParts {
  /** The false part of the property itself. */
  readonly inProperty: FalseSubexpression | undefined;
  /** The false part of a quantifier's predicate. Call it for outer quantifiers first. */
  readonly inQuantifier: (evaluated: EvaluatedQuantifier) => FalseSubexpression | undefined;
}

/** Finds the false parts of a state property in the given state. */
export const findFalseParts = (
  { variables }: Model,
  holds: Untyped,
  state: Untyped,
): FalseParts => {
  const reads: PropertyRead[] = [];
  const evaluated = recordQuantifiers(() => holds(trackReads(state, reads)));
  const fields = Object.fromEntries(variables.map(({ name, schema }) => [name, schema]));
  const names = new Map<string, KnownValue>();
  const declare = (predicate: unknown, known: KnownValue) => {
    const [name] = parseFunction(String(predicate))?.parameters ?? [];
    if (name !== undefined) names.set(name, known);
  };
  declare(holds, { value: state, schema: { kind: "record", fields } satisfies Schema });
  const scope: EvaluationScope = { names, quantifiers: evaluated, reads };
  return {
    inProperty: ignoreErrors(() => findFalsePart(holds, scope)),
    inQuantifier: (quantified) => {
      if (quantified.because.length !== 1) return undefined;
      declare(quantified.predicate, { value: quantified.because[0] });
      // `reads` is left empty below: the reads of one call cannot be told from those of another.
      const isFalse = quantified.quantifier === "every" && quantified.result === false;
      return isFalse
        ? ignoreErrors(() =>
            findFalsePart(quantified.predicate, {
              ...scope,
              quantifiers: recordQuantifiers(() =>
                (quantified.predicate as Untyped)(quantified.because[0]),
              ),
              reads: [],
            }),
          )
        : undefined;
    },
  };
};

/** A missing detail must not make the report fail. */
const ignoreErrors = <T>(find: () => T): T | undefined => {
  try {
    return find();
  } catch {
    return undefined;
  }
};
