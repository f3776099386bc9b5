// Helpers for the syntax trees of PostgreSQL's parser, in which each node is wrapped in its kind:
// `{ ColumnRef: { … } }`.
import type { Node } from "libpg-query";
import { POSITION_FIELD, printSql } from "./print-sql.ts";

type Kind = Node extends infer N ? (N extends unknown ? keyof N : never) : never;
export type NodeOf<K extends Kind> =
  Extract<Node, Record<K, unknown>> extends Record<K, infer V> ? V : never;

const isObject = (tree: unknown): tree is object => typeof tree === "object" && tree !== null;

/** Returns all nodes of a kind, in the order of the text. */
export const findNodes = <K extends Kind>(tree: unknown, kind: K): readonly NodeOf<K>[] => {
  if (!isObject(tree)) return [];
  return Object.entries(tree).flatMap(([name, value]) => [
    ...(name === kind ? [value as NodeOf<K>] : []),
    ...findNodes(value, kind),
  ]);
};

/**
 * Copies a tree with nodes replaced. If `replace` returns undefined, the node's children are
 * visited.
 */
export const replaceNodes = <T>(tree: T, replace: (node: Node) => Node | undefined): T => {
  if (Array.isArray(tree)) return tree.map((each) => replaceNodes(each, replace)) as T;
  if (!isObject(tree)) return tree;
  const parts = () =>
    Object.fromEntries(
      Object.entries(tree).map(([name, value]) => [name, replaceNodes(value, replace)]),
    );
  return (replace(tree as unknown as Node) ?? parts()) as T;
};

/** Removes text positions, so that equal expressions have equal trees. */
export const stripPositions = <T>(tree: T): T =>
  JSON.parse(
    JSON.stringify(tree, (name, value) => (POSITION_FIELD.test(name) ? undefined : value)),
  );

export const isSameTree = (a: unknown, b: unknown): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

export const formatSql: (node: Node) => string = printSql;

export const createColumnRef = (...names: readonly string[]): Node => ({
  ColumnRef: { fields: names.map((sval) => ({ String: { sval } })) },
});

/** Returns the parts of a qualified column name, with `*` for all columns. */
export const getNameParts = ({ fields = [] }: NodeOf<"ColumnRef">): readonly string[] =>
  fields.map((field) => ("String" in field ? (field.String.sval ?? "") : "*"));

export const getFunctionName = ({ funcname = [] }: NodeOf<"FuncCall">): string => {
  const last = funcname.at(-1);
  return last !== undefined && "String" in last ? (last.String.sval ?? "") : "";
};

/** Splits a condition at its top-level ANDs. */
export const splitConjunction = (node: Node | undefined): readonly Node[] => {
  if (node === undefined) return [];
  if ("BoolExpr" in node && node.BoolExpr.boolop === "AND_EXPR")
    return (node.BoolExpr.args ?? []).flatMap(splitConjunction);
  return [node];
};

export const TRUE: Node = { A_Const: { boolval: { boolval: true } } };

/** Joins conditions with AND. */
export const createConjunction = (conditions: readonly Node[]): Node => {
  if (conditions.length === 0) return TRUE;
  return conditions.length === 1
    ? conditions[0]
    : { BoolExpr: { boolop: "AND_EXPR", args: [...conditions] } };
};
