// A replicated register: a write waits until W replicas have stored it, and a read waits until R
// replicas have responded.
import { expect, test } from "vitest";
import { instance } from "../../../specs/language/index.ts";
import * as quorumRegister from "../../../specs/replication/quorum-register.instances.ts";
import { plainQuorumRegister } from "../../../specs/replication/quorum-register.ts";
import { checkQuickly } from "../../support/check-quickly.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(quorumRegister);

test("the plain register is verified, and has the states of its variant with both rounds", async () => {
  const clients = [["write"], ["read", "read"]] as const;
  const plain = instance(plainQuorumRegister, { replicas: 3, write: 3, read: 1, clients });
  expect(await checkQuickly(plain)).toMatchObject({
    verdict: "verified",
    ...quorumRegister.refinedWriteAll.options.expect,
    properties: { linearizableRegister: { verdict: "verified" } },
    strength: { actionsNeverTaken: [] },
  });
});
