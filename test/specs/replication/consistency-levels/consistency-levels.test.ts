// Checks a few pairs of levels. The long suite checks every pair in turn.
//
// A pair is the number of replicas that a write and a read wait for, such as ONE and ONE.
import * as levels from "../../../../specs/replication/consistency-levels/consistency-levels.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

const { consistencyLevels, oneOne, allAll, quorumQuorumRepair, allLocalRepair, noOverlap } = levels;
// These four are the mutants.
const { tooEarly, forgets, localOnly, staysLocal } = levels;

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here.
testProtocol({
  consistencyLevels,
  oneOne,
  allAll,
  quorumQuorumRepair,
  allLocalRepair,
  noOverlap,
  tooEarly,
  forgets,
  localOnly,
  staysLocal,
});
