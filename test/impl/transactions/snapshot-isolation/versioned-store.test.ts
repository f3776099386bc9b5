// The versioned store keeps each key's values by commit time (`at`). The last argument of `write`
// is the oldest snapshot that must stay readable. `randomHistory` interleaves random transactions
// on a scheduler, whose answer "late" aborts one.
import { expect, test } from "vitest";
import {
  type VersionedStore,
  versionedStore,
} from "../../../../impl/transactions/snapshot-isolation/versioned-store.ts";
import { isFreeOf } from "../../../../specs/histories/anomalies.ts";
import { serializable, snapshotIsolation } from "../../../../specs/histories/isolation.ts";
import { randomHistory, type Scheduler, seeds } from "../random-histories.ts";

const { read, write, isChanged, rowsIn, cut, paste } = versionedStore;

/** Implements snapshot isolation on the store. A transaction writes its own name as the value. */
const createScheduler = ({ firstCommitterWins = true } = {}): Scheduler => {
  const store: VersionedStore = [];
  const running = new Map<string, { readonly snapshot: number; readonly written: Set<string> }>();
  let now = 0;
  return {
    begin: (transaction) => void running.set(transaction, { snapshot: now, written: new Set() }),
    read: (transaction, key) => {
      const { snapshot, written } = running.get(transaction)!;
      return { value: written.has(key) ? transaction : read(store, key, snapshot) };
    },
    write: (transaction, key) => {
      running.get(transaction)!.written.add(key);
      return "done";
    },
    commit: (transaction) => {
      const { snapshot, written } = running.get(transaction)!;
      if (firstCommitterWins && [...written].some((key) => isChanged(store, key, snapshot)))
        return "late";
      now++;
      running.delete(transaction);
      const oldest = Math.min(now, ...[...running.values()].map((one) => one.snapshot));
      for (const key of written) write(store, key, { at: now, value: transaction }, oldest);
      return "done";
    },
    abort: (transaction) => void running.delete(transaction),
  };
};

test("random transactions keep snapshot isolation, and show write skew", () => {
  const histories = seeds(80).map((seed) => randomHistory(createScheduler(), seed));
  expect(histories.findIndex((history) => !snapshotIsolation(history))).toBe(-1);
  expect(
    histories.some((history) => !serializable(history) && !isFreeOf(history, "writeSkew")),
  ).toBe(true);
});

test("updates are lost without first-committer-wins", () => {
  const losesUpdate = (seed: number) => {
    const history = randomHistory(createScheduler({ firstCommitterWins: false }), seed);
    return !isFreeOf(history, "lostUpdate");
  };
  expect(seeds(80).some(losesUpdate)).toBe(true);
});

test("snapshots are stable, and versions that no snapshot can read are dropped", () => {
  const store: VersionedStore = [];
  write(store, "b", { at: 1, value: "old" }, 0);
  write(store, "a", { at: 2, value: "first" }, 0);
  write(store, "b", { at: 3, value: "new" }, 1);
  expect([0, 1, 2, 3].map((at) => read(store, "b", at))).toEqual([null, "old", "old", "new"]);
  expect([2, 3].map((at) => isChanged(store, "b", at))).toEqual([true, false]);

  // Writing null deletes b, but snapshot 3 still sees it.
  write(store, "b", { at: 4, value: null }, 3);
  expect([3, 4].map((at) => read(store, "b", at))).toEqual(["new", null]);

  // Once no snapshot from before the deletion is needed, the row disappears.
  write(store, "b", { at: 5, value: null }, 5);
  expect(rowsIn(store, { from: "", until: null }).map(({ key }) => key)).toEqual(["a"]);
});

test("cut and paste move rows to another store", () => {
  const [source, destination]: VersionedStore[] = [[], []];
  for (const key of ["a", "b", "c", "d"]) write(source, key, { at: 1, value: key });
  paste(destination, cut(source, { from: "b", until: "d" }));

  // Pasting a row again does not duplicate it.
  paste(destination, [{ key: "b", versions: [{ at: 1, value: "b" }] }]);
  expect([source, destination].map((store) => store.map(({ key }) => key))).toEqual([
    ["a", "d"],
    ["b", "c"],
  ]);
});

test("a write without `oldest` keeps all versions, including a deletion", () => {
  const store: VersionedStore = [];
  const values = ["first", "second", null];
  for (const [at, value] of values.entries()) write(store, "k", { at, value });
  expect([0, 1, 2].map((at) => read(store, "k", at))).toEqual(values);
  expect(isChanged(store, "k", 1)).toBe(true);
});

test("a version that arrives late does not hide a newer one", () => {
  const store: VersionedStore = [];
  for (const at of [2, 5, 3, 1]) write(store, "k", { at, value: `v${at}` });
  expect([1, 2, 4, 5].map((at) => read(store, "k", at))).toEqual(["v1", "v2", "v3", "v5"]);
  expect(isChanged(store, "k", 4)).toBe(true);

  write(store, "k", { at: 5, value: "again" });
  write(store, "k", { at: 4, value: null }, 5);
  expect(store).toEqual([{ key: "k", versions: [{ at: 5, value: "again" }] }]);
});

test("a missing timestamp, snapshot or end of a span is an error that changes nothing", () => {
  const store: VersionedStore = [];
  write(store, "k", { at: 1, value: "kept" });
  const before = structuredClone(store);
  expect(() => write(store, "new", "value" as never)).toThrow("{ at, value }");
  expect(() => isChanged(store, "k", undefined as never)).toThrow("snapshot");
  for (const select of [rowsIn, cut])
    expect(() => select(store, { from: "a", to: "z" } as never)).toThrow("{ from, until }");
  expect(store).toEqual(before);
});
