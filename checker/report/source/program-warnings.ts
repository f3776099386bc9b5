// Warns about code in a `program` that runs without an error, but is unlikely to do what its author
// meant. It reads only the literal that is passed to `program`, and no verdict depends on it.
import type { Node } from "@babel/types";
import type { AnySpec } from "../../../specs/language/index.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { AT, getProcessAction, getRole } from "../../../specs/language/process-metadata.ts";
import { readModuleSources } from "../../loader/source-text.ts";
import { listChildSchemas, type Schema, type Untyped } from "../../model/schema/schema.ts";
import { findSpecCall } from "./definitions.ts";
import { shortenPath } from "./error-location.ts";
import { getDeclaredName } from "./outline.ts";
import { listDescendants } from "./syntax-tree.ts";

interface Warning {
  readonly node: Node;
  readonly text: string;
}

/** The parser is slow to load, so a file is parsed only if it matches one of these. */
const SUSPECT_PATTERNS = [
  /\.(at|id)\s*[!=]==?\s*["']|["']\s*[!=]==?\s*\S*\.(at|id)\b/,
  /(?<!return )\b\w+\.goto\(/,
  /:\s*\(\s*\{/,
];

/** Returns one line for each warning, starting with its location. */
export const listProgramWarnings = (
  module: string | undefined,
  spec: AnySpec,
  cwd: string,
): string[] => {
  if (module === undefined || !Object.values(spec.actions).some(getProcessAction)) return [];
  const suspects = readModuleSources(module).filter(({ text }) =>
    SUSPECT_PATTERNS.some((pattern) => pattern.test(text)),
  );
  const call = findSpecCall(suspects, spec);
  if (call === undefined) return [];
  const nodes = listDescendants(call.node);
  return [
    ...findImpossibleComparisons(nodes, spec),
    ...nodes.flatMap((node) => findLostAssignments(node, spec)),
    ...nodes.flatMap(findJumpsWithoutReturn),
  ].map(({ node, text }) => `${shortenPath(call.path, cwd)}:${node.loc!.start.line}: ${text}`);
};

/** Finds `me.id === "buyer1"`, and `p.at === "typo"`. */
const findImpossibleComparisons = (nodes: readonly Node[], spec: AnySpec): Warning[] => {
  const types: Untyped[] = Object.values<Schema>(spec.state).flatMap(listNestedTypes);
  const domains = types.filter(({ kind }) => kind === "oneOf" || kind === "union");
  // A step may be written but left out of this instance, so all names in the literal count.
  const known = new Set([
    ...domains.flatMap(({ values }) => values),
    ...Object.keys(spec.actions),
    ...nodes.map(getDeclaredName),
  ]);
  const positions = types.flatMap((type) =>
    getRole(type) === "process" ? type.fields[AT].values : [],
  );
  const idNames = types.flatMap((type) =>
    type.kind === "ids" ? type.values.map(type.nameOf) : [],
  );
  return nodes.flatMap((node) => {
    const comparison = parseComparison(node);
    if (comparison === undefined || known.has(comparison.value)) return [];
    const { field, value } = comparison;
    const quoted = JSON.stringify(value);
    if (field === AT) {
      const advice = suggestion(value, [...new Set<string>(positions)], "positions");
      return { node, text: `no process is ever at ${quoted}; ${advice}` };
    }
    if (field !== "id" || !idNames.includes(value)) return [];
    return {
      node,
      text: `an id never equals the string ${quoted}. Compare it with a member of its domain, as in me.id === Node.values[0].`,
    };
  });
};

const listNestedTypes = (type: Schema): Schema[] => [
  type,
  ...listChildSchemas(type).flatMap(listNestedTypes),
];

/** Matches `x.field === "value"`, in either order and with any equality operator. */
const parseComparison = (node: Node): { field: string | undefined; value: string } | undefined => {
  if (node.type !== "BinaryExpression" || !/^[!=]=/.test(node.operator)) return undefined;
  const { left, right } = node;
  const [member, literal] = left.type === "StringLiteral" ? [right, left] : [left, right];
  return literal.type === "StringLiteral"
    ? { field: getFieldName(member), value: literal.value }
    : undefined;
};

const getFieldName = (node: Node): string | undefined =>
  node.type === "MemberExpression" && !node.computed && node.property.type === "Identifier"
    ? node.property.name
    : undefined;

/** Finds `buy: ({ sold }) => { sold += 1; }`. */
const findLostAssignments = (step: Node, { actions }: AnySpec): Warning[] => {
  if (step.type !== "ObjectProperty" || step.value.type !== "ArrowFunctionExpression") return [];
  const name = getDeclaredName(step) ?? "";
  const [state] = step.value.params;
  const isEffect = name === "effect" || Object.hasOwn(actions, name);
  if (!isEffect || state?.type !== "ObjectPattern") return [];
  const copies = state.properties.map(getDeclaredName);
  return listDescendants(step.value).flatMap((node) => {
    const target = getAssignmentTarget(node);
    if (target?.type !== "Identifier" || !copies.includes(target.name)) return [];
    return {
      node,
      text: `${target.name} is a copy, so assigning it does not change the state. Take the whole state: (s) => { s.${target.name} = ...; }`,
    };
  });
};

const getAssignmentTarget = (node: Node): Node | undefined => {
  if (node.type === "AssignmentExpression") return node.left;
  return node.type === "UpdateExpression" ? node.argument : undefined;
};

/** Finds `if (...) me.goto("done");` with more statements after it. */
const findJumpsWithoutReturn = (block: Node): Warning[] => {
  if (block.type !== "BlockStatement") return [];
  return block.body.slice(0, -1).flatMap((statement) => {
    if (statement.type !== "IfStatement" || statement.alternate) return [];
    const { consequent } = statement;
    const last = consequent.type === "BlockStatement" ? consequent.body.at(-1) : consequent;
    const call = last?.type === "ExpressionStatement" ? last.expression : undefined;
    if (call?.type !== "CallExpression" || getFieldName(call.callee) !== "goto") return [];
    return {
      node: call,
      text: "the rest of the step still runs after goto. Write return me.goto(...) to skip it, or move the goto to the end of the step.",
    };
  });
};
