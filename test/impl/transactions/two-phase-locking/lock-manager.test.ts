// `acquire` returns whether a lock was granted, and queues the request otherwise. `randomHistory`
// interleaves random transactions on a scheduler, and records what they read and wrote.
import { describe, expect, test } from "vitest";
import {
  type LockTable,
  lockManager,
  onKey,
} from "../../../../impl/transactions/two-phase-locking/lock-manager.ts";
import { serializable, strictSerializable } from "../../../../specs/histories/isolation.ts";
import { randomHistory, type Scheduler, seeds } from "../random-histories.ts";

const SHARED = false;
const EXCLUSIVE = true;

const { acquire, release, waits, deadlockOf, victimOf } = lockManager;
const [x, y] = [onKey("x"), onKey("y")];

/** Strict two-phase locking; without `strict`, reads release their lock at once. */
const twoPhaseLocking = (strict = true): Scheduler => {
  const locks: LockTable = [];
  const store = new Map<string, string>();
  const written = new Map<string, Set<string>>();
  return {
    begin: (t) => void written.set(t, new Set()),
    read: (t, key) => {
      if (!acquire(locks, t, onKey(key), SHARED)) return "waits";
      const value = written.get(t)!.has(key) ? t : (store.get(key) ?? null);
      if (!strict && written.get(t)!.size === 0) release(locks, t);
      return { value };
    },
    write: (t, key) => {
      if (!acquire(locks, t, onKey(key), EXCLUSIVE)) return "waits";
      written.get(t)!.add(key);
      return "done";
    },
    commit: (t) => {
      for (const key of written.get(t)!) store.set(key, t);
      release(locks, t);
      return "done";
    },
    abort: (t) => release(locks, t),
    victim: () => {
      const graph = waits(locks);
      const deadlocks = graph.map(({ from }) => deadlockOf(graph, from));
      return victimOf(deadlocks.find((each) => each.length > 0) ?? []);
    },
  };
};

describe("locks", () => {
  test("shared locks are compatible, and an exclusive lock excludes all others", () => {
    const locks: LockTable = [];
    expect(acquire(locks, "a", x, SHARED)).toBe(true);
    expect(acquire(locks, "b", x, SHARED)).toBe(true);
    expect(acquire(locks, "c", x, EXCLUSIVE)).toBe(false);
    expect(acquire(locks, "c", y, EXCLUSIVE)).toBe(true);
    release(locks, "a");
    expect(acquire(locks, "c", x, EXCLUSIVE)).toBe(false);
    release(locks, "b");
    expect(acquire(locks, "c", x, EXCLUSIVE)).toBe(true);
    expect(locks).toHaveLength(2);
  });

  test("waiters are served in order, but a holder can upgrade ahead of them", () => {
    const locks: LockTable = [];
    acquire(locks, "a", x, SHARED);
    expect(acquire(locks, "b", x, EXCLUSIVE)).toBe(false);
    expect(acquire(locks, "c", x, SHARED)).toBe(false);
    expect(acquire(locks, "a", x, EXCLUSIVE)).toBe(true);
    release(locks, "a");
    expect(acquire(locks, "c", x, SHARED)).toBe(false);
    expect(acquire(locks, "b", x, EXCLUSIVE)).toBe(true);
  });

  test("a range lock also covers keys that do not exist yet", () => {
    const locks: LockTable = [];
    expect(acquire(locks, "a", { from: "b", until: "d" }, SHARED)).toBe(true);
    expect(acquire(locks, "b", onKey("c"), EXCLUSIVE)).toBe(false);
    expect(acquire(locks, "c", onKey("d"), EXCLUSIVE)).toBe(true);
    expect(acquire(locks, "d", { from: "b", until: null }, SHARED)).toBe(false);
  });

  test("a cycle of waits is a deadlock, and all of its members choose the same victim", () => {
    const locks: LockTable = [];
    acquire(locks, "a", x, EXCLUSIVE);
    acquire(locks, "b", y, EXCLUSIVE);
    acquire(locks, "a", y, EXCLUSIVE);
    expect(deadlockOf(waits(locks), "a")).toEqual([]);
    acquire(locks, "b", x, EXCLUSIVE);
    acquire(locks, "c", x, EXCLUSIVE);
    const graph = waits(locks);
    expect(["a", "b", "c"].map((t) => victimOf(deadlockOf(graph, t)))).toEqual([
      "b",
      "b",
      undefined,
    ]);
  });
});

test("random transactions are strictly serializable", () => {
  for (const seed of seeds(80)) {
    const history = randomHistory(twoPhaseLocking(), seed);
    expect({ seed, holds: strictSerializable(history) }).toEqual({ seed, holds: true });
  }
});

test("releasing read locks early breaks serializability", () => {
  expect(seeds(80).some((seed) => !serializable(randomHistory(twoPhaseLocking(false), seed)))).toBe(
    true,
  );
});
