// Replays that stop halfway or meet a failover, which running nodes do only by chance.
// services/cluster/replays.ci.test.ts restarts real nodes.
import { expect, test } from "vitest";
import { ReplayCheck, type StoredDigest } from "../../../../impl/kit/supervisor/replay-check.ts";
import { v1 as machine } from "./bank.ts";

const LAST_INDEX = 3;

/** Starts a replica whose log has three entries. Each adds an amount to its state. */
const startReplica = (stored?: StoredDigest, epoch = 1) => {
  const state = { machine: { total: 0 }, answered: {} };
  const saved: (StoredDigest | undefined)[] = [];
  let index = 0;
  const check = new ReplayCheck(
    {
      machine,
      state,
      index: () => index,
      isLeader: () => true,
      hasUnappliedEntries: () => index < LAST_INDEX,
      epochAt: () => epoch,
    },
    { file: "digests", stored, save: (digest) => void saved.push(digest) },
  );
  const apply = (...amounts: number[]): void => {
    for (const amount of amounts) {
      check.beforeChange(++index);
      state.machine.total += amount;
    }
  };
  const stop = (): StoredDigest | undefined => {
    Array.from(check.saveFinalState());
    return saved.at(-1);
  };
  return { check, apply, stop };
};

const storeDigest = (): StoredDigest | undefined => {
  const { apply, stop } = startReplica();
  apply(10, 10, 10);
  return stop();
};

test("a replay that is halfway allows no checkpoint, and does not replace the stored digest", () => {
  const { check, apply, stop } = startReplica(storeDigest());
  expect(check.isUnconfirmed).toBe(false);
  apply(9);
  check.requireSamePast();
  expect([check.isUnconfirmed, stop()]).toEqual([true, undefined]);
  apply(9, 9);
  expect(check.isUnconfirmed).toBe(true);
  expect(() => check.requireSamePast()).toThrow("up to entry 3 gives another state");
});

test("a replay is compared before a later entry of the same step changes the state", () => {
  const { check, apply } = startReplica(storeDigest());
  apply(10, 10, 10, 5);
  check.requireSamePast();
  expect([check.isPending, check.isUnconfirmed]).toEqual([false, false]);

  const changed = startReplica(storeDigest());
  changed.apply(9, 9, 9, 3);
  expect(() => changed.check.requireSamePast()).toThrow("another state");
});

test("entries that a failover has replaced are not compared", () => {
  const { check, apply } = startReplica(storeDigest(), 2);
  apply(1, 2, 3);
  check.requireSamePast();
  expect(check.isPending).toBe(false);
});
