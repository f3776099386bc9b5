import type { QuantifierResult } from "../../../specs/language/quantify.ts";
import type { Model } from "../../model/definition/model.ts";
import type { Schema, Untyped } from "../../model/schema/schema.ts";
import { toJson } from "../../model/semantics/json.ts";
import type { Part } from "../../result.ts";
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
 * The part of a false predicate that is false, `b` of `a && b && c`, and the values of the state in it. Undefined where that is not
 * known, or where the part is a quantifier, which tells of itself.
 */
export const findFalsePart = (predicate: unknown, scope: EvaluationScope): Part | undefined => {
  const parsed = parseFunction(String(predicate));
  if (parsed === undefined) return undefined;
  const { text, body } = parsed;
  const evaluation = new PartialEvaluator(text, scope);
  const part = findFalseConjunct(body, evaluation);
  if (part === undefined || callsQuantifier(part, evaluation)) return undefined;
  evaluation.evaluate(part);
  const values = new Map<string, Part["values"][number]>();
  for (const path of listStatePaths(part)) {
    const known = evaluation.getCached(path);
    const of = text.slice(path.start, path.end);
    if (known?.schema === undefined || known.value === undefined || known.schema.kind === "map")
      continue;
    values.set(of, { text: of, value: toJson(known.schema, known.value) });
  }
  if (part === body && values.size === 0) return undefined;
  return {
    ...(part === body ? {} : { text: text.slice(part.start, part.end) }),
    values: [...values.values()],
  };
};

const findFalseConjunct = (
  expression: Expression,
  evaluation: PartialEvaluator,
): Expression | undefined => {
  if (expression.kind !== "binary" || expression.operator !== "&&") return expression;
  const { left, right } = expression;
  const known = evaluation.evaluate(left);
  if (known !== undefined) return findFalseConjunct(known.value ? right : left, evaluation);
  // A quantifier that was never asked stands behind what was false.
  const first = findLeftmost(right);
  return isQuantifier(first) && evaluation.findQuantifier(first) === undefined
    ? findFalseConjunct(left, evaluation)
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

const callsQuantifier = (expression: Expression, evaluation: PartialEvaluator): boolean => {
  if (evaluation.findQuantifier(expression) !== undefined) return true;
  if (expression.kind === "not") return callsQuantifier(expression.of, evaluation);
  return (
    expression.kind === "binary" &&
    (callsQuantifier(expression.left, evaluation) || callsQuantifier(expression.right, evaluation))
  );
};

/** The longest paths, such as `s.node[n].votes`: of a call that of its object. */
const listStatePaths = (expression: Expression): readonly Expression[] => {
  switch (expression.kind) {
    case "member":
      // Of a size the collection itself says more.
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
