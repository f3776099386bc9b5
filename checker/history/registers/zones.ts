/**
 * Linearizability of a register whose values are each written once. Then every read names its write, and operations on one value
 * stand together in any order that explains them. All that is left to ask is whether such groups fit into time one after the other.
 *
 * Source: Gibbons and Korach, "Testing Shared Memories", SIAM Journal on Computing 26(4), 1997, for reads and writes. A
 *         compare-and-set joins the group of the value that it expects to that of the value that it writes.
 */

import type { Conflict, Operation } from "../operation.ts";
import type { Access } from "./accesses.ts";

/** A value: who wrote it, who read it, and who replaced it by comparing. */
interface ValueGroup {
  readonly value: number;
  readonly write: Access | undefined;
  readonly reads: Access[];
  readonly replacedBy: Access[];
}

/** Groups that stand together, from the first that ends to the last that begins. */
interface Zone {
  readonly groups: readonly ValueGroup[];
  readonly firstEnd: number;
  readonly lastStart: number;
  readonly firstToEnd: Operation | undefined;
  readonly lastToStart: Operation | undefined;
}

export const findZoneConflict = (accesses: readonly Access[]): Conflict | undefined => {
  const groups = groupByValue(accesses);
  const unwritten = [...groups.values()].find(
    ({ value, write }) => value !== 0 && write === undefined,
  );
  if (unwritten)
    return {
      why: "nobody wrote what was read",
      operations: listOperations([unwritten]).slice(0, 1),
    };
  const twice = [...groups.values()].find(({ replacedBy: next }) => next.length > 1);
  if (twice)
    return {
      why: "both replaced the same value, which was written once",
      operations: [
        ...writerOf(twice),
        ...twice.replacedBy.slice(0, 2).map(({ operation: of }) => of),
      ],
    };
  const zones: Zone[] = [];
  const seen = new Set<number>();
  for (const group of groups.values()) {
    // Those that begin with a write; whatever compares is reached from there, unless it goes round.
    if (group.write?.reads !== undefined) continue;
    const chain = followChain(group, groups);
    for (const { value } of chain) seen.add(value);
    const wrong = checkChainOrder(chain);
    if (wrong) return wrong;
    zones.push(buildZone(chain));
  }
  const round = [...groups.values()].find(({ value }) => !seen.has(value));
  if (round)
    return {
      why: "each expects what another of them writes",
      operations: listOperations(roundFrom(round, groups)),
    };
  return findOverlap(zones);
};

const groupByValue = (accesses: readonly Access[]): Map<number, ValueGroup> => {
  const writers = new Map(
    accesses.flatMap((access) =>
      access.writes === undefined ? [] : [[access.writes, access] as const],
    ),
  );
  const groups = new Map<number, ValueGroup>();
  const groupOf = (value: number): ValueGroup => {
    const group = groups.get(value) ?? {
      value,
      write: writers.get(value),
      reads: [],
      replacedBy: [],
    };
    groups.set(value, group);
    return group;
  };
  groupOf(0);
  for (const access of accesses) {
    const { reads, writes } = access;
    if (writes !== undefined) groupOf(writes);
    if (reads !== undefined) groupOf(reads)[writes === undefined ? "reads" : "next"].push(access);
  }
  return groups;
};

const followChain = (first: ValueGroup, groups: ReadonlyMap<number, ValueGroup>): ValueGroup[] => {
  const chain = [first];
  for (let at: ValueGroup | undefined = first; at?.replacedBy.length; ) {
    at = groups.get(at.replacedBy[0].writes as number);
    if (at === undefined || at === first) break;
    chain.push(at);
  }
  return chain;
};
const roundFrom = followChain;

const writerOf = ({ write }: ValueGroup): Operation[] => (write ? [write.operation] : []);
const listOperations = (groups: readonly ValueGroup[]): Operation[] =>
  groups.flatMap((group) => [...writerOf(group), ...group.reads.map(({ operation: of }) => of)]);

/** The write, its reads, the next write, and so on: none may have ended before an earlier one began. */
const checkChainOrder = (chain: readonly ValueGroup[]): Conflict | undefined => {
  let latest: Operation | undefined;
  for (const { write, reads } of chain) {
    for (const layer of [write ? [write] : [], reads]) {
      const early = layer.find(
        ({ operation: of }) => latest !== undefined && of.end < latest.start,
      );
      if (early && latest) {
        const isRead = write?.operation === latest && early.writes === undefined;
        const operations = [
          ...new Set([early.operation, ...(write ? [write.operation] : []), latest]),
        ];
        return {
          why: isRead
            ? "it was read before anybody wrote it"
            : "the values were written in another order",
          operations,
        };
      }
      for (const { operation: of } of layer)
        if (latest === undefined || of.start > latest.start) latest = of;
    }
  }
  return undefined;
};

const buildZone = (groups: readonly ValueGroup[]): Zone => {
  const operations = listOperations(groups);
  // The initial value was there before anything else.
  const isInitial = groups[0].value === 0;
  const ends = isInitial
    ? undefined
    : operations.reduce((one, other) => (other.end < one.end ? other : one));
  const starts = operations.reduce<Operation | undefined>(
    (one, other) => (one && one.start > other.start ? one : other),
    undefined,
  );
  return {
    groups,
    firstToEnd: ends,
    lastToStart: starts,
    firstEnd: ends?.end ?? -1,
    lastStart: starts?.start ?? -1,
  };
};

/** Two zones of which each would have to come first: something of the one ended before something of the other began, both ways. */
const findOverlap = (zones: readonly Zone[]): Conflict | undefined => {
  const sorted = zones.toSorted((one, other) => one.firstEnd - other.firstEnd);
  // Of the zones up to each place, the two that begin last.
  const latest: (readonly [Zone, Zone | undefined])[] = [];
  sorted.forEach((zone, i) => {
    const [first, second] = latest[i - 1] ?? [];
    if (!first || zone.lastStart > first.lastStart) latest.push([zone, first]);
    else latest.push([first, !second || zone.lastStart > second.lastStart ? zone : second]);
  });
  for (const zone of sorted) {
    const before = findLastEndingBefore(sorted, zone.lastStart);
    const other = latest[before]?.find((each) => each !== zone);
    if (other && other.lastStart > zone.firstEnd) return describeOverlap(zone, other);
  }
  return undefined;
};

/** The last place whose zone ends first before this moment. */
const findLastEndingBefore = (sorted: readonly Zone[], moment: number): number => {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle].firstEnd < moment) low = middle + 1;
    else high = middle;
  }
  return low - 1;
};

const describeOverlap = (one: Zone, other: Zone): Conflict => {
  const telling = [one, other].flatMap(({ groups, firstToEnd: ends, lastToStart: starts }) => {
    const touched = groups.filter(({ write, reads }) =>
      [write, ...reads].some(
        (each) => each && (each.operation === ends || each.operation === starts),
      ),
    );
    return [...touched.flatMap(writerOf), ends, starts];
  });
  const operations = [...new Set(telling.filter((each) => each !== undefined))];
  return { why: "a value came back after it had been replaced", operations };
};
