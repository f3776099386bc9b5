import { expect, test } from "vitest";
import { conforms, instance } from "../../../checker/index.ts";
import { quorumRegister } from "../../../specs/replication/quorum-register.ts";
import { constants, mapping as createStoreMapping, store } from "./quorum-store.ts";

const register = instance(quorumRegister, constants, { name: "two-writes" });

test("a quorum store conforms although it is unknown which responses its clients receive", async () => {
  const result = await conforms(register, store(2), createStoreMapping(register));
  expect(result).toMatchObject({ verdict: "conforms", neverMatched: [], insensitive: [] });
  expect(result.mostCandidates).toBeGreaterThan(8);
  expect(result.actions.replicaAnswers.certain).toBe(0);
});
