// CAS Paxos with open clients: any operation may start at any time, expect any value, and use any
// unused ballot.
import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import * as casPaxosOpen from "../../../specs/consensus/cas-paxos-open.instances.ts";
import { casPaxosWithValues } from "../../../specs/consensus/cas-paxos-open.ts";
import { instance } from "../../../specs/language/index.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(casPaxosOpen);

test("CAS Paxos stays linearizable when an operation deletes the value", async () => {
  const target = instance(
    casPaxosWithValues,
    { nodes: 2, operations: ["put", "cas"], writes: [0, null], ballots: 2 },
    { deadlockAllowed: "the ballots have run out" },
  );
  expect((await check(target)).verdict).toBe("verified");
});
