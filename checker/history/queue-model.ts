// The queue model. A drain dequeues values one by one, and stops when it finds the queue empty.
import type { Json } from "../result.ts";
import type { ObjectModel } from "./object-checker.ts";
import { type Answer, type Operation, toCanonicalText } from "./operation.ts";
import type { Machine } from "./order-search.ts";
import { findQueueViolation } from "./queue.ts";

export const queueModel: ObjectModel = {
  prepare: (operations) => splitDrains(operations, false),
  createMachine: (operations) => createQueueMachine(operations),
  checkLinearizable: (operations) => checkWithoutSearch(operations),
  checkSequential: (operations) => findImpossibleDequeue(operations) ?? "unknown",
  // What came out first went in first.
  rank: (operations) => {
    const dequeueRanks = new Map<string, number>();
    const nameOf = ({ key, value }: Operation) => toCanonicalText([key ?? null, value]);
    operations.forEach((operation, i) => {
      if (
        operation.f === "dequeue" &&
        operation.outcome === "ok" &&
        !dequeueRanks.has(nameOf(operation))
      )
        dequeueRanks.set(nameOf(operation), operation.end + i / operations.length);
    });
    const ranks = operations.map((operation) =>
      operation.f === "enqueue"
        ? (dequeueRanks.get(nameOf(operation)) ?? Number.MAX_SAFE_INTEGER)
        : operation.end,
    );
    return (i) => ranks[i];
  },
};

const dequeuedBy = ({ f, outcome, value }: Operation): readonly Json[] => {
  if (outcome !== "ok" || f === "enqueue" || value === null) return [];
  return f === "drain" ? (value as readonly Json[]) : [value];
};

/** A value that came out more often than it went in violates every consistency level. */
const findImpossibleDequeue = (operations: readonly Operation[]): Answer => {
  const counts = new Map<string, number>();
  const change = (value: Json, by: number): number => {
    const count = (counts.get(toCanonicalText(value)) ?? 0) + by;
    counts.set(toCanonicalText(value), count);
    return count;
  };
  for (const { f, value } of operations) if (f === "enqueue") change(value, 1);
  const extra = operations.flatMap(dequeuedBy).find((value) => change(value, -1) < 0);
  if (extra === undefined) return undefined;
  const mentions = (operation: Operation) =>
    (operation.f === "enqueue" ? [operation.value] : dequeuedBy(operation)).some(
      (value) => toCanonicalText(value) === toCanonicalText(extra),
    );
  return {
    why: "a value was dequeued more often than it was enqueued",
    operations: operations.filter(mentions),
  };
};

/**
 * Replaces each drain with its dequeues. They all get the drain's interval, which allows more orders than the drain does, or with
 * `inTurn` consecutive parts of it, which allows fewer. A drain of unknown outcome may have taken every value that is missing.
 */
const splitDrains = (operations: readonly Operation[], inTurn: boolean): readonly Operation[] => {
  const missing =
    operations.filter(({ f }) => f === "enqueue").length - operations.flatMap(dequeuedBy).length;
  return operations.flatMap((operation): Operation[] => {
    if (operation.f !== "drain") return [operation];
    const { start, end, outcome } = operation;
    if (outcome !== "ok")
      return Array.from({ length: missing }, () => ({ ...operation, f: "dequeue" }));
    const values = [...dequeuedBy(operation), null];
    const slot = (end - start) / values.length;
    return values.map((value, i) => {
      const interval = inTurn
        ? { start: start + (i + 0.3) * slot, end: start + (i + 0.6) * slot }
        : {};
      return { ...operation, f: "dequeue", value, ...interval };
    });
  });
};

const checkWithoutSearch = (operations: readonly Operation[]): Answer => {
  const relaxed = findQueueViolation(splitDrains(operations, false));
  if (relaxed === "unknown") return findImpossibleDequeue(operations) ?? relaxed;
  const drains = operations.filter(({ f, outcome }) => f === "drain" && outcome === "ok");
  if (relaxed !== undefined || drains.length === 0) return relaxed;
  const strict = findQueueViolation(splitDrains(operations, true));
  // Event times are consecutive integers, so nothing starts or ends during such a drain, and its parts lose no order.
  const isExact = drains.every(({ start, end }) => end === start + 1);
  return strict === undefined || isExact ? strict : "unknown";
};

const createQueueMachine = (operations: readonly Operation[]): Machine => {
  const texts = operations.map(({ value }) => toCanonicalText(value));
  const items: string[] = [];
  let head = 0;
  const foundEmpty = (i: number) =>
    operations[i].f === "dequeue" && operations[i].outcome === "ok" && texts[i] === "null";
  return {
    isReadOnly: foundEmpty,
    stateKey: () => items.slice(head).join(),
    apply: (i) => {
      const { f, outcome } = operations[i];
      if (f === "enqueue") {
        items.push(texts[i]);
        return () => items.pop();
      }
      if (foundEmpty(i)) return head === items.length ? () => {} : undefined;
      if (head === items.length || (outcome === "ok" && items[head] !== texts[i])) return undefined;
      head++;
      return () => head--;
    },
  };
};
