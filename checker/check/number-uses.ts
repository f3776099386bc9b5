// Decides from a function's syntax whether a captured 0 could be an id whose truth is tested.
import type { Node } from "@babel/types";
import { loadParser } from "../platform/files.ts";

/** A test of equality is not among these: no stand-in equals the number, so it could hide a truth test. */
const ARITHMETIC = /^([<>]=?|[-+*/%]=?|\+\+|--)$/;

/** Whether the function uses a variable, such as `config.leader`, other than as an index, an operand or a stored value. */
export const mayTestTruth = (source: string, path: string): boolean => {
  const visit = (node: Node, ancestors: readonly Node[]): boolean =>
    formatPath(node) === path
      ? !isHarmless(node, ancestors)
      : Object.values(node)
          .flat()
          .some((child) => typeof child?.type === "string" && visit(child, [node, ...ancestors]));
  // The text is that of a function, or of a method.
  for (const text of [`(${source})`, `({${source}})`]) {
    try {
      return visit(loadParser()?.(text, { errorRecovery: true }).program as Node, []);
    } catch {}
  }
  return true;
};

const formatPath = (node: Node): string | undefined => {
  if (node.type === "Identifier") return node.name;
  if (node.type !== "MemberExpression" || node.computed) return undefined;
  return `${formatPath(node.object)}.${formatPath(node.property)}`;
};

const isHarmless = (use: Node, [parent, , call]: readonly Node[]): boolean => {
  if ("operator" in parent && ARITHMETIC.test(parent.operator)) return true;
  if (parent.type === "AssignmentExpression")
    return parent.operator === "=" && parent.left.type === "MemberExpression";
  if ("property" in parent) return parent.property === use;
  if (parent.type === "ObjectProperty")
    return parent.key === use || isCallOf(call, ["send", "reply", "add"]);
  return isCallOf(parent, ["add", "remove"]);
};

const isCallOf = (node: Node, methods: readonly string[]): boolean =>
  node.type === "CallExpression" &&
  node.callee.type === "MemberExpression" &&
  methods.includes(formatPath(node.callee.property) as string);
