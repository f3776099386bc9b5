import { toJson } from "../../model/semantics/json.ts";
import type { Part } from "../../result.ts";
import { type EvaluationScope, PartialEvaluator } from "./evaluation.ts";
import { type Expression, parseFunction } from "./expression.ts";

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
