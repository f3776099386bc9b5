// The database uses indexed versions of the lock table and of the multi-version row store. These
// tests give the same random operations to them and to the simple versions, which other tests
// compare with the specs. A `Tape` is a seeded source of random choices. A span is a range of keys.
import { expect, test } from "vitest";
import { Tape } from "../../../impl/runtime/simulator/tape.ts";
import { IndexedRows, readRow } from "../../../impl/transactions/indexed-rows.ts";
import {
  type VersionedStore,
  versionedStore,
} from "../../../impl/transactions/snapshot-isolation/versioned-store.ts";
import { IndexedLocks } from "../../../impl/transactions/two-phase-locking/indexed-locks.ts";
import {
  type LockTable,
  lockManager,
  onKey,
  type Span,
} from "../../../impl/transactions/two-phase-locking/lock-manager.ts";
import { isLarge, listSeeds, seedCount } from "../../large.ts";

const KEYS = ["", "a", "a\0", "b", "c", "d", "e", "f"];
const ALL: Span = { from: "", until: null };
const seeds = listSeeds(isLarge ? seedCount(50) : 10);

const drawKey = (draw: Tape): string => KEYS[draw.choose(KEYS.length)];
const drawSpan = (draw: Tape): Span =>
  draw.chance(0.6)
    ? onKey(drawKey(draw))
    : { from: drawKey(draw), until: draw.chance(0.2) ? null : drawKey(draw) };
const asSet = (list: readonly object[]): string =>
  [...new Set(list.map((one) => JSON.stringify(one)))].sort().join();

test("indexed locks are granted and queued like plain ones", () => {
  for (const seed of seeds) {
    const draw = new Tape({ seed });
    const plain: LockTable = [];
    const indexed = new IndexedLocks();
    let reloaded = new IndexedLocks();
    for (let step = 0; step < 100; step++) {
      // One of five transactions releases its locks, or requests another.
      const name = `t${draw.choose(5)}`;
      if (draw.chance(0.2)) {
        lockManager.release(plain, name);
        for (const locks of [indexed, reloaded]) locks.release(name);
      } else {
        const span = drawSpan(draw);
        const isExclusive = draw.chance(0.4);
        const request = [name, span, isExclusive] as const;
        const isGranted = lockManager.acquire(plain, ...request);
        for (const locks of [indexed, reloaded]) expect(locks.acquire(...request)).toBe(isGranted);
      }
      expect(asSet(indexed.toTable())).toBe(asSet(plain));
      expect(asSet(indexed.listWaits())).toBe(asSet(lockManager.waits(plain)));
      // A node that loads a snapshot must keep the same state as the others.
      expect(JSON.stringify(reloaded.toTable())).toBe(JSON.stringify(indexed.toTable()));
      if (draw.chance(0.1)) reloaded = new IndexedLocks(reloaded.toTable());
    }
  }
});

test("indexed rows read like plain ones in every retained snapshot", () => {
  for (const seed of seeds) {
    const draw = new Tape({ seed });
    const plain: VersionedStore = [];
    let indexed = new IndexedRows();
    let oldest = 0;
    for (let at = 1; at < 100; at++) {
      // Commit a write or a deletion (null) at time `at`. The plain store keeps all versions.
      const version = { at, value: draw.chance(0.3) ? null : String(at) };
      const written = drawKey(draw);
      versionedStore.write(plain, written, version, 0);
      indexed.write(written, version);
      // Drop old versions by age (15 commits) and by a random size limit.
      oldest = Math.max(oldest, at - 15, indexed.shrinkHistory(100 + draw.choose(2_000)));
      indexed.collect(oldest);

      // Sometimes remove a range of keys, or reload the indexed store from its rows.
      if (draw.chance(0.05)) {
        const span = drawSpan(draw);
        versionedStore.cut(plain, span);
        indexed.cut(span);
      }
      if (draw.chance(0.05)) indexed = new IndexedRows([...indexed.rowsIn(ALL)]);

      // Compare all keys in a random retained snapshot.
      const snapshot = oldest + draw.choose(at - oldest + 1);
      const actual = KEYS.map((key) => {
        const [row] = indexed.rowsIn(onKey(key));
        const value = row === undefined ? null : readRow(row, snapshot);
        return [value, indexed.isChanged(key, snapshot)];
      });
      const expected = KEYS.map((key) => [
        versionedStore.read(plain, key, snapshot),
        versionedStore.isChanged(plain, key, snapshot),
      ]);
      expect(JSON.stringify(actual)).toBe(JSON.stringify(expected));
    }

    // With no room for history, only the latest version of each undeleted row remains.
    indexed.shrinkHistory(0);
    const live = plain.filter(({ versions }) => versions.at(-1)?.value !== null);
    expect([...indexed.rowsIn(ALL)]).toEqual(
      live.map(({ key, versions }) => ({ key, versions: versions.slice(-1) })),
    );
  }
});
