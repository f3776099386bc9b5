// Model-checks the spec of changes of leader-follower replication's mode.
// test/impl/counterexamples/ replays its mutants' counterexamples against the implementation.
import * as modeChange from "../../../../specs/replication/leader-follower/mode-change.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

testProtocol(modeChange);
