import { toJson } from "../../model/semantics/json.ts";
import type { Part } from "../../result.ts";
import { Evaluation, type Scope } from "./evaluation.ts";
import { type Expression, parsedFunction } from "./expression.ts";

/**
 * The part of a false predicate that is false, `b` of `a && b && c`, and the values of the state in it. Undefined where that is not
 * known, or where the part is a quantifier, which tells of itself.
 */
export const falsePart = (predicate: unknown, scope: Scope): Part | undefined => {
  const parsed = parsedFunction(String(predicate));
  if (parsed === undefined) return undefined;
  const { text, body } = parsed;
  const evaluation = new Evaluation(text, scope);
  const part = conjunct(body, evaluation);
  if (part === undefined || callsQuantifier(part, evaluation)) return undefined;
  evaluation.of(part);
  const values = new Map<string, Part["values"][number]>();
  for (const path of pathsIn(part)) {
    const known = evaluation.before(path);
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

const conjunct = (expression: Expression, evaluation: Evaluation): Expression | undefined => {
  if (expression.kind !== "binary" || expression.operator !== "&&") return expression;
  const { left, right } = expression;
  const known = evaluation.of(left);
  if (known !== undefined) return conjunct(known.value ? right : left, evaluation);
  // A quantifier that was never asked stands behind what was false.
  const first = leftmost(right);
  return isQuantifier(first) && evaluation.told(first) === undefined
    ? conjunct(left, evaluation)
    : undefined;
};

const leftmost = (expression: Expression): Expression => {
  if (expression.kind === "binary") return leftmost(expression.left);
  return expression.kind === "not" ? leftmost(expression.of) : expression;
};

const isQuantifier = (expression: Expression): boolean =>
  expression.kind === "call" &&
  expression.callee.kind === "member" &&
  ["every", "some", "count"].includes(expression.callee.name) &&
  expression.args[0]?.kind === "opaque";

const callsQuantifier = (expression: Expression, evaluation: Evaluation): boolean => {
  if (evaluation.told(expression) !== undefined) return true;
  if (expression.kind === "not") return callsQuantifier(expression.of, evaluation);
  return (
    expression.kind === "binary" &&
    (callsQuantifier(expression.left, evaluation) || callsQuantifier(expression.right, evaluation))
  );
};

/** The longest paths, such as `s.node[n].votes`: of a call that of its object. */
const pathsIn = (expression: Expression): readonly Expression[] => {
  switch (expression.kind) {
    case "member":
      // Of a size the collection itself says more.
      return ["size", "length"].includes(expression.name) ? [expression.of] : [expression];
    case "index":
      return [expression];
    case "call":
      return [
        ...(expression.callee.kind === "member" ? pathsIn(expression.callee.of) : []),
        ...expression.args.flatMap(pathsIn),
      ];
    case "not":
      return pathsIn(expression.of);
    case "binary":
      return [...pathsIn(expression.left), ...pathsIn(expression.right)];
    default:
      return [];
  }
};
