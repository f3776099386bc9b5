// Clients that transfer money between accounts in all shards, and occasionally audit the total.
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { Cluster } from "./cluster.ts";

const ACCOUNTS = ["ann", "bob", "kim", "lee", "tom", "zoe"];
const INITIAL_BALANCE = 100;

export interface BankWorkload {
  readonly clients: number;
  readonly transfers: number;
}

/** Returns the distinct totals and the lowest balance that the audits saw. */
export const runBank = async (
  cluster: Cluster,
  { clients, transfers }: BankWorkload,
): Promise<{ totals: number[]; minBalance: number }> => {
  const { draw } = cluster;
  const totals = new Set<number>();
  let minBalance = INITIAL_BALANCE;

  const audit = async (): Promise<void> => {
    const rows = await cluster.client().transaction((tx) => tx.list());
    const amounts = rows.map(({ value }) => Number(value));
    totals.add(amounts.reduce((sum, amount) => sum + amount, 0));
    minBalance = Math.min(minBalance, ...amounts);
  };
  const client = async (): Promise<void> => {
    const db = cluster.client();
    for (let i = 0; i < transfers; i++) {
      const from = draw.choose(ACCOUNTS.length);
      const to = (from + 1 + draw.choose(ACCOUNTS.length - 1)) % ACCOUNTS.length;
      const amount = 1 + draw.choose(INITIAL_BALANCE);
      const transfer = db.transaction(async (tx) => {
        const [payer, payee] = [
          Number(await tx.get(ACCOUNTS[from])),
          Number(await tx.get(ACCOUNTS[to])),
        ];
        if (payer < amount) return;
        await tx.put(ACCOUNTS[from], String(payer - amount));
        await tx.put(ACCOUNTS[to], String(payee + amount));
      });
      // A transaction may fail under faults. The audits check that it is still atomic.
      const pending = i % 3 === 0 ? [transfer, audit()] : [transfer];
      for (const { reason } of (await Promise.allSettled(pending)).filter(
        (one) => one.status === "rejected",
      ))
        if (!(reason instanceof TransactionFailed)) throw reason;
    }
  };

  const work = async (): Promise<void> => {
    await cluster.client().transaction(async (tx) => {
      for (const account of ACCOUNTS) await tx.put(account, String(INITIAL_BALANCE));
    });
    await Promise.all(Array.from({ length: clients }, client));
    await cluster.heal();
    await audit();
  };
  await cluster.until(work());
  return { totals: [...totals], minBalance };
};
