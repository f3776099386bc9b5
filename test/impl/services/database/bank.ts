// Clients that move money between accounts in all shards, and look at all of them now and then.
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { Cluster } from "./cluster.ts";

const ACCOUNTS = ["ann", "bob", "kim", "lee", "tom", "zoe"];
const EACH = 100;

export interface Bank {
  readonly clients: number;
  readonly transfers: number;
}

/** All totals that anybody saw, and the least that an account ever had. */
export const bank = async (
  cluster: Cluster,
  { clients, transfers }: Bank,
): Promise<{ totals: number[]; least: number }> => {
  const { draw } = cluster;
  const totals = new Set<number>();
  let least = EACH;

  const total = async (): Promise<void> => {
    const rows = await cluster.client().transaction((tx) => tx.list());
    const amounts = rows.map(({ value }) => Number(value));
    totals.add(amounts.reduce((sum, amount) => sum + amount, 0));
    least = Math.min(least, ...amounts);
  };
  const client = async (): Promise<void> => {
    const db = cluster.client();
    for (let i = 0; i < transfers; i++) {
      const from = draw.choose(ACCOUNTS.length);
      const to = (from + 1 + draw.choose(ACCOUNTS.length - 1)) % ACCOUNTS.length;
      const amount = 1 + draw.choose(EACH);
      const transfer = db.transaction(async (tx) => {
        const [payer, payee] = [
          Number(await tx.get(ACCOUNTS[from])),
          Number(await tx.get(ACCOUNTS[to])),
        ];
        if (payer < amount) return;
        await tx.put(ACCOUNTS[from], String(payer - amount));
        await tx.put(ACCOUNTS[to], String(payee + amount));
      });
      // Whatever came of it, nothing may be split.
      const looks = i % 3 === 0 ? [transfer, total()] : [transfer];
      for (const { reason } of (await Promise.allSettled(looks)).filter(
        (one) => one.status === "rejected",
      ))
        if (!(reason instanceof TransactionFailed)) throw reason;
    }
  };

  const work = async (): Promise<void> => {
    await cluster.client().transaction(async (tx) => {
      for (const account of ACCOUNTS) await tx.put(account, String(EACH));
    });
    await Promise.all(Array.from({ length: clients }, client));
    await cluster.heal();
    await total();
  };
  await cluster.until(work());
  return { totals: [...totals], least };
};
