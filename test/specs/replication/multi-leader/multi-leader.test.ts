// Multi-leader replication: several replicas accept writes to the same key and exchange them
// asynchronously.
import { expect, test } from "vitest";
import { instance } from "../../../../specs/language/index.ts";
import * as multiLeader from "../../../../specs/replication/multi-leader/multi-leader.instances.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(multiLeader);

test("multiLeader rejects constants that do not go together", () => {
  const specOf = multiLeader.multiLeader;
  const size = { replicas: 2, writes: 2 };
  expect(() => specOf({ ...size, rule: "version vectors", dotted: true })).toThrow("Set clients");
  expect(() => specOf({ ...size, rule: "last writer wins", clients: 2 })).toThrow(
    "Leave clients out",
  );
});

test("last writer wins converges after concurrent writes, although it loses some", async () => {
  const constants = { rule: "last writer wins", replicas: 3, writes: 3, ahead: 1 } as const;
  const result = await checkQuickly(instance(multiLeader.multiLeader, constants), {
    properties: ["converges"],
  });
  expect(result).toMatchObject({ verdict: "verified", states: 742 });
});
