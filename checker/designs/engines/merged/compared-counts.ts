// Tells from the text of a predicate whether all large numbers of messages are alike to it.
//
//     (s) => s.network.where({ type: "Paid" }).length === 0 || s.bank.charges > 0
//
// This one compares a count with 0, and does nothing else with it. So what holds for 1 message holds for any number. One that
// adds a count to a balance, or keeps it in a variable, may tell any two numbers apart.
import type { SpecFunction } from "../../../core/loader/captures/closures.ts";
import {
  type FunctionCode,
  listWithHelpers,
  readCode,
} from "../../../core/loader/limits/constants.ts";
import {
  getDottedName,
  getMemberName,
  isCall,
  isFunction,
  isMember,
  listChildren,
  listPatternNames,
  type Node,
} from "../../../core/loader/syntax/nodes.ts";

const COMPARISON = /^(?:[<>]=?|[!=]==?)$/;

/** Returns the highest number that the code compares a count with. It is infinite if the code may use a count in another way. */
export const findHighestComparedCount = (
  code: readonly SpecFunction[],
  network: string,
): number => {
  const numbers: number[] = [];
  for (const fn of listWithHelpers(code)) {
    const read = readCode(fn);
    if (read === undefined) return Infinity;
    const parameters = isFunction(read.root) ? read.root.params.flatMap(listPatternNames) : [];
    const visit = (node: Node, ancestors: readonly Node[]): void => {
      const name = node.type === "Identifier" ? node.name : (node as { value?: unknown }).value;
      if (name === network) {
        const [member, ...outer] = ancestors;
        const isVariable = isMember(member) && getMemberName(member) === name;
        numbers.push(isVariable ? readQuery(member, outer, read) : Infinity);
      }
      // A parameter may be the state, and then `s[name]` may be the network.
      const isLookup = isMember(node) && node.computed && node.object.type === "Identifier";
      if (isLookup && parameters.includes(getDottedName(node.object)!)) numbers.push(Infinity);
      for (const child of listChildren(node)) visit(child, [node, ...ancestors]);
    };
    visit(read.root, []);
  }
  // The code has counted, so if it names no network, it has reached one in a way that is not seen here.
  return numbers.length === 0 ? Infinity : Math.max(...numbers);
};

/** `messages` is a network, or some of its messages. The nodes around it start with its parent. */
const readQuery = (messages: Node, ancestors: readonly Node[], code: FunctionCode): number => {
  const [member, call, ...outer] = ancestors;
  if (!isMember(member) || member.object !== messages) return Infinity;
  const name = getMemberName(member);
  if (name === "size" || name === "length") return readComparison(member, call, code);
  if (!isCall(call) || call.callee !== member) return Infinity;
  if (name === "count" || name === "copies") return readComparison(call, outer[0], code);
  if (name === "where" || name === "filter") return readQuery(call, outer, code);
  return ["some", "every", "has"].includes(name) ? 0 : Infinity;
};

const readComparison = (count: Node, parent: Node, { constants }: FunctionCode): number => {
  if (parent.type === "UnaryExpression" && parent.operator === "!") return 0;
  if (parent.type !== "BinaryExpression" || !COMPARISON.test(parent.operator)) return Infinity;
  const other = parent.left === count ? parent.right : parent.left;
  return constants.find(({ node }) => node === other)?.value ?? Infinity;
};
