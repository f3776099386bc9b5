// The catalogue checks these protocols through their variants. Each must also verify on its own.
//
// A variant is a spec that extends a plain one, for example with crashes.
import { expect, test } from "vitest";
import { check } from "../../checker/designs/check/check.ts";
import { plainPaxosCommit } from "../../specs/commit/paxos-commit/paxos-commit.ts";
import { plainThreePhaseCommit } from "../../specs/commit/three-phase-commit/three-phase-commit.ts";
import { plainPrimaryBackup } from "../../specs/consensus/primary-backup/primary-backup.ts";
import { plainRaft } from "../../specs/consensus/raft/raft.ts";
import { plainZab } from "../../specs/consensus/zab/zab.ts";
import { instance } from "../../specs/language/index.ts";
import { plainLeaderFollower } from "../../specs/replication/leader-follower/leader-follower.ts";
import { plainWriteAheadLog } from "../../specs/storage/write-ahead-log/write-ahead-log.ts";
import type { AnyInstance } from "./protocol-of.ts";

/** If a variant adds no step for these constants, the expected counts are the variant's. */
const plain: readonly AnyInstance[] = [
  instance(
    plainPaxosCommit,
    { resourceManagers: 1, acceptors: 3, ballots: 2 },
    { expect: { states: 1_461 } },
  ),
  instance(plainThreePhaseCommit, { participants: 2 }, { expect: { states: 1_404 } }),
  instance(
    plainPrimaryBackup,
    { servers: 3, clients: [["write"], ["read"]], views: 3 },
    { expect: { states: 24_174 } },
  ),
  instance(
    plainLeaderFollower,
    { mode: "semi-synchronous", replicas: 3, writes: 2, epochs: 2, down: 1 },
    { expect: { states: 5_269 } },
  ),
  instance(
    plainZab,
    { servers: 3, proposals: [2, 1] },
    { symmetry: true, deadlockAllowed: "the epochs have run out" },
  ),
  instance(
    plainRaft,
    { servers: 3, terms: 2, entries: 1, inFlight: 1 },
    {
      within: (s) => s.network.size <= 1,
      deadlockAllowed: "the terms have run out",
    },
  ),
  instance(plainWriteAheadLog, { cells: 2, transactions: 2, tears: true }),
];

test.each(plain)("$target is verified without its variant", async (one) => {
  const result = await check(one);
  expect(result, result.message).toMatchObject({
    verdict: "verified",
    mismatches: [],
    strength: { actionsNeverTaken: [] },
  });
});
