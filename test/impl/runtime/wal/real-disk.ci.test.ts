// Tests the log and its lock on the real file system, with real processes. A "hold" process opens
// the write-ahead log and waits. An "append" process writes forever, and prints each durable
// position (LSN). `until(n)` waits for n lines of output. An incarnation is the random id of a
// node's data folder, so it changes when the disk is replaced.
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { openLog } from "../../../../impl/runtime/wal/open-log.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { LOG_OPTIONS, type LogProcess, lineOf, startLogProcess } from "./process.ts";
import type { Lines } from "./workload.ts";

let folder: string;
let directory: string;
const running: LogProcess[] = [];

beforeEach(() => {
  folder = temporaryFolder();
  directory = join(folder, "new", "data");
});

afterEach(async () => {
  for (const { child, ended } of running.splice(0)) {
    child.kill("SIGKILL");
    await ended;
  }
});

const spawnProcess = (...args: Parameters<typeof startLogProcess>): LogProcess => {
  const started = startLogProcess(...args);
  running.push(started);
  return started;
};

const kill = async ({ child, ended }: LogProcess): Promise<void> => {
  child.kill("SIGKILL");
  expect(await ended).toBe("SIGKILL");
};

const createLog = async (): Promise<void> =>
  (await openLog(directory, { ...LOG_OPTIONS, initialise: true })).log.close();

test("repeated kills during appends lose no durable record and invent none", async () => {
  await createLog();
  let acknowledgedLsn = 0;
  for (let round = 0; round < 3; round++) {
    const appending = spawnProcess("append", directory);
    await appending.until(20 + 120 * round);
    await kill(appending);
    acknowledgedLsn = Math.max(acknowledgedLsn, ...appending.output.slice(1).map(Number));
    const { log, durable } = await openLog<Lines>(directory, LOG_OPTIONS);
    expect(durable.lsn).toBeGreaterThanOrEqual(acknowledgedLsn);
    // The process keeps 100 records, of which the last 15 may be unsynced.
    expect(durable.records.length).toBeGreaterThanOrEqual(Math.min(85, durable.lsn));
    expect(durable.records).toEqual(
      durable.records.map((_, index) => lineOf(durable.lsn - durable.records.length + 1 + index)),
    );
    acknowledgedLsn = durable.lsn;
    await log.close();
  }
  expect(acknowledgedLsn).toBeGreaterThan(500);
  expect((await readdir(directory)).filter((name) => name.endsWith(".unfinished"))).toEqual([]);
});

test("a locked log names the process that holds it, and opens once that process is killed", async () => {
  await createLog();
  const holder = spawnProcess("hold", directory);
  await holder.until(1);
  expect(holder.output).toEqual(["held"]);
  const second = spawnProcess("hold", directory);
  await second.until(1);
  expect(second.output[0]).toMatch(
    `locked: Process ${holder.pid} has the log in ${directory} open.`,
  );
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({
    code: "locked",
    message: expect.stringContaining(`Process ${holder.pid} `),
  });
  await kill(holder);
  await (await openLog(directory, LOG_OPTIONS)).log.close();
});

test("a suspended process keeps its lock", async () => {
  await createLog();
  const holder = spawnProcess("hold", directory);
  await holder.until(1);
  holder.child.kill("SIGSTOP");
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({ code: "locked" });
  holder.child.kill("SIGCONT");
});

test("exactly one of several processes takes over a dead process's lock", async () => {
  await createLog();
  for (let round = 0; round < 3; round++) {
    const contenders = [1, 2, 3].map(() => spawnProcess("hold", directory));
    await Promise.all(contenders.map((contender) => contender.until(1)));
    const holders = contenders.filter(({ output }) => output[0] === "held");
    expect(holders).toHaveLength(1);
    for (const contender of contenders.filter((one) => one !== holders[0]))
      expect(contender.output[0]).toMatch(`locked: Process ${holders[0].pid} `);
    await kill(holders[0]);
  }
  expect(
    (await readdir(join(directory, "lock"))).length,
    "stale lock files are removed",
  ).toBeLessThan(4);
});

test("initialise creates parent folders, and a wiped folder needs it again and gets a new incarnation", async () => {
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({ code: "not-initialised" });
  expect(existsSync(join(folder, "new"))).toBe(false);
  const { log } = await openLog<Lines>(directory, { ...LOG_OPTIONS, initialise: true });
  log.append([lineOf(1)]);
  await log.close();
  await expect(openLog(directory, { ...LOG_OPTIONS, initialise: true })).rejects.toMatchObject({
    code: "already-initialised",
  });
  await rm(directory, { recursive: true });
  await mkdir(directory);
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({ code: "not-initialised" });
  expect(await readdir(directory)).toEqual([]);
  const { log: another } = await openLog<Lines>(directory, { ...LOG_OPTIONS, initialise: true });
  expect(another.identity.incarnation).not.toBe(log.identity.incarnation);
  await another.close();
});

test("a torn tail on the real disk is cut off, and reported", async () => {
  const { log } = await openLog<Lines>(directory, { ...LOG_OPTIONS, initialise: true });
  log.append([lineOf(1)]);
  await log.close();
  const segment = join(directory, "segment-0000000000000001.wal");
  const { size } = await stat(segment);
  await writeFile(segment, Buffer.alloc(4096), { flag: "a" });
  const { log: reopened, durable, torn } = await openLog<Lines>(directory, LOG_OPTIONS);
  expect(durable).toEqual({ lsn: 1, records: [lineOf(1)] });
  expect(torn).toMatchObject({ file: segment, offset: size, bytes: 4096 });
  expect((await stat(segment)).size).toBe(size);
  await reopened.close();
});

test("openLog reports an I/O error for a path that is not a readable directory", async () => {
  const file = join(folder, "file");
  await writeFile(file, "");
  await expect(openLog(file, LOG_OPTIONS)).rejects.toMatchObject({
    code: "input-output",
    message: expect.stringContaining("ENOTDIR"),
  });
  await createLog();
  await rm(join(directory, "peers.json"));
  await mkdir(join(directory, "peers.json"));
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({
    code: "input-output",
    message: expect.stringContaining("EISDIR"),
  });
});

test("locking works in a path that is too long for a socket name", async () => {
  directory = join(folder, "a".repeat(100), "b".repeat(100));
  await createLog();
  const { log } = await openLog(directory, LOG_OPTIONS);
  await expect(openLog(directory, LOG_OPTIONS)).rejects.toMatchObject({ code: "locked" });
  await log.close();
  await (await openLog(directory, LOG_OPTIONS)).log.close();
});
