// Sequential consistency of registers: of all together, since it does not follow from that of each.
import { type Access, areUnique, observed, type Register } from "./accesses.ts";
import type { Budget } from "./budget.ts";
import type { Answer } from "./operation.ts";
import { findOrder, type Machine } from "./order-search.ts";
import { buildOrder } from "./partial-orders.ts";
import { type Node, Precedence } from "./precedence.ts";
import { sessionsOf } from "./sessions.ts";
import { shrink } from "./shrink.ts";

/** An access, and which register it is to. */
interface Placed extends Access {
  readonly about: number;
}

/** What is remembered of the clients' progress grows with the operations times the clients. */
const MOST_PLACES = 100_000_000;

export const sequentialConflict = (registers: readonly Register[], budget: Budget): Answer => {
  const isUnique = registers.every(areUnique);
  const all = registers.flatMap(({ accesses }, about) =>
    observed(accesses).map((access): Placed => ({ ...access, about })),
  );
  const found = orderOf(all, isUnique, budget);
  if (found !== "none") return found === "unknown" ? found : undefined;
  const isWrong = (groups: readonly (readonly Placed[])[]) => {
    if (budget.isExhausted) return false;
    const left = groups.flat();
    return orderOf(left, isUnique, budget.limitSteps(2_000 + 20 * left.length)) === "none";
  };
  const groups = groupsOf(all);
  const fewer = isWrong(groups) ? shrink(groups, isWrong).flat() : all;
  const reads = fewer.filter(({ writes }) => writes === undefined);
  const writes = fewer.filter((access) => access.writes !== undefined);
  const needed = isWrong([fewer]) ? shrink(reads, (left) => isWrong([writes, left])) : reads;
  const operations = [...writes, ...needed].map(({ of }) => of);
  return {
    why: "no single order of these operations keeps that of each client and explains the results",
    operations,
  };
};

/** Without all accesses of a value, or of values that were compared and replaced, a history is no worse. */
const groupsOf = (accesses: readonly Placed[]): Placed[][] => {
  const parents = new Map<string, string>();
  const root = (key: string): string => {
    const parent = parents.get(key);
    return parent === undefined || parent === key ? key : root(parent);
  };
  const keyOf = ({ about, reads, writes }: Placed) => `${about} ${reads ?? writes}`;
  for (const { about, reads, writes } of accesses)
    if (reads !== undefined && writes !== undefined)
      parents.set(root(`${about} ${writes}`), root(`${about} ${reads}`));
  const groups = new Map<string, Placed[]>();
  for (const access of accesses) {
    const key = root(keyOf(access));
    const group = groups.get(key);
    if (group) group.push(access);
    else groups.set(key, [access]);
  }
  return [...groups.values()];
};

const orderOf = (
  given: readonly Placed[],
  isUnique: boolean,
  budget: Budget,
): "order" | "none" | "unknown" => {
  // Each client's accesses must stand in its order, and a group of them may come in any.
  const accesses = given.toSorted((one, other) => one.of.start - other.of.start);
  const operations = accesses.map(({ of }) => of);
  const { session, position, count, edges } = sessionsOf(operations);
  let order = buildOrder(accesses.length, edges);
  if (isUnique && accesses.length * count <= MOST_PLACES) {
    const nodes = accesses.map(
      (access, at): Node => ({ ...access, session: session[at], position: position[at] }),
    );
    const precedence = new Precedence(nodes, count, edges);
    if (!precedence.saturate(budget)) return "none";
    order = precedence;
  }
  // An operation that others depend on has been observed, so it took effect.
  const optionalKind = (at: number): string | undefined => {
    const { of, about, reads, writes } = accesses[at];
    return of.outcome === "ok" || order.successors[at].length > 0
      ? undefined
      : `${about} ${reads} ${writes}`;
  };
  const rank = (at: number) => Math.min(operations[at].end, operations[at].start + accesses.length);
  return findOrder(
    { size: accesses.length, order, optionalKind, rank },
    machineOf(accesses, isUnique),
    budget,
  ).kind;
};

const machineOf = (accesses: readonly Placed[], isUnique: boolean): Machine => {
  const values = new Map<number, number>();
  /** How many have still to read a value. One that was written once does not come back. */
  const readers = new Map<string, number>();
  const count = (about: number, value: number, more: number) => {
    const key = `${about} ${value}`;
    readers.set(key, (readers.get(key) ?? 0) + more);
  };
  for (const { about, reads } of accesses) if (reads !== undefined) count(about, reads, 1);
  return {
    isReadOnly: (at) => accesses[at].writes === undefined,
    apply: (at) => {
      const { about, reads, writes } = accesses[at];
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
