// What a coordinator that replaces a lost one answers to operators, and to clients of the lost one.
import type { Command, Result } from "./messages.ts";
import type { CoordinatorNode } from "./node.ts";
import type { Coordinator } from "./state.ts";
import { advanceReplacement, missingReports } from "./successor.ts";
import { toKey } from "./transaction-id.ts";

/** Of the ids that it takes. No client knew it before the loss, so the lost coordinator has done none of them. */
export const requiredIdPrefix = ({ term }: Coordinator): string =>
  term === undefined ? "" : `r${term.toString(36)}-`;

/** Why a transfer cannot begin. An old id is never just `unavailable`, which would say that no money has moved. */
export const checkCanBegin = (state: Coordinator, id: string): Result | undefined => {
  const prefix = requiredIdPrefix(state);
  if (id.startsWith(prefix)) return checkReady(state);
  const why =
    `${JSON.stringify(id)} may have been done before the coordinator was replaced: look at the accounts, and at ` +
    `quorate in-doubt list. Give a new transfer an id that begins with ${prefix}`;
  return { type: "refused", why, outcome: "unknown", prefix };
};

const checkReady = (state: Coordinator): Result | undefined =>
  state.reports && {
    type: "unavailable",
    why: `this coordinator replaces a lost one, and waits for ${missingReports(state).join(", ")}`,
  };

export const listUndecided = ({ inherited }: Coordinator) =>
  Object.values(inherited).filter(({ decision }) => decision === null);

export const describeInDoubt = (state: Coordinator): Result =>
  checkReady(state) ?? {
    type: "inDoubt",
    prefix: requiredIdPrefix(state),
    transactions: listUndecided(state).map(({ tx, id, stores, changes }) => ({
      transaction: toKey(tx),
      id,
      stores,
      changes,
    })),
  };

export const resolveInDoubt = (
  node: CoordinatorNode,
  { transaction, decision }: Extract<Command, { type: "resolve" }>,
): Result => {
  const { state } = node;
  const before = state.resolved?.find(({ tx }) => toKey(tx) === transaction);
  if (before?.decision === decision) return { type: "resolved" };
  if (before)
    return {
      type: "refused",
      why: `${transaction} was resolved to ${before.decision}, and that is final`,
    };
  const found = listUndecided(state).find(({ tx }) => toKey(tx) === transaction);
  if (found === undefined) {
    const why = `${JSON.stringify(transaction)} is not in doubt; quorate in-doubt list names the transactions that are`;
    return checkReady(state) ?? { type: "refused", why };
  }
  node.append({ type: "resolved", tx: found.tx, decision });
  advanceReplacement(node);
  return { type: "resolved" };
};
