// The textbook history of each anomaly, and which isolation levels allow it.
import { describe, expect, test } from "vitest";
import { ANOMALIES, type Anomaly, isFreeOf } from "../../specs/histories/anomalies.ts";
import type { TransactionHistory, VersionRead } from "../../specs/histories/dependencies.ts";
import {
  type IsolationLevel,
  LEVELS,
  readCommitted,
  serializable,
  strictSerializable,
} from "../../specs/histories/isolation.ts";
import { withExplanationListener } from "../../specs/language/explain.ts";

type Read = VersionRead<string, string>;
interface Example {
  /** The reads of each transaction: `x0` is the initial version of x, and `x1` the version by t1. */
  readonly reads: Readonly<Record<string, string>>;
  /** The writers of each key, oldest first. */
  readonly versions: Readonly<Record<string, string>>;
  readonly aborted?: string;
  /** `{ t2: "t1" }`: t1 had committed when t2 began. */
  readonly after?: Readonly<Record<string, string>>;
}

const words = (text = "") => text.split(" ").filter((word) => word !== "");

/** `x1` is read by key, `x1?` found by a scan. */
const parseRead = (text: string): Read => {
  const [, key, from, scanned] = /^([a-z])(\d)(\??)$/.exec(text)!;
  return { key, from: from === "0" ? null : `t${from}`, scanned: scanned !== "" };
};

const historyOf = ({
  reads,
  versions,
  aborted,
  after = {},
}: Example): TransactionHistory<string, string> => ({
  committed: Object.entries(reads).map(([id, read]) => ({
    id,
    reads: words(read).map(parseRead),
    after: new Set(words(after[id])),
  })),
  aborted: new Set(words(aborted)),
  versions: new Map(Object.entries(versions).map(([key, writers]) => [key, words(writers)])),
  nameOf: String,
});

const EXAMPLES: Record<Anomaly, Example> = {
  dirtyWrite: { reads: { t1: "", t2: "" }, versions: { x: "t1 t2", y: "t2 t1" } },
  dirtyRead: { reads: { t2: "x1" }, versions: {}, aborted: "t1" },
  lostUpdate: { reads: { t1: "x0", t2: "x0" }, versions: { x: "t1 t2" } },
  nonRepeatableRead: { reads: { t1: "x0 x2", t2: "" }, versions: { x: "t2" } },
  readSkew: { reads: { t1: "x0 y2", t2: "" }, versions: { x: "t2", y: "t2" } },
  phantom: { reads: { t1: "x0? x2?", t2: "" }, versions: { x: "t2" } },
  writeSkew: { reads: { t1: "x0 y0", t2: "x0 y0" }, versions: { x: "t1", y: "t2" } },
  readOnlyAnomaly: {
    reads: { t1: "x0 y0", t2: "y0", t3: "x0 y2" },
    versions: { x: "t1", y: "t2" },
  },
  longFork: { reads: { t1: "", t2: "", t3: "x1 y0", t4: "x0 y2" }, versions: { x: "t1", y: "t2" } },
  staleRead: { reads: { t1: "", t2: "x0" }, versions: { x: "t1" }, after: { t2: "t1" } },
};

const ALL_BUT_STRICT = Object.keys(LEVELS).slice(0, -1) as IsolationLevel[];

/** The levels that allow each; every other level forbids it. */
const ALLOWED: Record<Anomaly, readonly IsolationLevel[]> = {
  dirtyWrite: [],
  dirtyRead: ["readUncommitted"],
  lostUpdate: ["readUncommitted", "readCommitted"],
  nonRepeatableRead: ["readUncommitted", "readCommitted"],
  readSkew: ["readUncommitted", "readCommitted"],
  phantom: ["readUncommitted", "readCommitted", "repeatableRead"],
  writeSkew: ["readUncommitted", "readCommitted", "parallelSnapshotIsolation", "snapshotIsolation"],
  readOnlyAnomaly: [
    "readUncommitted",
    "readCommitted",
    "parallelSnapshotIsolation",
    "snapshotIsolation",
  ],
  longFork: ["readUncommitted", "readCommitted", "parallelSnapshotIsolation"],
  staleRead: ALL_BUT_STRICT,
};

/** The isolation levels that the history satisfies. */
const levelsOf = (history: TransactionHistory<string, string>) =>
  Object.entries(LEVELS).flatMap(([name, holds]) => (holds(history) ? [name] : []));

describe.each(ANOMALIES)("%s", (anomaly) => {
  const history = historyOf(EXAMPLES[anomaly]);

  test("is detected in its textbook history", () => {
    expect(isFreeOf(history, anomaly)).toBe(false);
  });

  test("is allowed by exactly the levels that the literature lists", () => {
    expect(levelsOf(history)).toEqual(ALLOWED[anomaly]);
  });
});

const reasonOf = (holds: () => boolean): string[] => {
  const reasons: string[] = [];
  withExplanationListener(
    (reason) => void reasons.push(reason()),
    () => expect(holds()).toBe(false),
  );
  return reasons;
};

test("a violation is explained by its shortest cycle", () => {
  expect(reasonOf(() => serializable(historyOf(EXAMPLES.writeSkew)))).toEqual([
    "write skew: t1 -rw(y)-> t2 -rw(x)-> t1\n" +
      "  t1 read y, and t2 overwrote what it had read (rw)\n" +
      "  t2 read x, and t1 overwrote what it had read (rw)",
  ]);
  expect(reasonOf(() => readCommitted(historyOf(EXAMPLES.dirtyRead)))).toEqual([
    "dirty read: t2 read x from t1 and committed, and t1 aborted",
  ]);
});

test("a serializable history can violate real-time order", () => {
  const stale = historyOf({
    reads: { t1: "", t2: "x0" },
    versions: { x: "t1" },
    after: { t2: "t1" },
  });
  expect(serializable(stale)).toBe(true);
  expect(reasonOf(() => strictSerializable(stale))[0]).toContain(
    "t1 committed before t2 began (time)",
  );
});

test("a serial history satisfies every level", () => {
  const serial = historyOf({
    reads: { t1: "x0 y0", t2: "x1 y0", t3: "x1? y2?" },
    versions: { x: "t1 t3", y: "t2" },
    after: { t2: "t1", t3: "t1 t2" },
  });
  expect(levelsOf(serial)).toEqual(Object.keys(LEVELS));
  expect(ANOMALIES.filter((anomaly) => isFreeOf(serial, anomaly))).toEqual(ANOMALIES);
});
