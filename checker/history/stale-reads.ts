// Finds the most common violations of a register without a search, which may need exponential time to prove the same.
import type { Access } from "./accesses.ts";
import type { Conflict, Operation } from "./operation.ts";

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
