import { expect, test } from "vitest";
import type { Operation } from "../../../checker/history/operation.ts";
import { groupIntoRegisters } from "../../../checker/history/registers/accesses.ts";
import { findSequentialViolation } from "../../../checker/history/registers/sequential.ts";
import { findSessionViolation } from "../../../checker/history/registers/session-guarantees.ts";
import { Budget } from "../../../checker/history/search/budget.ts";
import {
  monotonicReads,
  readYourWrites,
  sequentiallyConsistent,
} from "../../../specs/histories/consistency.ts";
import { randomOf } from "./random-history.ts";

type Call = { readonly f: string; readonly key: string; readonly value: number };

/** Clients that read from copies which are late, and may change the copy. */
const random = (
  seed: number,
  { keys, unique }: { readonly keys: number; readonly unique: boolean },
): Operation[] => {
  const next = randomOf(seed);
  const versions: number[][] = Array.from({ length: keys }, () => [0]);
  const shown = new Map<string, number>();
  return Array.from({ length: 7 }, (_, id) => {
    const process = String(next(3));
    const key = next(keys);
    const common = {
      id,
      process,
      key: String(key),
      lines: [id],
      start: 2 * id,
      end: 2 * id + 1,
      outcome: "ok" as const,
    };
    if (next(5) < 2) {
      const value = unique ? id + 1 : 1 + next(2);
      versions[key].push(value);
      if (next(3) > 0) shown.set(`${process} ${key}`, versions[key].length - 1);
      return {
        ...common,
        f: "write",
        value,
        ...(next(8) === 0 ? { outcome: "info" as const, end: Infinity } : {}),
      };
    }
    const least = next(6) === 0 ? 0 : (shown.get(`${process} ${key}`) ?? 0);
    const at = least + next(versions[key].length - least);
    shown.set(`${process} ${key}`, at);
    return { ...common, f: "read", value: versions[key][at] };
  });
};

const asSpec = (history: readonly Operation[]) =>
  history.map(({ id, process, f, key, value, outcome, start }) => ({
    id,
    // What follows an operation of unknown outcome does not wait for it.
    client: process,
    call: { f, key: String(key), value: value as number },
    result: outcome === "ok" ? { value: f === "read" ? (value as number) : -1 } : undefined,
    after: new Set(history.filter((other) => other.end < start).map((other) => other.id)),
  }));

const registers = {
  initial: {} as Readonly<Record<string, number>>,
  apply: (state: Readonly<Record<string, number>>, { f, key, value }: Call) =>
    f === "read"
      ? { state, result: { value: state[key] ?? 0 } }
      : { state: { ...state, [key]: value }, result: { value: -1 } },
};

test.each([
  ["one key", { keys: 1, unique: true }],
  ["two keys", { keys: 2, unique: true }],
  ["two keys and values that come again", { keys: 2, unique: false }],
])(
  "random histories with %s are sequentially consistent where the definition says so",
  (_, kind) => {
    const answers = [0, 0];
    for (let seed = 0; seed < Number(process.env.SEEDS ?? 300); seed++) {
      const history = random(seed, kind);
      const expected = sequentiallyConsistent(asSpec(history), registers);
      const found = findSequentialViolation(groupIntoRegisters(history, 0), Budget.unlimited());
      expect(found, `seed ${seed}`).not.toBe("unknown");
      expect(found === undefined, `seed ${seed}`).toBe(expected);
      // Operations are looked at in groups, too, in which they stand in any order.
      expect(
        findSequentialViolation(groupIntoRegisters(history.toReversed(), 0), Budget.unlimited()) ===
          undefined,
        `seed ${seed}, reversed`,
      ).toBe(expected);
      answers[Number(expected)]++;
      // What is shown is wrong by itself.
      if (typeof found === "object")
        expect(sequentiallyConsistent(asSpec(found.operations), registers), `seed ${seed}`).toBe(
          false,
        );
    }
    expect(Math.min(...answers)).toBeGreaterThan(20);
  },
);

/** Whether the definition holds for some order of all writes. */
const inSomeOrder = (
  writes: readonly string[],
  holds: (order: readonly string[]) => boolean,
): boolean => {
  const extend = (order: readonly string[]): boolean =>
    order.length === writes.length
      ? holds(order)
      : writes.some((write) => !order.includes(write) && extend([...order, write]));
  return extend([]);
};

test.each([
  ["read-your-writes", readYourWrites],
  ["monotonic-reads", monotonicReads],
] as const)(
  "%s: random histories are judged as the definition judges them with the best order of writes",
  (name, definition) => {
    const answers = [0, 0];
    for (let seed = 0; seed < Number(process.env.SEEDS ?? 400); seed++) {
      const made = random(seed, { keys: 1, unique: true });
      const history = made.map((one): Operation => ({ ...one, outcome: "ok", end: one.start + 1 }));
      const operations = asSpec(history);
      const isUpdate = ({ call }: { call: Call }) => call.f === "write";
      const ids = operations.filter(isUpdate).map(({ id }) => String(id));
      const expected = inSomeOrder(ids, (order) => {
        const precedes = (one: { id: number }, other: { id: number }) =>
          order.indexOf(String(one.id)) < order.indexOf(String(other.id));
        // A client's own writes are versions in the order in which it made them.
        const isKept = operations.every((one) =>
          operations.every(
            (two) =>
              !isUpdate(one) ||
              !isUpdate(two) ||
              one.client !== two.client ||
              one.id >= two.id ||
              precedes(one, two),
          ),
        );
        return (
          (name === "monotonic-reads" || isKept) &&
          definition(operations, registers, { isUpdate, precedes })
        );
      });
      const all = groupIntoRegisters(history, 0);
      expect(findSessionViolation(all, name, String) === undefined, `seed ${seed}`).toBe(expected);
      answers[Number(expected)]++;
    }
    expect(Math.min(...answers)).toBeGreaterThan(10);
  },
);
