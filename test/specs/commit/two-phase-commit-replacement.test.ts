import * as twoPhaseCommitReplacement from "../../../specs/commit/two-phase-commit-replacement.instances.ts";
import { testProtocol } from "../test-protocol.ts";

testProtocol(twoPhaseCommitReplacement);
