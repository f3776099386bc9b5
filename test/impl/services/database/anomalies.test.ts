// The textbook anomalies, step by step, against the real database.
import { expect, test } from "vitest";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { virtualCluster } from "./virtual-cluster.ts";

type Step = (tx: Transaction) => Promise<unknown>;
const getNumber = async (tx: Transaction, key: string): Promise<number> =>
  Number(await tx.get(key));

/**
 * Interleaves the transactions' steps round-robin on their first attempt. Returns the final rows
 * and the reasons for retries.
 */
const runInterleaved = async (
  isolation: Isolation,
  initialRows: Readonly<Record<string, string>>,
  transactions: readonly Step[][],
) => {
  const cluster = virtualCluster({ seed: 1, isolation });
  const db = cluster.client();
  const work = async () => {
    await db.transaction(async (tx) => {
      for (const [key, value] of Object.entries(initialRows)) await tx.put(key, value);
    });
    const reasons: string[] = [];
    await Promise.all(
      transactions.map((steps, i) => {
        const client = cluster.client();
        let isFirst = true;
        const run = async (tx: Transaction): Promise<void> => {
          // Steps are 100 ms apart, and staggered starts make the transactions take turns.
          const delayMs = isFirst ? 100 : 0;
          isFirst = false;
          await cluster.time.sleep((i * delayMs) / transactions.length);
          for (const step of steps) {
            await step(tx);
            await cluster.time.sleep(delayMs);
          }
        };
        return client.transaction(run, { onRetry: (reason) => void reasons.push(reason) });
      }),
    );
    const rows = await db.transaction((tx) => tx.list());
    return { rows: Object.fromEntries(rows.map(({ key, value }) => [key, value])), reasons };
  };
  return cluster.until(work());
};

/** Withdraws 100 if the two accounts together hold that much. */
const withdraw = (from: string): Step[] => {
  let total = 0;
  return [
    async (tx) => {
      total = (await getNumber(tx, "ann")) + (await getNumber(tx, "tom"));
    },
    async (tx) => {
      if (total >= 100) await tx.put(from, String((await getNumber(tx, from)) - 100));
    },
  ];
};

test("write skew occurs under snapshot isolation, but not under serializable isolation", async () => {
  const accounts = { ann: "50", tom: "50" };
  const both = [withdraw("ann"), withdraw("tom")];
  expect(await runInterleaved("snapshot", accounts, both)).toEqual({
    rows: { ann: "-50", tom: "-50" },
    reasons: [],
  });
  const { rows, reasons } = await runInterleaved("serializable", accounts, both);
  expect(reasons).toEqual(["deadlock"]);
  expect(Object.values(rows).sort()).toEqual(["-50", "50"]);
});

test.each(["snapshot", "serializable"] as const)("%s: no update is lost", async (isolation) => {
  const add = (): Step[] => {
    let value = 0;
    return [
      async (tx) => {
        value = await getNumber(tx, "count");
      },
      (tx) => tx.put("count", String(value + 1)),
    ];
  };
  const { rows, reasons } = await runInterleaved(isolation, { count: "0" }, [add(), add()]);
  expect(rows).toEqual({ count: "2" });
  expect(reasons).toEqual([isolation === "snapshot" ? "conflict" : "deadlock"]);
});

test.each(["snapshot", "serializable"] as const)(
  "%s: a repeated range read sees no phantom",
  async (isolation) => {
    const found: string[][] = [];
    const listTasks: Step = async (tx) =>
      void found.push((await tx.list({ prefix: "task-" })).map(({ key }) => key));
    const { rows } = await runInterleaved(isolation, { "task-1": "" }, [
      [listTasks, listTasks],
      [(tx) => tx.put("task-2", "")],
    ]);
    expect(found).toEqual([["task-1"], ["task-1"]]);
    expect(Object.keys(rows)).toEqual(["task-1", "task-2"]);
  },
);

test("write skew through a phantom occurs only under snapshot isolation", async () => {
  const addIfNoTasks = (task: string): Step[] => {
    let isFree = false;
    return [
      async (tx) => {
        isFree = (await tx.list({ prefix: "task-" })).length === 0;
      },
      async (tx) => {
        if (isFree) await tx.put(task, "");
      },
    ];
  };
  const both = () => [addIfNoTasks("task-1"), addIfNoTasks("task-2")];
  const underSnapshot = await runInterleaved("snapshot", {}, both());
  expect(Object.keys(underSnapshot.rows)).toEqual(["task-1", "task-2"]);
  const underSerializable = await runInterleaved("serializable", {}, both());
  expect(Object.keys(underSerializable.rows)).toHaveLength(1);
});

/** Fekete, O'Neil and O'Neil, 2004: a withdrawal pays a fee, unless it is covered by a deposit that the report has seen before. */
test("the read-only anomaly occurs only under snapshot isolation", async () => {
  const run = async (isolation: Isolation): Promise<Record<string, string>> => {
    let report = "";
    let total = 0;
    const wait: Step = async () => undefined;
    const readTotal: Step = async (tx) => {
      total = (await getNumber(tx, "checking")) + (await getNumber(tx, "savings"));
    };
    const withdraw10: Step = (tx) => {
      const overdraftFee = total < 10 ? 1 : 0;
      return tx.put("checking", String(-10 - overdraftFee));
    };
    const deposit20: Step = async (tx) =>
      tx.put("savings", String((await getNumber(tx, "savings")) + 20));
    const readReport: Step = async (tx) => {
      report = `${await getNumber(tx, "checking")} ${await getNumber(tx, "savings")}`;
    };

    const { rows } = await runInterleaved(isolation, { checking: "0", savings: "0" }, [
      [readTotal, wait, wait, withdraw10],
      [deposit20],
      [wait, wait, readReport],
    ]);
    return { report, ...rows };
  };
  // The report has the deposit and not the withdrawal. So the withdrawal came later, and had no reason to pay a fee.
  expect(await run("snapshot")).toEqual({ report: "0 20", checking: "-11", savings: "20" });
  const { report, checking } = await run("serializable");
  expect([report, checking]).not.toEqual(["0 20", "-11"]);
});
