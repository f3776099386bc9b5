// What a coordinator that replaces a lost one answers to operators, and to clients of the lost one.
import type { Command, Result } from "./messages.ts";
import type { CoordinatorNode } from "./node.ts";
import type { Coordinator } from "./state.ts";
import { awaited, pursue } from "./successor.ts";
import { keyOf } from "./transaction-id.ts";

/** Of the ids that it takes. No client knew it before the loss, so the lost coordinator has done none of them. */
export const prefixOf = ({ term }: Coordinator): string =>
  term === undefined ? "" : `r${term.toString(36)}-`;

/** Why a transfer cannot begin. An old id is never just `unavailable`, which would say that no money has moved. */
export const obstacleTo = (state: Coordinator, id: string): Result | undefined => {
  const prefix = prefixOf(state);
  if (id.startsWith(prefix)) return unready(state);
  const why =
    `${JSON.stringify(id)} may have been done before the coordinator was replaced: look at the accounts, and at ` +
    `quorate in-doubt list. Give a new transfer an id that begins with ${prefix}`;
  return { type: "refused", why, outcome: "unknown", prefix };
};

const unready = (state: Coordinator): Result | undefined =>
  state.reports && {
    type: "unavailable",
    why: `this coordinator replaces a lost one, and waits for ${awaited(state).join(", ")}`,
  };

export const undecided = ({ inherited }: Coordinator) =>
  Object.values(inherited).filter(({ decision }) => decision === null);

export const inDoubt = (state: Coordinator): Result =>
  unready(state) ?? {
    type: "inDoubt",
    prefix: prefixOf(state),
    transactions: undecided(state).map(({ tx, id, stores, changes }) => ({
      transaction: keyOf(tx),
      id,
      stores,
      changes,
    })),
  };

export const resolve = (
  node: CoordinatorNode,
  { transaction, decision }: Extract<Command, { type: "resolve" }>,
): Result => {
  const { state } = node;
  const before = state.resolved?.find(({ tx }) => keyOf(tx) === transaction);
  if (before?.decision === decision) return { type: "resolved" };
  if (before)
    return {
      type: "refused",
      why: `${transaction} was resolved to ${before.decision}, and that is final`,
    };
  const found = undecided(state).find(({ tx }) => keyOf(tx) === transaction);
  if (found === undefined) {
    const why = `${JSON.stringify(transaction)} is not in doubt; quorate in-doubt list names the transactions that are`;
    return unready(state) ?? { type: "refused", why };
  }
  node.append({ type: "resolved", tx: found.tx, decision });
  pursue(node);
  return { type: "resolved" };
};
