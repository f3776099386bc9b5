// Seeded bugs of the quorum store. Each replaces one rule, and names the test or the row of
// conformance-table.ts that must detect it.
import { mutate } from "../../../../impl/kit/protocol.ts";
import { createCheckpointPages } from "../../../../impl/replication/quorum-store/checkpoint.ts";
import { type QuorumRules, quorumRules } from "../../../../impl/replication/quorum-store/rules.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { injectRules, type SeededBug } from "../../kit/seeded-rules.ts";

/** Returns the protocol with some of its rules replaced. */
export const withRules = (replaced: Partial<QuorumRules>): typeof store => {
  const rules = { ...quorumRules, ...replaced };
  return mutate(injectRules(store, rules), { pages: createCheckpointPages(rules) });
};

export const bugs: Readonly<Record<string, SeededBug<QuorumRules>>> = {
  // Acting before a record is durable.
  "a copy is acknowledged before it is on disk": {
    rules: { acknowledgeAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "a reader is told of a copy before it is on disk": {
    rules: { answerAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "a copy is sent before its version is on disk": {
    rules: { storeAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "a node discards its log before the checkpoint is on disk": {
    rules: { discardAfter: ({ first }) => first - 1 },
    foundBy: { test: "retries" },
  },

  // Restarts.
  "a restarted node forgets its copies": {
    rules: { recalled: (records) => records.filter(({ type }) => type !== "Copy") },
    foundBy: { row: "2 nodes, one crash" },
  },
  "a restarted node reuses operation ids and versions": {
    rules: { nextStart: () => 1 },
    foundBy: { row: "reads before and after a restart" },
  },
  "a restarted node forgets the versions that it chose for writes": {
    rules: { recalled: (records) => records.filter(({ type }) => type !== "Write") },
    foundBy: { test: "retries" },
  },
  "a checkpoint omits the versions that were chosen for writes": {
    rules: { rewritten: () => [] },
    foundBy: { test: "retries" },
  },

  // Quorums.
  "a write waits for one replica too few": {
    rules: { writeQuorum: (stored, w) => stored.length >= w - 1 },
    foundBy: { test: "lockstep" },
  },
  "a read waits for one answer too few": {
    rules: { readQuorum: (answers, r) => answers.length >= Math.max(1, r - 1) },
    foundBy: { test: "lockstep" },
  },
  "a duplicated reply counts twice": {
    rules: { isNew: () => true },
    foundBy: { test: "lockstep" },
  },
  "a reply from the read phase counts as an acknowledgement": {
    rules: { awaits: (phase, reply) => phase === "storing" || reply === "Answer" },
    foundBy: { row: "a duplicated message" },
  },
  "a reply from before a restart counts": {
    rules: { isToThisStart: () => true },
    foundBy: { test: "lockstep" },
  },
  "a read skips its write-back": {
    rules: { writeBackNeeded: () => false },
    foundBy: { test: "lockstep" },
  },
  "a read skips its write-back when W - 1 replicas have the copy": {
    rules: { writeBackNeeded: (holders, w) => holders.length < w - 1 },
    foundBy: { row: "2 nodes, one crash" },
  },

  // Versions.
  "a read returns the first answer": {
    rules: { newest: ([{ copy }]) => copy },
    foundBy: { test: "lockstep" },
  },
  "a write does not increment the version that it read": {
    rules: { nextVersion: (read, writer) => ({ counter: read?.version.counter ?? 1, ...writer }) },
    foundBy: { row: "two writers" },
  },
  "versions with the same counter are treated as equal": {
    rules: {
      newer: (one, other) => one !== null && one.version.counter > (other?.version.counter ?? 0),
    },
    foundBy: { row: "two writers" },
  },
  "a replica keeps the copy that came last": {
    rules: { keeps: () => true },
    foundBy: { test: "lockstep" },
  },
  "catch-up overwrites a newer copy": {
    rules: { keepsPulled: (_, pulled) => pulled !== null },
    foundBy: { test: "lockstep" },
  },
  "a replica breaks its promise to a compare-and-set": {
    rules: { bars: () => false },
    foundBy: { test: "lockstep" },
  },

  // Clients.
  "a retried write is reported as done before it is stored": {
    rules: { isDone: () => true },
    foundBy: { test: "lockstep" },
  },
  "a retried request is executed again": {
    rules: { isSameRequest: () => false },
    foundBy: { test: "retries" },
  },
  "a write that timed out is reported as not written": {
    rules: { givenUp: () => "unavailable" },
    foundBy: { test: "lockstep" },
  },
};
