// Small questions about syntax trees.
import type * as t from "@babel/types";

/** Removes `as`, `satisfies` and `!` around an expression. */
export const stripTypes = (node: t.Node): t.Node =>
  /^TS(\w+Expression|TypeAssertion)$/.test(node.type) && "expression" in node
    ? stripTypes(node.expression as t.Node)
    : node;

export const isFunction = (node: t.Node): node is t.Function =>
  /^((Arrow)?Function(Expression|Declaration)|(Object|Class|ClassPrivate)Method)$/.test(node.type);

export const isMember = (node: t.Node): node is t.MemberExpression | t.OptionalMemberExpression =>
  node.type === "MemberExpression" || node.type === "OptionalMemberExpression";

export const contains = (outer: t.Node, inner: t.Node): boolean =>
  outer.start! <= inner.start! && inner.end! <= outer.end!;

/** Returns `a.b.c` for that expression, and undefined for anything but names and dots. */
export const getDottedName = (node: t.Node): string | undefined => {
  if (node.type === "Identifier") return node.name;
  if (!isMember(node) || node.computed) return undefined;
  const [owner, name] = [getDottedName(node.object), getDottedName(node.property)];
  return owner && name && `${owner}.${name}`;
};

/** Lists the variables that a pattern declares or assigns. */
export const listPatternNames = (written: t.Node | null): string[] => {
  const pattern = written && stripTypes(written);
  switch (pattern?.type) {
    case "Identifier":
      return [pattern.name];
    case "ObjectPattern":
      return pattern.properties.flatMap(listPatternNames);
    case "ObjectProperty":
      return listPatternNames(pattern.value);
    case "ArrayPattern":
      return pattern.elements.flatMap(listPatternNames);
    case "AssignmentPattern":
      return listPatternNames(pattern.left);
    case "RestElement":
      return listPatternNames(pattern.argument);
    default:
      return [];
  }
};

const MAX_QUOTE_LENGTH = 60;

/** Returns the source of a node on one line, shortened if it is long. */
export const quote = (text: string, { start, end }: t.Node): string => {
  const line = text.slice(start!, end!).replace(/\s+/g, " ");
  return line.length > MAX_QUOTE_LENGTH ? `${line.slice(0, MAX_QUOTE_LENGTH - 3)}...` : line;
};
