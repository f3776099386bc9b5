// Invariants of a two-phase commit cluster. Each function takes the states of the running nodes,
// and returns the description of a violation, or undefined.
import type { Account, Site } from "../../../../impl/commit/two-phase-commit/state.ts";
import { toKey } from "../../../../impl/commit/two-phase-commit/transaction-id.ts";
import { bucketEntries } from "../../../../impl/runtime/buckets.ts";

const listStores = (sites: readonly Site[]) => sites.filter((site) => site.role === "participant");

const listEntries = (sites: readonly Site[]) =>
  listStores(sites).flatMap(({ transactions }) => Object.values(transactions));

export const listAccounts = (sites: readonly Site[]) =>
  listStores(sites).flatMap(({ accounts }) => [...bucketEntries<Account>(accounts)]);

export const findViolation = (sites: readonly Site[]): string | undefined =>
  findOverdraft(sites) ?? findSplitDecision(sites) ?? findLostMoney(sites);

const findOverdraft = (sites: readonly Site[]): string | undefined => {
  for (const [name, { balance }] of listAccounts(sites))
    if (balance < 0) return `account ${name} has the balance ${balance}`;
  return undefined;
};

/** Only stores that prepared count: a read-only store may harmlessly abort a duplicated Prepare. */
const findSplitDecision = (sites: readonly Site[]): string | undefined => {
  const entries = listEntries(sites).filter(({ writers }) => writers.length > 0);
  const aborted = new Set(
    entries.filter(({ state }) => state === "aborted").map(({ tx }) => toKey(tx)),
  );
  const split = entries.find(({ state, tx }) => state === "committed" && aborted.has(toKey(tx)));
  return split && `transaction ${toKey(split.tx)} is both committed and aborted`;
};

/** The total is known only while all stores are running and none is in doubt. */
const findLostMoney = (sites: readonly Site[]): string | undefined => {
  if (listStores(sites).length !== sites[0]?.config.participants.length) return undefined;
  if (listEntries(sites).some(({ state }) => state === "prepared")) return undefined;
  const change = listAccounts(sites).reduce(
    (sum, [, { balance, opened }]) => sum + balance - opened,
    0,
  );
  return change === 0 ? undefined : `the total of all balances has changed by ${change}`;
};

/** Once the faults have stopped, every transaction must finish. */
export const findUnfinishedTransaction = (sites: readonly Site[]): string | undefined => {
  if (
    sites.some(
      ({ role, transactions }) => role === "coordinator" && Object.keys(transactions).length > 0,
    )
  )
    return "the coordinator has a transaction in progress";
  const inDoubt = listEntries(sites).find(({ state }) => state === "prepared");
  return inDoubt && `a store is in doubt about transaction ${toKey(inDoubt.tx)}`;
};
