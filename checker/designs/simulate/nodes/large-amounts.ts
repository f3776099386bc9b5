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
import { listNestedTypes, MAX_CONSTANT } from "../../../core/model/definition/wide-types.ts";
import type { Untyped } from "../../../core/runner/schema/schema.ts";
import { readHandlerCode } from "./code-numbers.ts";

const MAX_AMOUNTS = 4;

export interface LargeAmounts {
  /** Each such constant, and the number after it. */
  readonly amounts: readonly number[];
  /** Says which constants are left out, and why. */
  readonly omission?: string | undefined;
}

export const findLargeAmounts = (system: SystemDefinition): LargeAmounts => {
  const tried = listLargeArguments(system);
  if (tried.length === 0) return { amounts: [] };
  const code = readHandlerCode(system).functions.flatMap(
    (fn) => readCode(fn as SpecFunction) ?? [],
  );
  const numbers = code
    .flatMap(({ constants }) => constants)
    .filter(({ ancestors: [parent] }) => !readsClock(parent))
    .map(({ value }) => value);
  const large = [...new Set(numbers)].filter(
    (n) =>
      Number.isInteger(n) && n >= MAX_USUAL_ARGUMENT && n <= MAX_CONSTANT && !tried.includes(n),
  );
  const mayLoop = code.some((one) => mayCountToArgument(one, system));
  const count = mayLoop ? 0 : MAX_AMOUNTS;
  const amounts = large.slice(0, count).flatMap((amount) => [amount, amount + 1]);
  if (large.length <= count) return { amounts };
  const reason = mayLoop
    ? "a handler counts up to an argument"
    : `they try only ${MAX_AMOUNTS} large numbers`;
  const omitted = large.slice(count).join(" or ");
  return { amounts, omission: `the runs with ${omitted} as an argument, because ${reason}` };
};

/** A loop such as `for (let i = 0; i < amount; i++)` would take too long with these arguments. */
const mayCountToArgument = ({ root }: FunctionCode, { kinds }: SystemDefinition): boolean => {
  const names = kinds
    .flatMap(({ requests }) => Object.values(requests))
    .flatMap(({ args = {} }) => Object.keys(args).filter((name) => hasCounter(args[name])));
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

const hasCounter = (type: Untyped): boolean =>
  listNestedTypes(type).some(({ bound }) => bound !== undefined);
