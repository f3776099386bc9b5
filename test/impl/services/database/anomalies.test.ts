// The textbook anomalies, step by step, against the real database.
import { expect, test } from "vitest";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { virtualCluster } from "./virtual-cluster.ts";

type Step = (tx: Transaction) => Promise<unknown>;
const number = async (tx: Transaction, key: string): Promise<number> => Number(await tx.get(key));

/**
 * Transactions that take their steps in turn the first time they run: the first of all, then the second of all. Each is told what it had
 * to be tried again for.
 */
const together = async (
  isolation: Isolation,
  first: Readonly<Record<string, string>>,
  transactions: readonly Step[][],
) => {
  const cluster = virtualCluster({ seed: 1, isolation });
  const db = cluster.client();
  const work = async () => {
    await db.transaction(async (tx) => {
      for (const [key, value] of Object.entries(first)) await tx.put(key, value);
    });
    const reasons: string[] = [];
    await Promise.all(
      transactions.map((steps, i) => {
        const client = cluster.client();
        let isFirst = true;
        const run = async (tx: Transaction): Promise<void> => {
          const apart = isFirst ? 100 : 0;
          isFirst = false;
          await cluster.time.sleep((i * apart) / transactions.length);
          for (const step of steps) {
            await step(tx);
            await cluster.time.sleep(apart);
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

/** Each may take 100 if both accounts together have it. */
const withdraw = (from: string): Step[] => {
  let total = 0;
  return [
    async (tx) => {
      total = (await number(tx, "ann")) + (await number(tx, "tom"));
    },
    async (tx) => {
      if (total >= 100) await tx.put(from, String((await number(tx, from)) - 100));
    },
  ];
};

test("write skew: snapshots show it, locks do not", async () => {
  const accounts = { ann: "50", tom: "50" };
  const both = [withdraw("ann"), withdraw("tom")];
  expect(await together("snapshot", accounts, both)).toEqual({
    rows: { ann: "-50", tom: "-50" },
    reasons: [],
  });
  const { rows, reasons } = await together("serializable", accounts, both);
  expect(reasons).toEqual(["deadlock"]);
  expect(Object.values(rows).sort()).toEqual(["-50", "50"]);
});

test.each(["snapshot", "serializable"] as const)("%s: no update is lost", async (isolation) => {
  const add = (): Step[] => {
    let value = 0;
    return [
      async (tx) => {
        value = await number(tx, "count");
      },
      (tx) => tx.put("count", String(value + 1)),
    ];
  };
  const { rows, reasons } = await together(isolation, { count: "0" }, [add(), add()]);
  expect(rows).toEqual({ count: "2" });
  expect(reasons).toEqual([isolation === "snapshot" ? "conflict" : "deadlock"]);
});

test.each(["snapshot", "serializable"] as const)(
  "%s: a second look finds no phantom",
  async (isolation) => {
    const found: string[][] = [];
    const look: Step = async (tx) =>
      void found.push((await tx.list({ prefix: "task-" })).map(({ key }) => key));
    const { rows } = await together(isolation, { "task-1": "" }, [
      [look, look],
      [(tx) => tx.put("task-2", "")],
    ]);
    expect(found).toEqual([["task-1"], ["task-1"]]);
    expect(Object.keys(rows)).toEqual(["task-1", "task-2"]);
  },
);

test("phantoms: who may add a task only while there are none", async () => {
  const add = (task: string): Step[] => {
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
  const both = () => [add("task-1"), add("task-2")];
  expect(Object.keys((await together("snapshot", {}, both())).rows)).toEqual(["task-1", "task-2"]);
  expect(Object.keys((await together("serializable", {}, both())).rows)).toHaveLength(1);
});

/** Fekete, O'Neil and O'Neil, 2004: a withdrawal pays a fee, unless it is covered by a deposit that the report has seen before. */
test("read-only anomaly: snapshots show it, locks do not", async () => {
  const run = async (isolation: Isolation): Promise<Record<string, string>> => {
    let report = "";
    let total = 0;
    const { rows } = await together(isolation, { checking: "0", savings: "0" }, [
      [
        async (tx) => {
          total = (await number(tx, "checking")) + (await number(tx, "savings"));
        },
        async () => undefined,
        async () => undefined,
        (tx) => tx.put("checking", String(-10 - (total < 10 ? 1 : 0))),
      ],
      [async (tx) => tx.put("savings", String((await number(tx, "savings")) + 20))],
      [
        async () => undefined,
        async () => undefined,
        async (tx) => {
          report = `${await number(tx, "checking")} ${await number(tx, "savings")}`;
        },
      ],
    ]);
    return { report, ...rows };
  };
  // The report has the deposit and not the withdrawal. So the withdrawal came later, and had no reason to pay a fee.
  expect(await run("snapshot")).toEqual({ report: "0 20", checking: "-11", savings: "20" });
  const { report, checking } = await run("serializable");
  expect([report, checking]).not.toEqual(["0 20", "-11"]);
});
