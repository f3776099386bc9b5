// Compares the counts and state hashes of both engines on Raft's small instances.
//
// The checker has a fast compiled engine and a simple reference engine, which must agree. `states`
// counts distinct states, and `generated` also counts repeats.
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
  counts: { states, generated, depth },
  cut,
  actions,
  properties,
  strength,
  stateHash,
  mismatches,
});

test.each([
  { instance: raft.oneAtATime, states: 1_417, generated: 5_663, depth: 27 },
  { instance: raft.two, states: 13_855, generated: 64_855, depth: 32 },
  { instance: raft.faultyNetwork, states: 20_279, generated: 151_427, depth: 32 },
  { instance: raft.oneElection, states: 4_443, generated: 26_494, depth: 24 },
  { instance: raft.divergence, states: 7_374, generated: 35_681, depth: 35 },
  { instance: raft.lateAppend, states: 536, generated: 2_497, depth: 17 },
  { instance: raft.figure8, states: 15_445, generated: 78_366, depth: 37 },
  { instance: raft.replacement, states: 36_021, generated: 188_409, depth: 20 },
  { instance: raft.readIndex, states: 39_403, generated: 159_667, depth: 20 },
  { instance: raft.preVoteTwo, states: 3_011, generated: 14_787, depth: 37 },
  { instance: raft.lease, states: 30_814, generated: 199_805, depth: 26 },
] as const)(
  "%#: both engines find the same states, and the counts given here",
  async ({ instance, ...counts }) => {
    const compiled = summarize(await check(instance, { hash: true }));
    expect(compiled).toMatchObject({ verdict: "verified", counts, mismatches: [] });
    const reference = summarize(await check(instance, { hash: true, engine: "reference" }));
    expect(compiled).toEqual(reference);
  },
);

// These instances are not checked by default, but take only seconds.
test.each([
  { instance: raft.compactionTwo, neverTaken: ["returnToFollowerState", "dropStaleSnapshot"] },
  { instance: raft.compactionCrashes, neverTaken: ["acknowledgeSnapshot"] },
] as const)(
  "%#: a compaction instance has its recorded counts, and omits only the listed actions",
  async ({ instance, neverTaken }) => {
    const { verdict, mismatches, strength } = await check(instance);
    expect({ verdict, mismatches }).toEqual({ verdict: "verified", mismatches: [] });
    expect(strength?.actionsNeverTaken).toEqual(neverTaken);
  },
);
