import { expect, test } from "vitest";
import { ISOLATION_LEVELS, type Isolation } from "../../../checker/history/consistency.ts";
import type { Operation } from "../../../checker/history/operation.ts";
import { createIsolationCheck } from "../../../checker/history/transactions/isolation.ts";
import type { TransactionHistory } from "../../../specs/histories/dependencies.ts";
import { type IsolationLevel, LEVELS } from "../../../specs/histories/isolation.ts";
import { randomOf } from "./random-history.ts";

const KEYS = ["x", "y"];
/** `snapshot-isolation` as the specs name it. */
const inSpecs = (level: Isolation) =>
  level.replace(/-(.)/g, (_, letter) => letter.toUpperCase()) as IsolationLevel;

test("the words are those of the specs", () => {
  expect(ISOLATION_LEVELS.map(inSpecs).sort()).toEqual(Object.keys(LEVELS).sort());
});

interface Made {
  readonly history: TransactionHistory<number, string>;
  readonly operations: readonly Operation[];
  /** Somebody reads all at the end, so that the order of all versions is known. */
  readonly isRead: boolean;
}

/** Transactions that read any version there ever was, written in any order; the last reads all. */
const random = (seed: number, model: "list-append" | "rw-register"): Made => {
  const next = randomOf(seed);
  const size = 2 + next(3);
  const isRead = next(3) > 0;
  const aborted = new Set([...Array(size).keys()].filter(() => next(9) === 0));
  const starts = [...Array(size).keys()].map((id) => 10 * id - next(25));
  const ends = starts.map((start) => start + 1 + next(30));
  const written = KEYS.map((key) => {
    const writers = [...Array(size).keys()].filter(() => next(2) === 0);
    return [
      key,
      writers.sort((one, other) => (next(4) === 0 ? next(3) - 1 : ends[one] - ends[other])),
    ] as const;
  });
  const versions = new Map(
    written.map(([key, writers]) => [key, writers.filter((id) => !aborted.has(id))]),
  );
  const reads = [...Array(size + 1).keys()].map((id) =>
    KEYS.flatMap((key) => {
      const all = written.find(([name]) => name === key)?.[1] ?? [];
      const committed = versions.get(key) ?? [];
      if (id === size) return isRead ? [{ key, from: committed.at(-1) ?? null }] : [];
      if (next(3) > 0) return [];
      const dirty = all.filter((writer) => aborted.has(writer) && writer !== id);
      if (model === "rw-register" && dirty.length > 0 && next(3) === 0)
        return [{ key, from: dirty[0] }];
      const own = committed.indexOf(id);
      const others = own < 0 ? committed : committed.slice(0, own);
      const at = next(4) === 0 ? next(others.length + 1) : others.length;
      return [{ key, from: at === 0 ? null : others[at - 1] }];
    }),
  );
  const last = { start: 1000, end: 1001 };
  const looked: { readonly id: number; readonly key: string; readonly from: number | null }[] = [];
  const operations = reads.map((found, id): Operation => {
    const steps = found.map(({ key, from }) => {
      const line = versions.get(key) ?? [];
      const list = from === null ? [] : line.slice(0, line.indexOf(from) + 1);
      return ["r", key, model === "list-append" ? list : from];
    });
    const writes = written.flatMap(([key, writers]) => {
      if (!writers.includes(id)) return [];
      const write = [model === "list-append" ? "append" : "w", key, id];
      // It may look at what it has written: the whole list then shows what came before.
      const line = versions.get(key) ?? [];
      const isFirst = !found.some(
        (read) => read.key === key && read.from !== (line[line.indexOf(id) - 1] ?? null),
      );
      if (model !== "list-append" || aborted.has(id) || !isFirst || next(3) > 0) return [write];
      looked.push({ id, key, from: line[line.indexOf(id) - 1] ?? null });
      return [write, ["r", key, line.slice(0, line.indexOf(id) + 1)]];
    });
    const { start, end } = id === size ? last : { start: starts[id], end: ends[id] };
    const outcome = aborted.has(id) ? "fail" : "ok";
    return {
      id,
      process: String(id),
      f: "txn",
      value: [...steps, ...writes],
      outcome,
      start,
      end,
      lines: [id + 1],
    };
  });
  const committed = operations
    .filter(({ id }) => !aborted.has(id))
    .map(({ id, start }) => ({
      id,
      reads: [...reads[id], ...looked.filter((read) => read.id === id)],
      after: new Set(
        operations
          .filter((other) => !aborted.has(other.id) && other.end < start)
          .map((other) => other.id),
      ),
    }));
  return { operations, isRead, history: { committed, aborted, versions, nameOf: String } };
};

test("random histories of lists are judged as the specs judge them, level by level", () => {
  const answers = new Map(ISOLATION_LEVELS.map((level) => [level, [0, 0]]));
  for (let seed = 0; seed < Number(process.env.SEEDS ?? 500); seed++) {
    const { history, operations, isRead } = random(seed, "list-append");
    const decide = createIsolationCheck(operations, "list-append", String);
    for (const level of ISOLATION_LEVELS) {
      const expected = LEVELS[inSpecs(level)](history);
      const holds = decide(level) === undefined;
      if (isRead || !holds) expect(holds, `seed ${seed}, ${level}`).toBe(expected);
      (answers.get(level) as number[])[Number(expected)]++;
    }
  }
  for (const [level, counts] of answers) expect(Math.min(...counts), level).toBeGreaterThan(10);
});

test("what is found in random histories of registers is really there", () => {
  let found = 0;
  for (let seed = 0; seed < Number(process.env.SEEDS ?? 500); seed++) {
    const { history, operations } = random(seed, "rw-register");
    const decide = createIsolationCheck(operations, "rw-register", String);
    for (const level of ISOLATION_LEVELS) {
      const violation = decide(level);
      if (violation === undefined) continue;
      found++;
      expect(LEVELS[inSpecs(level)](history), `seed ${seed}, ${level}`).toBe(false);
    }
  }
  expect(found).toBeGreaterThan(100);
});
