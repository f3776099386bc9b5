// How the CPU time of the database and of the text CRDT grows with their data.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunningDatabase } from "../../impl/entries/database.ts";
import type { Isolation } from "../../impl/services/database/directory.ts";
import { built } from "./built.ts";
import { formatTable } from "./table.ts";

const { startDatabase } =
  await built<typeof import("../../impl/entries/database.ts")>("entries/database.js");
const { opSequence } = await built<typeof import("../../impl/entries/crdt.ts")>("entries/crdt.js");

const ROWS_PER_TRANSACTION = 1_000;
const ACCOUNTS = ["ann", "bob", "joe", "kim", "sue", "tom"];
const TRANSFERS = 64;
const TRANSFER_ROUNDS = 5;
/** A busy machine must make the run slow, and not make it fail. */
const TIMEOUT_MS = 600_000;
const KEYSTROKES = 20_000;

/** Returns the CPU time of this process during `run`, in microseconds. */
const measureCpu = async (run: () => unknown): Promise<number> => {
  const before = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(before);
  return user + system;
};

const inFolder = async <T>(use: (data: string) => Promise<T>): Promise<T> => {
  const data = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  // After a failure the node still runs, and removing its folder would hide the error.
  const result = await use(data);
  rmSync(data, { recursive: true });
  return result;
};

const scramble = (number: number): number => Math.imul(number, 0x9e3779b1) >>> 0;

/** Distinct keys in scattered order, which all lie in the first shard. */
const putRows = (db: RunningDatabase, first: number, count: number): Promise<void> =>
  db.transaction(async (tx) => {
    for (let i = first; i < first + count; i++) await tx.put(`a/${scramble(i)}`, "value");
  });

/** Returns the CPU time per row of loading, of restarting, and of listing. */
const measureRows = (rows: number): Promise<number[]> =>
  inFolder(async (data) => {
    let db = await startDatabase({ data, timeoutMs: TIMEOUT_MS });
    const load = await measureCpu(async () => {
      for (let i = 0; i < rows; i += ROWS_PER_TRANSACTION)
        await putRows(db, i, ROWS_PER_TRANSACTION);
    });
    await db.close();
    const restart = await measureCpu(async () => {
      db = await startDatabase({ data, timeoutMs: TIMEOUT_MS });
      await db.transaction((tx) => tx.get("a"), { patienceMs: TIMEOUT_MS });
    });
    const list = await measureCpu(async () => {
      const { length } = await db.transaction((tx) => tx.list());
      if (length !== rows) throw new Error(`listed ${length} of ${rows} rows`);
    });
    await db.close();
    return [load, restart, list].map((cpu) => cpu / rows);
  });

const measureTransaction = (rows: number): Promise<number> =>
  inFolder(async (data) => {
    const db = await startDatabase({ data, timeoutMs: TIMEOUT_MS });
    await putRows(db, 0, 1);
    const cpu = await measureCpu(async () => {
      for (let i = 0; i < 100_000; i += rows) await putRows(db, i, rows);
    });
    await db.close();
    return cpu / 100_000;
  });

/** Returns the CPU time per transfer in sequence, and at once. A failed transfer throws. */
const measureTransfers = (isolation: Isolation): Promise<number[]> =>
  inFolder(async (data) => {
    const db = await startDatabase({ data, isolation });
    const transfer = (i: number) =>
      db.transaction(async (tx) => {
        const [from, to] = [ACCOUNTS[i % 6], ACCOUNTS[(i + 1 + (Math.floor(i / 6) % 5)) % 6]];
        const [payer, payee] = [Number(await tx.get(from)), Number(await tx.get(to))];
        await tx.put(from, String(payer - 1));
        await tx.put(to, String(payee + 1));
      });
    const numbers = [...Array(TRANSFERS).keys()];
    let [inSequence, atOnce] = [0, 0];
    await transfer(0);
    for (let round = 0; round < TRANSFER_ROUNDS; round++) {
      inSequence += await measureCpu(async () => {
        for (const i of numbers) await transfer(i);
      });
      atOnce += await measureCpu(() => Promise.all(numbers.map(transfer)));
    }
    await db.close();
    return [inSequence, atOnce].map((cpu) => cpu / TRANSFERS / TRANSFER_ROUNDS);
  });

/** Returns the CPU time of a keystroke at a scattered position, and of receiving it. */
const measureKeystroke = async (length: number): Promise<number> => {
  let [writer, operation] = opSequence.edit(opSequence.create("ann"), 0, 0, "x".repeat(length));
  let reader = opSequence.receive(opSequence.create("bob"), operation);
  const cpu = await measureCpu(() => {
    for (let i = 0; i < KEYSTROKES; i++) {
      [writer, operation] = opSequence.edit(writer, scramble(i) % length, i % 2, i % 2 ? "" : "y");
      reader = opSequence.receive(reader, operation);
    }
  });
  return cpu / KEYSTROKES;
};

export const benchDatabase = async (): Promise<string> => {
  const lines = [["CPU time (µs)", "first", "second", "ratio"]];
  const add = (name: string, first: number, second: number): void => {
    lines.push([name, first.toFixed(1), second.toFixed(1), (second / first).toFixed(2)]);
    process.stderr.write(`${lines.at(-1)?.join("  ")}\n`);
  };
  // Compile the code first, which would otherwise count against the smaller size.
  await measureRows(30_000);
  await measureKeystroke(1_000);

  for (const isolation of ["serializable", "snapshot"] as const) {
    const [inSequence, atOnce] = await measureTransfers(isolation);
    add(`${isolation} transfer: in sequence, at once`, inSequence, atOnce);
  }
  const [short, long] = [await measureKeystroke(1e4), await measureKeystroke(1e6)];
  add("keystroke: 10^4, 10^6 characters", short, long);
  const [small, large] = [await measureTransaction(1e3), await measureTransaction(1e5)];
  add("written row: 10^3, 10^5 in a transaction", small, large);
  const [few, many] = [await measureRows(1e5), await measureRows(1e6)];
  for (const [i, name] of ["loaded row", "row at a restart", "listed row"].entries())
    add(`${name}: 10^5, 10^6 keys`, few[i], many[i]);
  return formatTable(lines);
};
