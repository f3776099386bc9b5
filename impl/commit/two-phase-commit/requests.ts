// What clients ask: whether it makes sense here, and whether it was asked before.

import { EARLY } from "../../kit/protocol.ts";
import { getValue } from "../../runtime/buckets.ts";
import type { Request } from "../../runtime/core.ts";
import {
  beginAttempt,
  beginTransfer,
  findRetry,
  putRetry,
  putTransaction,
  takeRetry,
} from "./coordinator.ts";
import {
  checkCanBegin,
  describeInDoubt,
  requiredIdPrefix,
  resolveInDoubt,
} from "./coordinator-replacement.ts";
import { digestTransfer, findOutcome, isForgotten } from "./deduplication.ts";
import type { TwoPhaseCommit } from "./node.ts";
import { type CoordinatorNode, getRules, type ParticipantNode } from "./node.ts";
import type { Command } from "./schema.ts";
import type { Account } from "./state.ts";
import type { TransactionKey } from "./transaction-id.ts";
import { validateCommand } from "./validation.ts";

/**
 * A transfer that is known is not begun again: it gets what it came to, or will. One that the coordinator does not know, and was
 * asked to do before it crashed, has not been committed and never will be, so that it can be begun anew.
 */
export const onTransfer = (node: CoordinatorNode, request: Request<TwoPhaseCommit>): void => {
  const { config } = node;
  const rules = getRules(node);
  const asked = request.command;
  const prefix = requiredIdPrefix(node.state);
  const refuse = (why: string) =>
    node.reply(request, { type: "refused", why, ...(prefix !== "" && { prefix }) }, EARLY);
  const complaint = validateCommand(asked, config);
  if (complaint !== null) return refuse(complaint);
  if (asked.type === "inDoubt") return node.reply(request, describeInDoubt(node.state));
  if (asked.type === "resolve") return node.reply(request, resolveInDoubt(node, asked));
  const command: Command = asked.type === "transaction" ? { ...asked, type: "transfer" } : asked;
  if (command.type !== "transfer") {
    return refuse(
      `the coordinator holds no accounts; ask one of the stores ${config.participants.join(", ")}`,
    );
  }
  const obstacle = checkCanBegin(node.state, command.id);
  if (obstacle !== undefined) return node.reply(request, obstacle, EARLY);

  const transactions = Object.values(node.state.transactions);
  const underWay = transactions.find(({ outcome, transfer }) => {
    return outcome === null && rules.isSameTransfer(transfer, command);
  });
  const waits = underWay === undefined ? findRetry(node, command) : undefined;
  const pending = underWay ?? waits?.[1];
  const remembered =
    pending === undefined ? findOutcome(node.state.remembered, command.id) : undefined;
  const known = remembered && rules.isSameTransfer(remembered, command) ? remembered : undefined;
  const digest = pending ? digestTransfer(pending.transfer) : known?.digest;
  if (digest !== undefined && digest !== digestTransfer(command)) {
    return refuse(
      `${JSON.stringify(command.id)} was another transfer; give a new one an id of its own`,
    );
  }
  const { session, seq } = request;
  if (pending !== undefined) {
    if (pending.askers.some((one) => one.session === session && one.seq === seq)) return;
    const askers = [...pending.askers, { session, seq }];
    if (underWay !== undefined) putTransaction(node, { ...underWay, askers });
    else if (waits !== undefined) putRetry(node, waits[0], { ...waits[1], askers });
    return;
  }
  if (known !== undefined)
    return node.reply(request, known.outcome, { after: rules.toldAfter(known.at) });

  if (isForgotten(node.state.remembered.gone, command.id)) {
    const why = `more than ${config.limits.results} transfers ago, and what it came to is no longer known`;
    const all = `${JSON.stringify(command.id)} was asked for ${why}; give a new transfer an id of its own`;
    return node.reply(request, { type: "refused", why: all, outcome: "unknown" }, EARLY);
  }

  const { transactions: most } = config.limits;
  if (transactions.length + Object.keys(node.state.waiting).length < most)
    return beginTransfer(node, request, command);
  node.reply(
    request,
    { type: "unavailable", why: `${most} transactions are under way, and no more at a time` },
    EARLY,
  );
};

/** A transfer that met a lock as this transaction is tried again. */
export const onRetryTimeout = (node: CoordinatorNode, key: TransactionKey): void => {
  const waiting = takeRetry(node, key);
  if (waiting !== undefined) beginAttempt(node, waiting.transfer, waiting.askers, waiting.tries);
};

export const onStoreRequest = (node: ParticipantNode, request: Request<TwoPhaseCommit>): void => {
  const { config } = node;
  const { command } = request;
  const refuse = (why: string) => node.reply(request, { type: "refused", why }, EARLY);
  const complaint = validateCommand(command, config);
  if (complaint !== null) return refuse(complaint);
  if (command.type === "transfer" || command.type === "transaction")
    return refuse(`a store transfers nothing alone; ask ${config.coordinator}`);
  if (command.type === "inDoubt" || command.type === "resolve")
    return refuse(`a store does not know what the others know; ask ${config.coordinator}`);

  const account = getValue(node.state.accounts, command.account);
  if (command.type === "open") return openAccount(node, request, command, account);
  if (account === undefined)
    return refuse(`${JSON.stringify(command.account)} is no account of this store`);
  if (account.lock !== null) return node.reply(request, { type: "locked" }, EARLY);
  node.reply(request, { type: "balance", amount: account.balance }, { after: account.at });
};

const openAccount = (
  node: ParticipantNode,
  request: Request<TwoPhaseCommit>,
  { account, amount }: Extract<Command, { type: "open" }>,
  before: Account | undefined,
): void => {
  if (before !== undefined && before.opened !== amount) {
    const why = `${JSON.stringify(account)} was opened with ${before.opened}`;
    return node.reply(request, { type: "refused", why }, EARLY);
  }
  if (before !== undefined) return node.reply(request, { type: "opened" }, { after: before.at });
  const at = node.append({ type: "opened", account, amount });
  node.reply(request, { type: "opened" }, { after: at });
};
