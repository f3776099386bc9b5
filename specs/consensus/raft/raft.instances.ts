// Small instances of Raft, bounded by the number of servers, terms, log entries and messages in flight.
// No count from another checker is known. The tests compare those of Quorate's two engines.
import { electionProof } from "./election-proof.ts";
import { instance, s1, situation } from "./raft-instance.ts";
import { noSnapshot } from "./variants/snapshots.ts";

export * from "./mutants/clients.mutants.ts";
export * from "./mutants/commitment.mutants.ts";
export * from "./mutants/election.mutants.ts";
export * from "./mutants/membership.mutants.ts";
export * from "./mutants/pipelining.mutants.ts";
export * from "./mutants/pre-vote.mutants.ts";
export * from "./mutants/reads.mutants.ts";
export * from "./mutants/replication.mutants.ts";
export * from "./mutants/silence.mutants.ts";
export * from "./mutants/snapshots.mutants.ts";
export * from "./mutants/strict.mutants.ts";
export * from "./nightly.ts";
export { raft } from "./variants/raft-variants.ts";

/**
 * Unreachable witnesses. `olderTermCommitted` needs two entries. `truncation` needs three servers, because with two, the
 * elected server has every entry that the other has.
 */
const oneEntry = ["olderTermCommitted"] as const;
const twoServers = ["truncation"] as const;

// The logs of two servers never conflict, so some actions are never taken. These instances let both engines compare counts.
export const oneAtATime = instance(
  { servers: 2, terms: 2, entries: 1, inFlight: 1, crashes: true },
  { outOfReach: [...oneEntry, ...twoServers], expect: { states: 1_417, generated: 5_663, depth: 27 } },
);
/** Messages can be reordered. */
export const two = instance(
  { servers: 2, terms: 2, entries: 1, inFlight: 2, crashes: true },
  { outOfReach: [...oneEntry, ...twoServers], expect: { states: 13_855, generated: 64_855, depth: 32 } },
);
/** The network also loses and duplicates messages. */
export const faultyNetwork = instance(
  { servers: 2, terms: 2, entries: 1, inFlight: 2, crashes: true, loss: true, copies: 2 },
  { outOfReach: [...oneEntry, ...twoServers], proof: electionProof, expect: { states: 20_279, generated: 151_427, depth: 32 } },
);
export const twoEntries = instance(
  { servers: 2, terms: 2, entries: 2, inFlight: 2, crashes: true },
  { default: false, outOfReach: twoServers, expect: { states: 64_611, generated: 313_829, depth: 36 } },
);

export const three = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, crashes: true },
  { outOfReach: oneEntry, expect: { states: 152_597, generated: 1_040_866, depth: 38 } },
);
export const noCrashesTwoEntries = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 1 },
  { expect: { states: 177_957, generated: 975_907, depth: 43 } },
);
/** The smallest instance that reaches every witness. */
export const threeTwoEntries = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 1, crashes: true },
  { default: false, expect: { states: 952_859, generated: 6_642_196, depth: 45 } },
);

// Optional features, with crashes. Instances with leases are in reads.mutants.ts.

/** Uses coarse steps, so the effects of messages in flight are not covered. */
export const readIndexCrashes = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 0, crashes: true, coarse: true, reads: "index" },
  {
    name: "read-index-crashes",
    outOfReach: ["truncation", "leaderStepsDown"],
    expect: { states: 108_793, generated: 605_002, depth: 21 },
  },
);
/** Elections and appends use messages, one in flight at a time. Confirming a read with one server is still one step. */
export const readIndexMessages = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 1, crashes: true, reads: "index" },
  { name: "read-index-messages", default: false, expect: { states: 3_975_047, generated: 30_681_235, depth: 49 } },
);

/**
 * The log has one entry, so a snapshot covers all of it. With only one message in flight, a server never receives an entry that
 * is already in its snapshot.
 */
export const compactionCrashes = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, crashes: true, snapshots: true },
  {
    name: "compaction-crashes",
    default: false,
    outOfReach: oneEntry,
    expect: { states: 725_456, generated: 5_405_041, depth: 42 },
  },
);
/** Two messages in flight, so a server can receive an entry already in its snapshot. With two servers, logs never conflict. */
export const compactionTwo = instance(
  { servers: 2, terms: 2, entries: 1, inFlight: 2, crashes: true, snapshots: true },
  {
    name: "compaction-two",
    outOfReach: [...oneEntry, ...twoServers],
    expect: { states: 42_797, generated: 225_035, depth: 34 },
  },
);
const compacting: object = noSnapshot;
/** Two messages in flight among three servers. The first server starts as the leader of term 1. */
export const compactionMessages = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 2, crashes: true, snapshots: true },
  {
    name: "compaction-messages",
    default: false,
    expect: { states: 3_538_923, generated: 28_979_614, depth: 40 },
    init: situation(
      [
        { currentTerm: 1, votedFor: s1, role: "leader", ...compacting },
        { currentTerm: 1, votedFor: s1, ...compacting },
        { currentTerm: 1, ...compacting },
      ],
      { 1: s1 },
    ),
    outOfReach: oneEntry,
  },
);

/** The leader may send two entries at once, and send again before they are acknowledged. */
export const pipelined = instance(
  { servers: 2, terms: 2, entries: 2, inFlight: 1, crashes: true, batch: 2 },
  { name: "pipelined", outOfReach: twoServers, expect: { states: 10_763, generated: 72_191, depth: 31 } },
);

/** Pre-vote with one entry, one message in flight and no crashes. */
export const preVoteThree = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, preVote: true },
  { default: false, outOfReach: oneEntry, expect: { states: 200_453, generated: 1_468_111, depth: 50 } },
);
/** Like `preVoteThree`, but any server may crash. */
export const preVoteThreeCrashes = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, preVote: true, crashes: true },
  { default: false, outOfReach: oneEntry, expect: { states: 1_493_623, generated: 13_727_932, depth: 54 } },
);

/** For benchmarks. It takes about 47 bytes per state. */
export const benchmark = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 2, crashes: true },
  { default: false, outOfReach: oneEntry, expect: { states: 4_319_078, generated: 32_471_530, depth: 43 } },
);
