// Model-checks the spec of a server that joins Raft again under its old name.
// test/impl/counterexamples/ replays its mutants' counterexamples against the implementation.
import * as raftRejoin from "../../../../specs/consensus/raft/raft-rejoin.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

testProtocol(raftRejoin);
