// Checks the pairs of levels with all guarantees, and one with none. The long suite checks every
// pair.
import * as levels from "../../../specs/replication/consistency-levels.instances.ts";
import { testProtocol } from "../test-protocol.ts";

const { consistencyLevels, oneOne, allAll, quorumQuorumRepair, allLocalRepair } = levels;
const { tooEarly, forgets, localOnly, staysLocal } = levels;

testProtocol({
  consistencyLevels,
  oneOne,
  allAll,
  quorumQuorumRepair,
  allLocalRepair,
  tooEarly,
  forgets,
  localOnly,
  staysLocal,
});
