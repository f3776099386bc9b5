// Each spec that an implementation follows must refine a short spec of what clients are promised, or
// state a weaker promise. These tests show that each promise can fail: they check only that
// property, on a mutant, which is the spec with a deliberate bug. Each protocol's own test
// verifies the instances without the bug.
import { expect, test } from "vitest";
import { catalogue } from "../../specs/index.ts";
import { checkQuickly } from "../support/check-quickly.ts";
import type { AnyMutant } from "./protocol-of.ts";

const loadMutant = async (spec: string, exportName: string) => {
  const exported = await catalogue.find(({ protocol }) => protocol === spec)!.load();
  return exported[exportName] as AnyMutant;
};

test.for([
  ["raft-disk", "replicatedLog", "commitsOldEntry"],
  ["raft-disk", "replicatedLog", "readsStale"],
  ["raft-disk", "replicatedLog", "inventsCommand"],
  ["zab-on-disk", "replicatedLog", "inventsCommand"],
  ["zab-on-disk", "replicatedLog", "storesBackwards"],
  ["multi-paxos-on-disk", "replicatedLog", "inventsCommand"],
  ["primary-backup-on-disk", "replicatedLog", "inventsOperation"],
  ["leader-follower-epochs", "replicatedLog", "inventsCommand"],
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
])("%s: %s is violated by the mutant %s", async ([spec, promise, exportName]) => {
  const mutant = await loadMutant(spec, exportName);

  const { verdict, violations } = await checkQuickly(mutant, { properties: [promise] });

  expect(verdict).toBe("violated");
  // The trace has the initial state, and then the number of actions that the mutant declares.
  expect(violations[0].steps).toHaveLength(1 + mutant.after!);
});
