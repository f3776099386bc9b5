// Parses the source files that reports quote.
import type { ParserPlugin } from "@babel/parser";
import type { Node } from "@babel/types";
import type { Untyped } from "../../model/schema/schema.ts";
import { loadParser } from "../../platform/files.ts";

/** JSX comes second, because it conflicts with TypeScript's `<T>(x) => …`. */
const DIALECTS: readonly ParserPlugin[][] = [
  ["typescript", "decorators"],
  ["typescript", "decorators", "jsx"],
];

/** A report looks up many names in the same few files. */
const MAX_CACHED_TREES = 64;
const treeByText = new Map<string, Node | undefined>();

/** Returns undefined if the text cannot be parsed, so that a report only loses its quote. */
export const parseSource = (text: string): Node | undefined => {
  if (!treeByText.has(text)) {
    if (treeByText.size >= MAX_CACHED_TREES) treeByText.clear();
    treeByText.set(text, parseAnyDialect(text));
  }
  return treeByText.get(text);
};

const parseAnyDialect = (text: string): Node | undefined => {
  for (const plugins of DIALECTS) {
    try {
      return loadParser()?.(text, { sourceType: "module", errorRecovery: true, plugins }).program;
    } catch {
      // The next dialect may accept the text.
    }
  }
  return undefined;
};

const isNode = (value: Untyped): value is Node =>
  typeof value?.type === "string" && !value.type.startsWith("Comment");

/** Lists the direct children of a node, without comments. */
export const listChildren = (node: Node): Node[] => {
  const children: Node[] = [];
  for (const value of Object.values(node)) {
    if (typeof value !== "object") continue;
    if (isNode(value)) children.push(value);
    else if (Array.isArray(value)) for (const item of value) if (isNode(item)) children.push(item);
  }
  return children;
};

/** Lists all nodes below a node, breadth first. */
export const listDescendants = (node: Node): Node[] => {
  const found = listChildren(node);
  for (const parent of found) for (const child of listChildren(parent)) found.push(child);
  return found;
};
