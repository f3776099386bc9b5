// Histories that are known by name, each with what it breaks and what it keeps.
import { expect, test } from "vitest";
import { type Consistency, checkHistory, type HistoryEvent } from "../../../checker/index.ts";

type Steps = readonly (readonly [string, string, unknown])[];

/** Transactions that all overlap. */
const together = (...transactions: readonly Steps[]): HistoryEvent[] =>
  inTurn(transactions, (i) => ({ start: i, end: 100 + i }));
/** One after the other. */
const inTurn = (
  transactions: readonly Steps[],
  time: (i: number) => { start: number; end: number } = (i) => ({ start: 2 * i, end: 2 * i + 1 }),
): HistoryEvent[] =>
  transactions.map((value, i) => ({ process: i, f: "txn", value: value as never, ...time(i) }));

/** `write x 1` by client 1, and so on: each client's operations in its order, and all at once. */
const clients = (
  ...programs: readonly (readonly (readonly [f: string, key: string, value: unknown])[])[]
): HistoryEvent[] =>
  programs.flatMap((program, process) =>
    program.map(([f, key, value], i) => ({
      process,
      f,
      key,
      value: value as never,
      start: 10 * i,
      end: 10 * i + 9,
    })),
  );

test.each<
  [string, readonly HistoryEvent[], breaks: Consistency, keeps: Consistency, anomaly: string]
>([
  [
    "write skew",
    together(
      [
        ["r", "x", []],
        ["r", "y", []],
        ["append", "x", 1],
      ],
      [
        ["r", "x", []],
        ["r", "y", []],
        ["append", "y", 2],
      ],
    ),
    "serializable",
    "snapshot-isolation",
    "write skew",
  ],
  [
    "lost update",
    together(
      [
        ["r", "x", null],
        ["w", "x", 1],
      ],
      [
        ["r", "x", null],
        ["w", "x", 2],
      ],
    ),
    "parallel-snapshot-isolation",
    "read-committed",
    "lost update",
  ],
  [
    "long fork",
    together(
      [["append", "x", 1]],
      [["append", "y", 2]],
      [
        ["r", "x", [1]],
        ["r", "y", []],
      ],
      [
        ["r", "x", []],
        ["r", "y", [2]],
      ],
    ),
    "snapshot-isolation",
    "parallel-snapshot-isolation",
    "long fork",
  ],
  [
    "read-only anomaly",
    together(
      [
        ["r", "checking", [0]],
        ["r", "saving", [0]],
        ["append", "checking", -11],
      ],
      [
        ["r", "saving", [0]],
        ["append", "saving", 20],
      ],
      [
        ["r", "checking", [0]],
        ["r", "saving", [0, 20]],
      ],
      [
        ["append", "checking", 0],
        ["append", "saving", 0],
      ],
    ),
    "serializable",
    "snapshot-isolation",
    "read-only anomaly",
  ],
  [
    "read skew",
    together(
      [
        ["append", "x", 1],
        ["append", "y", 2],
      ],
      [
        ["r", "x", [1]],
        ["r", "y", []],
      ],
    ),
    "parallel-snapshot-isolation",
    "read-committed",
    "read skew",
  ],
  [
    "each transaction overwrites the other",
    together(
      [
        ["append", "x", 1],
        ["append", "y", 1],
      ],
      [
        ["append", "x", 2],
        ["append", "y", 2],
      ],
      [
        ["r", "x", [1, 2]],
        ["r", "y", [2, 1]],
      ],
    ),
    "read-uncommitted",
    "read-uncommitted",
    "dirty write",
  ],
  [
    "a read that is late",
    inTurn([[["append", "x", 1]], [["r", "x", []]]]),
    "strict-serializable",
    "serializable",
    "stale read",
  ],
])("%s", (_, history, breaks, keeps, anomaly) => {
  const result = checkHistory(history, { consistency: breaks });
  expect(result).toMatchObject({ verdict: "violated", violations: [{ anomaly }] });
  if (keeps !== breaks) expect(checkHistory(history, { consistency: keeps }).verdict).toBe("holds");
});

test.each<[string, readonly HistoryEvent[], breaks: Consistency, keeps: Consistency]>([
  [
    "both see the store before the other's write",
    clients(
      [
        ["write", "x", 1],
        ["read", "y", null],
      ],
      [
        ["write", "y", 1],
        ["read", "x", null],
      ],
    ),
    "sequential",
    "read-your-writes",
  ],
  [
    "two readers see two writes in opposite orders",
    clients(
      [["write", "x", 1]],
      [["write", "y", 1]],
      [
        ["read", "x", 1],
        ["read", "y", null],
      ],
      [
        ["read", "y", 1],
        ["read", "x", null],
      ],
    ),
    "sequential",
    "monotonic-reads",
  ],
  [
    "a client does not see what it wrote",
    clients([
      ["write", "x", 1],
      ["read", "x", null],
    ]),
    "read-your-writes",
    "monotonic-reads",
  ],
  [
    "a client sees an older version than before",
    clients(
      [["write", "x", 1]],
      [
        ["read", "x", 1],
        ["read", "x", null],
      ],
    ),
    "monotonic-reads",
    "read-your-writes",
  ],
  [
    "a client's writes are seen in the other order",
    clients(
      [
        ["write", "x", 1],
        ["write", "x", 2],
      ],
      [
        ["read", "x", 2],
        ["read", "x", 1],
      ],
    ),
    "monotonic-writes",
    "monotonic-reads",
  ],
  [
    "an answer is seen before what it answers",
    clients(
      [["write", "x", 1]],
      [
        ["read", "x", 1],
        ["write", "x", 2],
      ],
      [
        ["read", "x", 2],
        ["read", "x", 1],
      ],
    ),
    "writes-follow-reads",
    "monotonic-writes",
  ],
])("%s", (_, history, breaks, keeps) => {
  expect(checkHistory(history, { consistency: [breaks, keeps] }).consistency).toEqual({
    [breaks]: "violated",
    [keeps]: "holds",
  });
});

test("an operation of unknown outcome may have happened, late, or never", () => {
  const read = (value: unknown, start: number): HistoryEvent => ({
    process: "reader",
    f: "read",
    value: value as never,
    start,
    end: start + 1,
  });
  const unknown: HistoryEvent = { process: "writer", f: "write", value: 1, start: 0, end: null };
  expect(checkHistory([unknown, read(null, 2), read(1, 4)])).toMatchObject({
    verdict: "holds",
    unknown: 1,
  });
  expect(checkHistory([unknown, read(null, 2), read(null, 4)]).verdict).toBe("holds");
  expect(checkHistory([unknown, read(1, 2), read(null, 4)]).verdict).toBe("violated");
  // What failed did not happen.
  expect(checkHistory([{ ...unknown, type: "fail", end: 1 }, read(1, 2)]).verdict).toBe("violated");
});
