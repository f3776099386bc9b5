// Model-checks the spec of the client sessions of a replicated log.
// test/impl/counterexamples/ replays its mutants' counterexamples against the implementation.
import * as clientSessions from "../../../specs/consensus/client-sessions.instances.ts";
import { testProtocol } from "../test-protocol.ts";

testProtocol(clientSessions);
