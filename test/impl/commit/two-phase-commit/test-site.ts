// One node of two-phase commit that a test drives by hand, and builders for its inputs.
// kit/node-driver.ts explains the lines that the node returns.

import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import {
  type CommitOptions,
  commitConfig,
} from "../../../../impl/commit/two-phase-commit/config.ts";
import type { KitTwoPhaseCommit } from "../../../../impl/commit/two-phase-commit/node.ts";
import type {
  Command,
  CommitRecord,
  Message,
  Outcome,
  Result,
  Transfer,
} from "../../../../impl/commit/two-phase-commit/schema.ts";
import {
  type TransactionId,
  toKey,
} from "../../../../impl/commit/two-phase-commit/transaction-id.ts";
import { createPureCore } from "../../../../impl/kit/create-core.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { NodeDriver } from "../../kit/node-driver.ts";
import { flattenState } from "./flatten-state.ts";

export const createCommitCore = (protocol = commit) =>
  createPureCore(protocol) as unknown as Core<KitTwoPhaseCommit>;

/** By default, c is the coordinator, and a and b are the stores. `records` is the log on disk. */
export class TestSite extends NodeDriver<KitTwoPhaseCommit> {
  constructor(
    self: string,
    options: Partial<CommitOptions> = {},
    records: readonly CommitRecord[] = [],
    lsn = records.length,
  ) {
    const config = commitConfig({ coordinator: "c", participants: ["a", "b"], ...options });
    super(createCommitCore(), FORMATTERS, config, self, { lsn, records });
  }

  get state() {
    return flattenState(this.memory);
  }

  /** Fires the timer of transaction 1.1. */
  timeOut(): readonly string[] {
    return this.fireTimer({ type: "transaction", key: "1.1" });
  }
}

/** A transaction id, which is printed as `start.number`. */
export const tx = (number = 1, start = 1): TransactionId => ({ start, number });
export const open = (account: string, amount: number): Command => ({
  type: "open",
  account,
  amount,
});
export const balance = (account: string): Command => ({ type: "balance", account });
/** Moves 5 from account x at store a to account y at store b. */
export const transfer = (id: string, overrides: Partial<Transfer> = {}): Transfer => ({
  type: "transfer",
  id,
  from: { store: "a", account: "x" },
  to: { store: "b", account: "y" },
  amount: 5,
  ...overrides,
});
/** Asks a store to add an amount to account x in transaction `1.number`. */
export const prepare = (add = -5, number = 1, overrides: object = {}): Message => ({
  type: "Prepare",
  tx: tx(number),
  low: tx(),
  operations: [{ account: "x", add }],
  writers: ["a", "b"],
  ...overrides,
});
export const vote = (choice: "yes" | "readOnly", number = 1): Message => ({
  type: "Vote",
  tx: tx(number),
  vote: choice,
});
export const noVote = (number = 1): Message => ({
  type: "Vote",
  tx: tx(number),
  vote: "no",
  reason: "insufficient funds",
});
export const decisionMessage = (decision: "commit" | "abort", number = 1): Message => ({
  type: "Decision",
  tx: tx(number),
  decision,
});
export const ack = (number = 1): Message => ({ type: "Ack", tx: tx(number) });
export const inquiry = (number = 1): Message => ({ type: "Inquiry", tx: tx(number) });
export const answer = (decision: "commit" | "abort", number = 1): Message => ({
  type: "Answer",
  tx: tx(number),
  decision,
});
export const committed: Outcome = { type: "committed" };
export const aborted: Outcome = { type: "aborted", reason: "timeout", store: "b" };

const formatOutcome = (outcome: Outcome): string =>
  outcome.type === "committed"
    ? "committed"
    : `aborted (${outcome.reason}${outcome.store === null ? "" : ` at ${outcome.store}`})`;

const formatResult = (result: Result): string => {
  switch (result.type) {
    case "committed":
    case "aborted":
      return formatOutcome(result);
    case "balance":
      return `balance ${result.amount}`;
    case "unavailable":
    case "refused":
      return `${result.type}: ${result.why}`;
    default:
      return result.type;
  }
};

const formatMessage = (message: Message): string => {
  const name = `${message.type} ${toKey(message.tx)}`;
  switch (message.type) {
    case "Prepare": {
      const operations = message.operations.map((operation) => {
        if ("work" in operation) return `work ${operation.work}`;
        return "add" in operation
          ? `${operation.account}${operation.add < 0 ? "" : "+"}${operation.add}`
          : `${operation.account}>=${operation.atLeast}`;
      });
      return `${name} low ${toKey(message.low)} ${operations.join(" ")} (${message.writers.join(" ")})`;
    }
    case "Vote":
      return `${name} ${message.vote}${message.vote === "no" ? `: ${message.reason}` : ""}`;
    case "Decision":
    case "Answer":
      return `${name} ${message.decision}`;
    case "Agreement":
      return `${name} ${message.state}`;
    default:
      return name;
  }
};

const formatRecord = (record: CommitRecord): string => {
  switch (record.type) {
    case "started":
      return `started ${record.start}`;
    case "collecting":
      return `collecting ${toKey(record.tx)} ${record.transfer.id}`;
    case "decided":
      return `decided ${toKey(record.tx)} ${record.transfer.id}: ${formatOutcome(record.outcome)}`;
    case "end":
      return `end ${toKey(record.tx)}`;
    case "opened":
      return `opened ${record.account} ${record.amount}`;
    case "prepared":
      return `prepared ${toKey(record.tx)} ${record.redo.map(({ account, balance }) => `${account}=${balance}`).join(" ")}`;
    case "carriedOut":
      return `carried out ${toKey(record.tx)} ${record.decision}`;
    default:
      return JSON.stringify(record);
  }
};

const FORMATTERS = { record: formatRecord, message: formatMessage, result: formatResult };
