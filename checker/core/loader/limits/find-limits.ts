// Tells which constants of some functions are *limits*: numbers that a size or a count has to reach before the code does
// something else. These are limits:
//
//     me.seen.size >= MAX_SEEN         me.queue.slice(0, 5_000)
//     me.tries > 500                   me.applied % 10_000 === 0        if a function adds 1 to `tries` and `applied`
//
// A price or a duration is none, because no number of steps has to pass before it matters.
import type { SpecFunction } from "../captures/closures.ts";
import {
  getDottedName,
  getMemberName,
  isCall,
  isFunction,
  listDescendants,
  type Node,
} from "../syntax/nodes.ts";
import { type Constant, type FunctionCode, readCode } from "./constants.ts";

const COMPARISON = /^(?:[<>]=?|[!=]==?|%)$/;
const ARITHMETIC = /^[-+*/]$/;
const CUTTING_METHOD = /^(?:slice|splice|toSpliced|take|drop)$/;
const ROUNDING = /^Math\.(?:floor|ceil|round|trunc)$/;
const SIZE_MEMBERS = ["size", "length", "count"];

export class LimitFinder {
  /** The names that hold a size or a position, also of local variables. */
  readonly #sizes = new Set(SIZE_MEMBERS);
  /** The names to which some function adds 1. */
  readonly #counts = new Set<string>();
  /** The local variables and parameters that the code uses as limits. */
  readonly #limitVariables = new Set<string>();

  /** The fields named in `bounded` cannot grow beyond their type, so they count for nothing. */
  constructor(functions: readonly SpecFunction[], bounded: readonly string[]) {
    const roots = functions.flatMap((fn) => readCode(fn)?.root ?? []);
    const nodes = roots.flatMap(listDescendants);
    for (const node of nodes) this.#noteNames(node);
    for (const name of ["", ...bounded]) this.#counts.delete(name);
    for (const node of nodes)
      for (const operand of this.#listLimitOperands(node).flatMap(listTerms))
        if (operand.type === "Identifier") this.#limitVariables.add(operand.name);
  }

  isLimit({ node, ancestors }: Constant, code: FunctionCode): boolean {
    const hasTerm = (operand: Node) => listTerms(operand).includes(node);
    return ancestors.some(
      (outer) =>
        this.#listLimitOperands(outer).some(hasTerm) ||
        listBindings(outer, code).some(
          ([variable, value]) => this.#limitVariables.has(getLastName(variable)) && hasTerm(value),
        ),
    );
  }

  #noteNames(node: Node): void {
    const counted = findIncremented(node);
    if (counted !== undefined) this.#counts.add(getLastName(counted));
    if (node.type === "VariableDeclarator" && node.init && mentions(node.init, this.#sizes))
      this.#sizes.add(getLastName(node.id) || "size");
    const isLoop = isCall(node) && /^(?:filter|forEach|map)$/.test(getMemberName(node.callee));
    const [callback] = isLoop ? node.arguments : [];
    const index = callback && isFunction(callback) ? callback.params[1] : undefined;
    if (index?.type === "Identifier") this.#sizes.add(index.name);
  }

  /** Lists the operands of this node that a size or a count is compared with, or cut to. */
  #listLimitOperands(node: Node): Node[] {
    if (node.type === "BinaryExpression" && COMPARISON.test(node.operator)) {
      const operands = [node.left, node.right];
      const grows = (side: Node) => mentions(side, this.#sizes) || mentions(side, this.#counts);
      return operands.some(grows) && !readsClock(node) ? operands : [];
    }
    if (!isCall(node)) return [];
    const isClamp = /^Math\.m(?:in|ax)$/.test(getDottedName(node.callee) ?? "");
    const isCut = isClamp
      ? node.arguments.some((argument) => mentions(argument, this.#sizes))
      : CUTTING_METHOD.test(getMemberName(node.callee));
    return isCut ? node.arguments : [];
  }
}

/** Whether `me.now` occurs in this expression, whose numbers are then durations. */
export const readsClock = (node: Node): boolean =>
  listDescendants(node).some((part) => getLastName(part) === "now");

/** Returns `x` for `x++`, `x += 1` and `x + 1`, also if 1 is added to `x ?? 0`. */
const findIncremented = (node: Node): Node | undefined => {
  if (node.type === "UpdateExpression" && node.operator === "++") return node.argument;
  if (node.type !== "AssignmentExpression" && node.type !== "BinaryExpression") return undefined;
  const { operator, left, right } = node;
  if (!operator.startsWith("+") || right.type !== "NumericLiteral" || right.value !== 1)
    return undefined;
  return left.type === "LogicalExpression" ? left.left : left;
};

/** Lists the variables to which this node gives values: those that it declares, or the parameters of the helper that it calls. */
const listBindings = (node: Node, { helpers }: FunctionCode): [variable: Node, value: Node][] => {
  if (node.type === "VariableDeclarator" && node.init) return [[node.id, node.init]];
  if (node.type === "AssignmentPattern") return [[node.left, node.right]];
  if (!isCall(node)) return [];
  // A compiler may call an imported function as `(0, module.trim)(…)`.
  const { callee } = node;
  const helper = helpers.get(callee.type === "SequenceExpression" ? callee.expressions[1] : callee);
  const root = helper && readCode(helper)?.root;
  const parameters = root && isFunction(root) ? root.params : [];
  return parameters.slice(0, node.arguments.length).map((one, i) => [one, node.arguments[i]]);
};

/** Lists an expression and the parts of its arithmetic: `a`, `b` and `c` are terms of `-a + Math.floor(b / c)`. */
const listTerms = (node: Node): Node[] => {
  if (node.type === "UnaryExpression") return [node, ...listTerms(node.argument)];
  if (node.type === "UpdateExpression") return [node.argument];
  if (isCall(node) && ROUNDING.test(getDottedName(node.callee) ?? ""))
    return node.arguments.flatMap(listTerms);
  const isSum = node.type === "BinaryExpression" && ARITHMETIC.test(node.operator);
  const hasParts = isSum || node.type === "LogicalExpression";
  return hasParts ? [node, ...listTerms(node.left), ...listTerms(node.right)] : [node];
};

const mentions = (node: Node, names: ReadonlySet<string>): boolean =>
  listTerms(node).some((term) => names.has(getLastName(term)));

/** Returns `tries` for `row.tries`, `me.tries[id]` and `me.tries.get(id)`, and "" for what has no name. */
const getLastName = (node: Node): string => {
  if (node.type === "Identifier") return node.name;
  if (node.type === "AssignmentPattern") return getLastName(node.left);
  if (isCall(node)) {
    const { callee } = node;
    const isLookup = "object" in callee && getMemberName(callee) === "get";
    return getLastName(isLookup ? callee.object : callee);
  }
  return getMemberName(node) || ("object" in node ? getLastName(node.object) : "");
};
