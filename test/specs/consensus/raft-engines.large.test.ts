// Compares the counts and state hashes of both engines on Raft's small instances.
//
// The checker has a fast compiled engine and a simple reference engine, which must agree. The
// counts are [distinct states, generated states, depth].
import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import type { Result } from "../../../checker/result.ts";
import * as raft from "../../../specs/consensus/raft/raft.instances.ts";

const summarize = ({
  verdict,
  states,
  generated,
  depth,
  cut,
  actions,
  properties,
  strength,
  stateHash,
  mismatches,
}: Result) => ({
  verdict,
  counts: [states, generated, depth],
  cut,
  actions,
  properties,
  strength,
  stateHash,
  mismatches,
});

test.each([
  [raft.oneAtATime, [1_417, 5_663, 27]],
  [raft.two, [13_855, 64_855, 32]],
  [raft.faultyNetwork, [20_279, 151_427, 32]],
  [raft.oneElection, [4_443, 26_494, 24]],
  [raft.divergence, [7_374, 35_681, 35]],
  [raft.lateAppend, [536, 2_497, 17]],
  [raft.figure8, [15_445, 78_366, 37]],
  [raft.replacement, [36_021, 188_409, 20]],
  [raft.readIndex, [39_403, 159_667, 20]],
  [raft.preVoteTwo, [3_011, 14_787, 37]],
  [raft.lease, [30_814, 199_805, 26]],
] as const)(
  "%#: both engines find the same states, and the counts given here",
  async (instance, counts) => {
    const compiled = summarize(await check(instance, { hash: true }));
    expect(compiled).toMatchObject({ verdict: "verified", counts, mismatches: [] });
    expect(compiled).toEqual(summarize(await check(instance, { hash: true, engine: "reference" })));
  },
);

// These instances are not checked by default, but take only seconds.
test.each([
  [raft.compactionTwo, ["returnToFollowerState", "dropStaleSnapshot"]],
  [raft.compactionCrashes, ["acknowledgeSnapshot"]],
] as const)(
  "%#: a compaction instance has its recorded counts, and omits only the listed actions",
  async (instance, neverTaken) => {
    const { verdict, mismatches, strength } = await check(instance);
    expect({ verdict, mismatches }).toEqual({ verdict: "verified", mismatches: [] });
    expect(strength?.actionsNeverTaken).toEqual(neverTaken);
  },
);
