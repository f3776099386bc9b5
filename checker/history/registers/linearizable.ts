// Linearizability of registers: each key by itself, by the quickest way that is exact for it.

import type { Answer, Conflict, Operation } from "../operation.ts";
import type { Budget } from "../search/budget.ts";
import { type Access, dropUnobservedWrites, hasUniqueWrites, type Register } from "./accesses.ts";
import { type RegisterSearchResult, searchOrder } from "./register-search.ts";
import { findZoneConflict } from "./zones.ts";

// Finds the most common violations of a register without a search, which may need exponential time to prove the same.

/**
 * Finds a read whose value had not been written yet, or had certainly been replaced: after every write of that value had ended, and
 * before the read began, an entire operation left another value. `accesses` must be in the order of their starts.
 */
export const findStaleRead = (accesses: readonly Access[]): Conflict | undefined => {
  const certain = accesses.filter(({ operation: of }) => of.outcome === "ok");
  const byEnd = certain.toSorted((a, b) => a.operation.end - b.operation.end);
  /** For each value, the write that ends last of those that have started. */
  const lastWrites = new Map<number, Operation>();
  /** For each running read, the operation that started last of those that had ended and left another value. */
  const replacements = new Map<Access, Operation | undefined>();
  const valueAfter = ({ reads, writes }: Access) => writes ?? reads;
  let latest: Access | undefined;
  let latestOfOtherValue: Access | undefined;
  let started = 0;
  for (const ended of byEnd) {
    for (
      ;
      started < accesses.length && accesses[started].operation.start < ended.operation.end;
      started++
    ) {
      const access = accesses[started];
      const { operation: of, reads, writes } = access;
      if (writes !== undefined && of.end > (lastWrites.get(writes)?.end ?? -1))
        lastWrites.set(writes, of);
      if (reads !== undefined && of.outcome === "ok")
        replacements.set(
          access,
          (latest && valueAfter(latest) !== reads ? latest : latestOfOtherValue)?.operation,
        );
    }
    if (ended.reads !== undefined) {
      const write = lastWrites.get(ended.reads);
      const replacement = replacements.get(ended);
      replacements.delete(ended);
      if (!write && ended.reads !== 0)
        return { why: "nobody had written what was read", operations: [ended.operation] };
      if (replacement && replacement.start > (write?.end ?? -1)) {
        const operations = [...(write ? [write] : []), replacement, ended.operation];
        return { why: "a value came back after it had been replaced", operations };
      }
    }
    const differs = latest !== undefined && valueAfter(latest) !== valueAfter(ended);
    if (!latest || ended.operation.start > latest.operation.start) {
      if (differs) latestOfOtherValue = latest;
      latest = ended;
    } else if (differs && ended.operation.start > (latestOfOtherValue?.operation.start ?? -1)) {
      latestOfOtherValue = ended;
    }
  }
  return undefined;
};

/** The effort for making a counterexample smaller. */
const MAX_SHRINK_STEPS = 100_000;

export const findLinearizabilityViolation = (register: Register, budget: Budget): Answer => {
  const all = register.accesses;
  if (hasUniqueWrites(register)) {
    const conflict = findZoneConflict(dropUnobservedWrites(all));
    return (
      conflict &&
      (findZoneConflict(dropUnobservedWrites(truncateAt(all, findFirstViolationTime(all)))) ??
        conflict)
    );
  }
  const stale = findStaleRead(all);
  if (stale) return stale;
  const found = searchOrder(dropUnobservedWrites(all), budget);
  if (found.kind !== "none") return found.kind === "unknown" ? "unknown" : undefined;
  const needed = shrinkViolation(
    truncateAt(all, found.stuck.operation.end),
    budget.limitSteps(MAX_SHRINK_STEPS),
  ).map(({ operation: of }) => of);
  if (needed.length <= MAX_OPERATIONS_REPORTED)
    return { why: "no order of these operations explains their results", operations: needed };
  return {
    why: "no order of the operations up to here explains their results; these are the last of them",
    operations: selectNearby(needed, found.stuck.operation),
  };
};

/** More than a person would look through. */
const MAX_OPERATIONS_REPORTED = 20;

/** What goes on beside the operation that fits nowhere, and what had ended just before. */
const selectNearby = (operations: readonly Operation[], stuck: Operation): readonly Operation[] => {
  const beside = operations.filter(
    ({ start, end }) => end >= stuck.start && start <= stuck.end && end !== Infinity,
  );
  const before = operations
    .filter(({ end }) => end < stuck.start)
    .sort((one, other) => other.end - one.end);
  return [...beside, ...before.slice(0, 5)];
};

/** What was known at a moment: of operations that had not come back, the outcome was not. */
const truncateAt = (accesses: readonly Access[], end: number): readonly Access[] =>
  accesses.flatMap((access) => {
    const { operation: of, writes } = access;
    if (of.start > end) return [];
    if (of.end <= end) return [access];
    return writes === undefined
      ? []
      : [{ ...access, operation: { ...of, outcome: "info", end: Infinity } }];
  });

/** The first moment by which the history had gone wrong. */
const findFirstViolationTime = (accesses: readonly Access[]): number => {
  const ends = accesses
    .flatMap(({ operation: of }) => (of.end === Infinity ? [] : [of.end]))
    .sort((one, other) => one - other);
  let [low, high] = [0, ends.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (findZoneConflict(dropUnobservedWrites(truncateAt(accesses, ends[middle])))) high = middle;
    else low = middle + 1;
  }
  return ends[low];
};

/**
 * Leaves out what the contradiction does not need. A history stays linearizable without a read, and without everything that is about
 * one value, so that nothing is blamed that was right.
 */
const shrinkViolation = (accesses: readonly Access[], budget: Budget): readonly Access[] => {
  const isWrong = (left: readonly Access[]): boolean => {
    const found: RegisterSearchResult = left.some(({ operation: of }) => of.outcome === "ok")
      ? searchOrder(left, budget)
      : { kind: "order" };
    return found.kind === "none";
  };
  const values = [...new Set(accesses.flatMap(({ reads, writes }) => [reads, writes]))].filter(
    (value) => value !== undefined,
  );
  const compared = new Set(
    accesses.flatMap(({ reads, writes }) =>
      reads !== undefined && writes !== undefined ? [reads, writes] : [],
    ),
  );
  let left = accesses;
  for (const value of values) {
    if (budget.isExhausted) return left;
    if (compared.has(value)) continue;
    const fewer = left.filter(({ reads, writes }) => reads !== value && writes !== value);
    if (fewer.length < left.length && isWrong(fewer)) left = fewer;
  }
  const reads = left.filter(({ writes }) => writes === undefined);
  for (let size = reads.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let i = 0; i < reads.length && !budget.isExhausted; i += size) {
      const some = new Set(reads.slice(i, i + size));
      const fewer = left.filter((access) => !some.has(access));
      if (fewer.length < left.length && isWrong(fewer)) left = fewer;
    }
  }
  return left;
};
