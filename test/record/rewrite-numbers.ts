// Rewrites the counts of instances and the trace lengths of mutants where the source declares them.
import { parse } from "@babel/parser";
import { type ArrayExpression, type Node, type ObjectExpression, traverseFast } from "@babel/types";

/** Such as `{ states: 288, generated: 1_146, depth: 11 }` or `{ after: 4 }`. */
export type Numbers = Readonly<Record<string, number>>;

export const COUNTS = ["states", "generated", "depth"] as const;

export interface Renewal {
  /** The name under which the instance or mutant is exported. */
  readonly name: string;
  readonly recorded: Numbers;
  readonly found: Numbers;
}

interface NumberLiteral {
  readonly value: number;
  readonly start: number;
  readonly end: number;
}

interface ObjectLiteral {
  readonly file: string;
  /** The exported constant whose declaration contains it. */
  readonly owner: string | undefined;
  readonly numbers: ReadonlyMap<string, NumberLiteral>;
}

const readNumbers = ({ properties }: ObjectExpression): Map<string, NumberLiteral> => {
  const numbers = new Map<string, NumberLiteral>();
  for (const property of properties) {
    if (property.type !== "ObjectProperty") continue;
    const { key, value } = property;
    if (key.type === "Identifier" && value.type === "NumericLiteral")
      numbers.set(key.name, { value: value.value, start: value.start!, end: value.end! });
  }
  return numbers;
};

/** The released signature of `instance` in commit-instance.ts takes the counts as a tuple. */
const readCountsTuple = ({ elements }: ArrayExpression): Map<string, NumberLiteral> => {
  const numbers = new Map<string, NumberLiteral>();
  for (const [i, element] of elements.entries())
    if (element?.type === "NumericLiteral")
      numbers.set(COUNTS[i], { value: element.value, start: element.start!, end: element.end! });
  return numbers;
};

const getExportedName = (statement: Node): string | undefined => {
  if (statement.type !== "ExportNamedDeclaration") return undefined;
  if (statement.declaration?.type !== "VariableDeclaration") return undefined;
  const [{ id }] = statement.declaration.declarations;
  return id.type === "Identifier" ? id.name : undefined;
};

const listObjects = (file: string, text: string): ObjectLiteral[] => {
  const objects: ObjectLiteral[] = [];
  const { program } = parse(text, { sourceType: "module", plugins: ["typescript"] });
  for (const statement of program.body)
    traverseFast(statement, (node) => {
      if (node.type === "ObjectExpression")
        objects.push({ file, owner: getExportedName(statement), numbers: readNumbers(node) });
      if (node.type === "ArrayExpression" && node.elements.length === COUNTS.length)
        objects.push({ file, owner: getExportedName(statement), numbers: readCountsTuple(node) });
    });
  return objects;
};

/** Numbers outside the export's own declaration may be shared with another export, so they do not count. */
const findObject = (objects: readonly ObjectLiteral[], renewal: Renewal): ObjectLiteral => {
  const { name, recorded, found } = renewal;
  const matches = objects.filter(
    ({ owner, numbers }) =>
      owner === name &&
      Object.entries(recorded).every(([key, value]) => numbers.get(key)?.value === value),
  );
  if (matches.length === 1) return matches[0];
  throw new Error(
    `Expected one object with ${formatNumbers(recorded)} in the declaration of ${name}, but found ${matches.length}. Write ${formatNumbers(found)} there, and record the spec again.`,
  );
};

const formatNumber = (value: number): string => value.toLocaleString("en").replaceAll(",", "_");

export const formatNumbers = (numbers: Numbers): string =>
  Object.entries(numbers)
    .map(([key, value]) => `${key}: ${formatNumber(value)}`)
    .join(", ");

/** Takes the texts of a spec's files by their paths, and returns the new texts of those that change. */
export const rewriteNumbers = (
  sources: ReadonlyMap<string, string>,
  renewals: readonly Renewal[],
): Map<string, string> => {
  const declarations = renewals.map(({ name }) => `const ${name}`);
  const objects = [...sources]
    .filter(([, text]) => declarations.some((one) => text.includes(one)))
    .flatMap(([file, text]) => listObjects(file, text));
  const edits = renewals.flatMap((renewal) => {
    const { file, numbers } = findObject(objects, renewal);
    return Object.entries(renewal.found).map(([key, value]) => ({
      ...numbers.get(key)!,
      file,
      value,
    }));
  });
  const rewritten = new Map<string, string>();
  // Editing from the end keeps the earlier offsets valid.
  for (const { file, start, end, value } of edits.sort((one, other) => other.start - one.start)) {
    const text = rewritten.get(file) ?? sources.get(file)!;
    rewritten.set(file, text.slice(0, start) + formatNumber(value) + text.slice(end));
  }
  return rewritten;
};
