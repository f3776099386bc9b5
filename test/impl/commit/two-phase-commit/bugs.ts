// Seeded bugs of two-phase commit. Each replaces one rule, and names the test or the row of
// conformance-table.ts that must detect it.
import type { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { checkpoint } from "../../../../impl/commit/two-phase-commit/records.ts";
import { type CommitRules, commitRules } from "../../../../impl/commit/two-phase-commit/rules.ts";
import type { CommitRecord } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { injectRules, type SeededBug } from "../../kit/seeded-rules.ts";

/** Returns the protocol with some of its rules replaced. */
export const withRules = (
  protocol: typeof commit,
  replaced: Partial<CommitRules>,
): typeof commit => {
  const rules = { ...commitRules, ...replaced };
  return mutate(injectRules(protocol, rules), { checkpoint: (state) => checkpoint(state, rules) });
};

const without =
  (type: CommitRecord["type"]): CommitRules["recalled"] =>
  (records) =>
    records.filter((record) => record.type !== type);

export const bugs: Readonly<Record<string, SeededBug<CommitRules>>> = {
  // Acting before a record is durable.
  "a store votes yes before its prepare record is on disk": {
    rules: { votesAfter: (vote, at) => (vote === "yes" ? 0 : at) },
    foundBy: { test: "lockstep" },
  },
  "a store votes no before its abort record is on disk": {
    rules: { votesAfter: (vote, at) => (vote === "no" ? 0 : at) },
    foundBy: { row: "a no vote, presumed nothing" },
  },
  "a store acknowledges a decision before it is on disk": {
    rules: { acknowledgesAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "the coordinator sends a decision before it is on disk": {
    rules: { sentAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "the coordinator replies to the client before the decision is on disk": {
    rules: { toldAfter: () => 0 },
    foundBy: { test: "lockstep" },
  },
  "the coordinator sends Prepare before the list of stores is on disk": {
    rules: { asksAfter: ({ started }) => started },
    foundBy: { test: "lockstep" },
  },
  "the coordinator sends Prepare before its start number is on disk": {
    rules: { asksAfter: ({ collecting }) => collecting ?? 0 },
    foundBy: { row: "the coordinator crashes before its first sync" },
  },
  "a node discards its log before the checkpoint is on disk": {
    rules: { discardAfter: () => 0 },
    foundBy: { test: "retries" },
  },

  // Restarts.
  "a restarted store forgets that it has prepared": {
    rules: { recalled: without("prepared") },
    foundBy: { row: "one store, presumed nothing" },
  },
  "a restarted store loses the balances that it has prepared": {
    rules: {
      recalled: (records) =>
        records.map((record) => (record.type === "prepared" ? { ...record, redo: [] } : record)),
    },
    foundBy: { row: "checkpoints and a crash, presumed nothing" },
  },
  "a restarted coordinator forgets its decision": {
    rules: { recalled: without("decided") },
    foundBy: { row: "one store, presumed nothing" },
  },
  "a restarted coordinator forgets which stores it asked to prepare": {
    rules: { recalled: without("collecting") },
    foundBy: { row: "one store, presumed commit" },
  },
  "a restarted coordinator reuses transaction ids": {
    rules: { nextStart: () => 1 },
    foundBy: { test: "lockstep" },
  },
  "a checkpoint omits the transactions in progress": {
    rules: { kept: () => [] },
    foundBy: { test: "lockstep" },
  },

  // Votes and decisions.
  "a duplicated vote counts twice": {
    rules: { isNew: () => true },
    foundBy: { test: "lockstep" },
  },
  "the coordinator commits while one vote is missing": {
    rules: { everyoneVoted: (votes, stores) => votes.length >= Math.max(1, stores.length - 1) },
    foundBy: { row: "a timeout" },
  },
  "the coordinator commits when a vote times out": {
    rules: { silence: () => ({ type: "committed" }) },
    foundBy: { test: "lockstep" },
  },
  "the coordinator forgets a decision after the first acknowledgement": {
    rules: { mayEnd: (done) => done.length > 0 },
    foundBy: { test: "lockstep" },
  },
  "the coordinator presumes the wrong outcome": {
    rules: { presumes: ({ presumes }) => (presumes === "commit" ? "abort" : "commit") },
    foundBy: { test: "lockstep" },
  },
  "the coordinator answers an inquiry with abort before it has decided": {
    rules: { answers: (outcome) => (outcome?.type === "committed" ? "commit" : "abort") },
    foundBy: { row: "a timeout" },
  },
  "a repeated transfer is executed again": {
    rules: { isSameTransfer: () => false },
    foundBy: { test: "lockstep" },
  },

  // Stores.
  "a store aborts when it has been in doubt for too long": {
    rules: { inDoubtTooLong: () => "abort" },
    foundBy: { test: "lockstep" },
  },
  "a store in doubt tells another store to abort": {
    rules: { tells: ({ state }) => (state === "committed" ? "commit" : "abort") },
    foundBy: { test: "lockstep" },
  },
  "a store aborts a transaction that it has finished and forgotten": {
    rules: { mayRefuse: () => true },
    foundBy: { row: "an inquiry about a forgotten transaction" },
  },
  "a store prepares a transaction that has already ended": {
    rules: { isStale: () => false },
    foundBy: { row: "a Prepare that arrives after its transaction has ended" },
  },
  "a store executes a duplicated Prepare again": {
    rules: { isKnown: () => false },
    foundBy: { row: "one store, presumed nothing" },
  },
  "a store applies a duplicated decision again": {
    rules: { isUndecided: () => true },
    foundBy: { row: "one store, presumed nothing" },
  },
  "a store releases its locks when it votes": {
    rules: { keepsLocks: () => false },
    foundBy: { row: "two transfers from one account" },
  },
  "a store changes an account that another transaction has locked": {
    rules: { isFree: () => true },
    foundBy: { row: "two transfers from one account" },
  },
  "a store allows a negative balance": {
    rules: { isCovered: () => true },
    foundBy: { row: "an overdraft" },
  },
  "a store votes read-only although it has changes": {
    rules: { hasOnlyRead: () => true },
    foundBy: { row: "a timeout" },
  },
  "a store votes yes for work that no resource manager has prepared": {
    rules: { takesWork: () => true },
    foundBy: { row: "work without a resource manager" },
  },

  // Takeovers.
  "a store takes over without asking the others": {
    rules: { takesOver: () => "abort" },
    foundBy: { row: "a takeover, presumed nothing" },
  },
  "a store takes over after only one agreement": {
    rules: { takesOver: (agreed, others) => commitRules.takesOver(agreed, Math.min(1, others)) },
    foundBy: { row: "a takeover among three stores" },
  },
  "a takeover aborts although all stores are in doubt": {
    rules: {
      takesOver: (agreed, others) => {
        if (agreed.length < others) return null;
        return agreed.includes("committed") ? "commit" : "abort";
      },
    },
    foundBy: { test: "lockstep" },
  },
  "a takeover commits although all stores are in doubt": {
    rules: {
      takesOver: (agreed, others) => {
        if (agreed.length < others) return null;
        return agreed.includes("aborted") ? "abort" : "commit";
      },
    },
    foundBy: { row: "a takeover, presumed nothing" },
  },
  "a store agrees to a takeover and still votes for the old coordinator": {
    rules: { isFenced: () => false },
    foundBy: { test: "lockstep" },
  },
  "a store agrees to a takeover before its abort record is on disk": {
    rules: { agreesAfter: () => 0 },
    foundBy: { row: "a takeover, presumed nothing" },
  },
};
