// Reads the constant numbers of a function, and the helpers that it calls. Both may come from a variable that it captures,
// or from a member of one, as in `limits.batch`.
import { memoizeByObject } from "../../runner/schema/memoize.ts";
import type { Untyped } from "../../runner/schema/schema.ts";
import { ClosureReader, type SpecFunction } from "../captures/closures.ts";
import { attempt } from "../project/lookups.ts";
import { getDottedName, listChildren, listDescendants, type Node } from "../syntax/nodes.ts";

export interface Constant {
  readonly node: Node;
  readonly value: number;
  /** The last part of its name. A literal has its value here. */
  readonly label: string;
  /** The nodes around it, starting with its parent. */
  readonly ancestors: readonly Node[];
}

export interface FunctionCode {
  readonly root: Node;
  readonly captured: ReadonlyMap<string, unknown>;
  readonly constants: readonly Constant[];
  /** The functions that it names, by the node that names each. */
  readonly helpers: ReadonlyMap<Node, SpecFunction>;
}

/** A handler may call a large library. */
const MAX_FUNCTIONS = 100;

const OPERATORS: Readonly<Record<string, (left: number, right: number) => number>> = {
  "*": (left, right) => left * right,
  "**": (left, right) => left ** right,
  "<<": (left, right) => left << right,
};

const closures = new ClosureReader();

/** Returns undefined for a function that cannot be copied from its text, such as a built-in one or a method that uses `this`. */
export const readCode = memoizeByObject((fn: SpecFunction): FunctionCode | undefined => {
  const closure = closures.read(fn);
  if (closure === undefined || closure.syntax.usesThis) return undefined;
  const { syntax, captured } = closure;
  const known = new Map([...captured, ...listDestructured(syntax.root, captured)]);
  const constants: Constant[] = [];
  const helpers = new Map<Node, SpecFunction>();
  const visit = (node: Node, ancestors: readonly Node[]): void => {
    const path = syntax.reads.has(findFirstName(node)) ? getDottedName(node)?.split(".") : [];
    const value = evaluateLiterals(node) ?? lookUp(known, path ?? []);
    if (typeof value === "number")
      constants.push({ node, value, label: path?.at(-1) ?? String(value), ancestors });
    else if (typeof value === "function") helpers.set(node, value as SpecFunction);
    else for (const child of listChildren(node)) visit(child, [node, ...ancestors]);
  };
  visit(syntax.root, []);
  return { root: syntax.root, captured, constants, helpers };
});

/** Lists these functions, and the helpers that they call directly or indirectly. */
export const listWithHelpers = (roots: readonly object[]): SpecFunction[] => {
  const functions = new Set(roots as SpecFunction[]);
  for (const fn of functions)
    for (const helper of readCode(fn)?.helpers.values() ?? [])
      if (functions.size < roots.length + MAX_FUNCTIONS && readCode(helper)) functions.add(helper);
  return [...functions];
};

/** Lists the numbers that the function takes out of a captured object, as in `const { batch } = limits`. */
const listDestructured = (root: Node, captured: FunctionCode["captured"]): [string, number][] => {
  const numbers: [string, number][] = [];
  for (const node of listDescendants(root)) {
    if (node.type !== "VariableDeclaration" || node.kind !== "const") continue;
    for (const { id, init } of node.declarations) {
      const owner = init && getDottedName(init);
      if (!owner || id.type !== "ObjectPattern") continue;
      for (const field of id.properties) {
        if (field.type !== "ObjectProperty" || field.computed) continue;
        const value = lookUp(captured, `${owner}.${getDottedName(field.key)}`.split("."));
        const name = getDottedName(field.value);
        if (name !== undefined && typeof value === "number") numbers.push([name, value]);
      }
    }
  }
  return numbers;
};

const findFirstName = (node: Node): Node =>
  node.type === "MemberExpression" ? findFirstName(node.object) : node;

/** The members of a type, such as `Node.size`, belong to the type, and are neither constants nor helpers. */
const lookUp = (captured: FunctionCode["captured"], [name, ...members]: string[]): unknown =>
  attempt(() =>
    members.reduce(
      (owner: Untyped, member) => (Symbol.iterator in Object(owner) ? undefined : owner[member]),
      captured.get(name),
    ),
  );

/** Evaluates a number, or a product such as `64 * 1024`. */
const evaluateLiterals = (node: Node): number | undefined => {
  if (node.type === "NumericLiteral") return node.value;
  if (node.type !== "BinaryExpression") return undefined;
  const [left, right] = [evaluateLiterals(node.left), evaluateLiterals(node.right)];
  if (left === undefined || right === undefined) return undefined;
  return OPERATORS[node.operator]?.(left, right);
};
