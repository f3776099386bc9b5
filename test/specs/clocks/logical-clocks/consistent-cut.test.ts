// Model-checks the spec of a consistent backup of two logs.
// test/impl/counterexamples/ replays its mutants' counterexamples against the implementation.
import * as consistentCut from "../../../../specs/clocks/logical-clocks/consistent-cut.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

testProtocol(consistentCut);
