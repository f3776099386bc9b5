// Sequential consistency of registers: of all together, since it does not follow from that of each.

import type { Answer } from "../operation.ts";
import type { Budget } from "../search/budget.ts";
import { findOrder, type Machine } from "../search/order-search.ts";
import { buildOrder, buildSessions } from "../search/partial-orders.ts";
import { type Access, dropUnobservedWrites, hasUniqueWrites, type Register } from "./accesses.ts";
import { PrecedenceGraph, type PrecedenceNode } from "./precedence.ts";

// As little of a history as is still wrong: whoever reads it should look at nothing that was right.

/** Leaves out groups, many at a time at first. `isWrong` must hold of all of them together. */
export const shrink = <G>(
  groups: readonly G[],
  isWrong: (left: readonly G[]) => boolean,
): readonly G[] => {
  let left = groups;
  for (let size = Math.ceil(left.length / 2); size >= 1; ) {
    const before = left.length;
    for (let i = 0; i < left.length; ) {
      const fewer = left.toSpliced(i, size);
      if (fewer.length > 0 && isWrong(fewer)) left = fewer;
      else i += size;
    }
    if (size === 1 && left.length === before) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return left;
};

/** An access, and which register it is to. */
interface RegisterAccess extends Access {
  readonly register: number;
}

/** What is remembered of the clients' progress grows with the operations times the clients. */
const MAX_CLOCK_ENTRIES = 100_000_000;

export const findSequentialViolation = (registers: readonly Register[], budget: Budget): Answer => {
  const isUnique = registers.every(hasUniqueWrites);
  const all = registers.flatMap(({ accesses }, about) =>
    dropUnobservedWrites(accesses).map(
      (access): RegisterAccess => ({ ...access, register: about }),
    ),
  );
  const found = searchSequentialOrder(all, isUnique, budget);
  if (found !== "none") return found === "unknown" ? found : undefined;
  const isWrong = (groups: readonly (readonly RegisterAccess[])[]) => {
    if (budget.isExhausted) return false;
    const left = groups.flat();
    return (
      searchSequentialOrder(left, isUnique, budget.limitSteps(2_000 + 20 * left.length)) === "none"
    );
  };
  const groups = groupByValue(all);
  const fewer = isWrong(groups) ? shrink(groups, isWrong).flat() : all;
  const reads = fewer.filter(({ writes }) => writes === undefined);
  const writes = fewer.filter((access) => access.writes !== undefined);
  const needed = isWrong([fewer]) ? shrink(reads, (left) => isWrong([writes, left])) : reads;
  const operations = [...writes, ...needed].map(({ operation: of }) => of);
  return {
    why: "no single order of these operations keeps that of each client and explains the results",
    operations,
  };
};

/** Without all accesses of a value, or of values that were compared and replaced, a history is no worse. */
const groupByValue = (accesses: readonly RegisterAccess[]): RegisterAccess[][] => {
  const parents = new Map<string, string>();
  const root = (key: string): string => {
    const parent = parents.get(key);
    return parent === undefined || parent === key ? key : root(parent);
  };
  const keyOf = ({ register: about, reads, writes }: RegisterAccess) =>
    `${about} ${reads ?? writes}`;
  for (const { register: about, reads, writes } of accesses)
    if (reads !== undefined && writes !== undefined)
      parents.set(root(`${about} ${writes}`), root(`${about} ${reads}`));
  const groups = new Map<string, RegisterAccess[]>();
  for (const access of accesses) {
    const key = root(keyOf(access));
    const group = groups.get(key);
    if (group) group.push(access);
    else groups.set(key, [access]);
  }
  return [...groups.values()];
};

const searchSequentialOrder = (
  given: readonly RegisterAccess[],
  isUnique: boolean,
  budget: Budget,
): "order" | "none" | "unknown" => {
  // Each client's accesses must stand in its order, and a group of them may come in any.
  const accesses = given.toSorted((one, other) => one.operation.start - other.operation.start);
  const operations = accesses.map(({ operation: of }) => of);
  const { session, position, count, edges } = buildSessions(operations);
  let order = buildOrder(accesses.length, edges);
  if (isUnique && accesses.length * count <= MAX_CLOCK_ENTRIES) {
    const nodes = accesses.map(
      (access, at): PrecedenceNode => ({ ...access, session: session[at], position: position[at] }),
    );
    const precedence = new PrecedenceGraph(nodes, count, edges);
    if (!precedence.saturate(budget)) return "none";
    order = precedence;
  }
  // An operation that others depend on has been observed, so it took effect.
  const optionalKind = (at: number): string | undefined => {
    const { operation: of, register: about, reads, writes } = accesses[at];
    return of.outcome === "ok" || order.successors[at].length > 0
      ? undefined
      : `${about} ${reads} ${writes}`;
  };
  const rank = (at: number) => Math.min(operations[at].end, operations[at].start + accesses.length);
  return findOrder(
    { size: accesses.length, order, optionalKind, rank },
    createRegistersMachine(accesses, isUnique),
    budget,
  ).kind;
};

const createRegistersMachine = (
  accesses: readonly RegisterAccess[],
  isUnique: boolean,
): Machine => {
  const values = new Map<number, number>();
  /** How many have still to read a value. One that was written once does not come back. */
  const readers = new Map<string, number>();
  const count = (about: number, value: number, more: number) => {
    const key = `${about} ${value}`;
    readers.set(key, (readers.get(key) ?? 0) + more);
  };
  for (const { register: about, reads } of accesses)
    if (reads !== undefined) count(about, reads, 1);
  return {
    isReadOnly: (at) => accesses[at].writes === undefined,
    apply: (at) => {
      const { register: about, reads, writes } = accesses[at];
      const value = values.get(about) ?? 0;
      if (reads !== undefined && reads !== value) return undefined;
      const own = reads === undefined ? 0 : 1;
      if (isUnique && writes !== undefined && (readers.get(`${about} ${value}`) ?? 0) > own)
        return undefined;
      if (reads !== undefined) count(about, reads, -1);
      if (writes !== undefined) values.set(about, writes);
      return () => {
        if (reads !== undefined) count(about, reads, 1);
        values.set(about, value);
      };
    },
    stateKey: () =>
      [...values]
        .filter(([, value]) => value !== 0)
        .sort(([one], [other]) => one - other)
        .join(" "),
  };
};
