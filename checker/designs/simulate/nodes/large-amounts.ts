// Finds the large amounts that a system's handlers care about, such as the 1,000,000 cents above which a payment is held
// for review. Requests pass these as arguments too, beside the smaller numbers of model/definition/large-arguments.ts.
import type { SystemDefinition } from "../../../../specs/language/system/definition.ts";
import type { SpecFunction } from "../../../core/loader/captures/closures.ts";
import { type FunctionCode, readCode } from "../../../core/loader/limits/constants.ts";
import { readsClock } from "../../../core/loader/limits/find-limits.ts";
import { getText, isCall, listDescendants, type Node } from "../../../core/loader/syntax/nodes.ts";
import {
  listLargeArguments,
  MAX_USUAL_ARGUMENT,
} from "../../../core/model/definition/large-arguments.ts";
import { MAX_CONSTANT } from "../../../core/model/definition/wide-types.ts";
import { readHandlerCode } from "./code-numbers.ts";

const MAX_AMOUNTS = 4;

/** Returns each such constant and the number after it. */
export const listLargeAmounts = (system: SystemDefinition): number[] => {
  const tried = listLargeArguments(system);
  if (tried.length === 0) return [];
  const code = readHandlerCode(system).functions.flatMap(
    (fn) => readCode(fn as SpecFunction) ?? [],
  );
  if (code.some((one) => mayCountToArgument(one, system))) return [];
  const amounts = code
    .flatMap(({ constants }) => constants)
    .filter(({ ancestors: [parent] }) => !readsClock(parent))
    .map(({ value }) => value)
    .filter(
      (n) =>
        Number.isInteger(n) && n >= MAX_USUAL_ARGUMENT && n <= MAX_CONSTANT && !tried.includes(n),
    );
  return [...new Set(amounts)].slice(0, MAX_AMOUNTS).flatMap((amount) => [amount, amount + 1]);
};

/** A loop such as `for (let i = 0; i < amount; i++)` would take too long with these arguments. */
const mayCountToArgument = ({ root }: FunctionCode, { kinds }: SystemDefinition): boolean => {
  const names = kinds.flatMap(({ requests }) =>
    Object.values(requests).flatMap(({ args = {} }) => Object.keys(args)),
  );
  const isArgument = (node: Node) => node.type === "Identifier" && names.includes(node.name);
  return listDescendants(root)
    .flatMap(listCounts)
    .some((count) => [count, ...listDescendants(count)].some(isArgument));
};

/** Lists the parts of a node that say how often something is repeated. */
const listCounts = (node: Node): Node[] => {
  if (/^(?:For|While|DoWhile)Statement$/.test(node.type))
    return ["init", "test"].flatMap((part) => Reflect.get(node, part) ?? []);
  const isCalled = isCall(node) || node.type === "NewExpression";
  const repeats = isCalled && /^Array\b|\.(?:repeat|padStart|padEnd)$/.test(getText(node.callee));
  return repeats ? node.arguments : [];
};
