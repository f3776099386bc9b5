// Each spec that an implementation follows must refine a short spec of what clients are promised, or
// state a weaker promise. These tests show that each promise can fail: they check only that
// property, on a mutant, which is the spec with a deliberate bug.
import { expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import { catalogue } from "../../specs/index.ts";
import type { AnyMutant } from "./protocol-of.ts";

const loadMutant = async (spec: string, exportName: string) => {
  const exported = await catalogue.find(({ protocol }) => protocol === spec)!.load();
  return exported[exportName] as AnyMutant;
};

test.for([
  ["raft-disk", "replicatedLog", "commitsOldEntry"],
  ["raft-disk", "replicatedLog", "readsStale"],
  ["zab-on-disk", "replicatedLog", "ignoresCurrentEpoch"],
  ["multi-paxos-on-disk", "replicatedLog", "earliestDecides"],
  ["primary-backup-on-disk", "replicatedLog", "answersAlone"],
  ["leader-follower-epochs", "replicatedLog", "commitsAlone"],
  ["leader-follower-epochs", "appliedWasCommitted", "overwritesApplied"],
  ["cas-paxos-open", "linearizableRegister", "retriesChange"],
  ["quorum-cas", "linearizableRegister", "neverCompares"],
  ["quorum-cas", "valuesFollowRequests", "storesAnotherValue"],
  ["hinted-handoff", "linearizableRegister", "readsAnyCopy"],
  ["hinted-handoff", "repliesAreDurable", "standsInTwice"],
  ["two-phase-commit-recovery", "transactionCommit", "commitsWithoutVote"],
  ["three-phase-commit-recovery", "transactionCommit", "obeysOldCoordinator"],
  ["paxos-commit", "transactionCommit", "anyVoteDecides"],
])("%s satisfies %s, and its mutant %s does not", async ([spec, promise, exportName]) => {
  const mutant = await loadMutant(spec, exportName);

  const correct = await check(mutant.base, { properties: [promise] });
  const broken = await check(mutant, { properties: [promise] });

  expect(correct.verdict).toBe("verified");
  expect(broken.verdict).toBe("violated");
});
