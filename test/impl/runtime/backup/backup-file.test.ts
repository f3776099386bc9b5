// The stored format of a backup, and what happens to one that is damaged.
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { backup, restore } from "../../../../impl/kit/backup.ts";
import { start } from "../../../../impl/kit/start.ts";
import {
  type BackupContents,
  readBackupFile,
  writeBackupFile,
} from "../../../../impl/runtime/backup/backup-file.ts";
import { writeFolder } from "../../../../impl/runtime/backup/write-folder.ts";
import { BackupError } from "../../../../impl/runtime/backup-error.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { pretendPlatform } from "../../../support/pretend-platform.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { newBackupFile, startNode } from "./clusters.ts";

const SAMPLE = join(import.meta.dirname, "stored/raft-format-1.backup");
const store = raft(keyValue);
const owner = { cluster: "quorate", node: "a", protocol: store.name, version: store.version };
const header = { ...owner, committed: null, settings: {} };

// Yields the arrays. A function is called instead, to interfere in the middle of a backup.
async function* batchesOf(...batches: (unknown[] | (() => void))[]): BackupContents["batches"] {
  for (const batch of batches)
    if (typeof batch === "function") batch();
    else yield batch;
}

test("a stored backup of format 1 is restored", async () => {
  const data = temporaryFolder();
  expect(await restore(store, { file: SAMPLE, data })).toMatchObject({
    node: "a",
    cluster: "shop",
  });
  const node = await startNode(store, { data, config: { election: [5, 10] } });
  expect(await node.get({ key: "colour" })).toMatchObject({ value: "green", version: 3 });
  expect(await node.get({ key: "größe" })).toMatchObject({ value: "😀" });
});

test("a truncation, a changed byte or an addition is refused wherever it is", async () => {
  const file = newBackupFile();
  await writeBackupFile(file, { header, batches: batchesOf([{ type: "A" }], [{ type: "B" }]) });
  const whole = readFileSync(file);
  const damaged = [Buffer.concat([whole, Buffer.of(0)])];
  for (let at = 0; at < whole.length; at++) {
    const changed = Buffer.from(whole);
    changed[at] ^= 1 << (at % 8);
    damaged.push(changed, whole.subarray(0, at));
  }
  for (const bytes of damaged) {
    writeFileSync(file, bytes);
    await expect(readBackupFile(file)).rejects.toThrow(BackupError);
  }
});

test("records span blocks, and a missing block is noticed", async () => {
  const file = newBackupFile();
  const records = ["a", "b", "c"].map((letter) => ({ text: letter.repeat(2 ** 20) }));
  await writeBackupFile(file, { header, batches: batchesOf(records) });
  // Only the owner may access the file.
  expect(statSync(file).mode & 0o077).toBe(0);
  const read = [...(await readBackupFile(file)).records];
  expect(read).toEqual(records);
  const whole = readFileSync(file);
  // Cut out the second block. The first starts at byte 20, and each has an 8-byte header that
  // begins with its length.
  const second = 28 + whole.readUInt32BE(20);
  const third = second + 8 + whole.readUInt32BE(second);
  writeFileSync(file, Buffer.concat([whole.subarray(0, second), whole.subarray(third)]));
  await expect(readBackupFile(file)).rejects.toThrow("wrong checksum");
});

test("a backup that fails leaves no file, and overwrites none that appears meanwhile", async () => {
  const file = newBackupFile();
  const fail = () => {
    throw new Error("the node went away");
  };
  await expect(writeBackupFile(file, { header, batches: batchesOf([1], fail) })).rejects.toThrow(
    "went away",
  );
  expect(readdirSync(dirname(file))).toEqual([]);
  const batches = batchesOf([1], () => writeFileSync(file, "mine"));
  await expect(writeBackupFile(file, { header, batches })).rejects.toThrow("already exists");
  expect([readdirSync(dirname(file)), readFileSync(file, "utf8")]).toEqual([
    ["data.backup"],
    "mine",
  ]);
});

test("a restore that is refused changes nothing", async () => {
  const file = newBackupFile();
  const data = join(temporaryFolder(), "a");
  writeFileSync(file, readFileSync(SAMPLE).subarray(0, -1));
  await expect(restore(store, { file, data })).rejects.toThrow("it is truncated");
  await expect(restore(zab(keyValue), { file: SAMPLE, data })).rejects.toThrow(
    `belongs to ${store.name}`,
  );
  await expect(
    restore({ ...store, version: 1, opens: [] }, { file: SAMPLE, data }),
  ).rejects.toThrow("version 1 cannot read");
  expect(existsSync(data)).toBe(false);
  mkdirSync(data);
  writeFileSync(join(data, "notes"), "mine");
  await expect(restore(store, { file: SAMPLE, data })).rejects.toThrow("is not empty");
  expect(readdirSync(data)).toEqual(["notes"]);
});

test("on Windows, a restore and a backup of a folder are refused, and write nothing", async () => {
  const folder = temporaryFolder();
  const [file, data] = [join(folder, "backup"), join(folder, "data")];
  pretendPlatform("win32");
  await expect(restore(store, { file: SAMPLE, data })).rejects.toThrow("cannot run on Windows");
  await expect(backup(store, { file, data })).rejects.toThrow("cannot run on Windows");
  expect(readdirSync(folder)).toEqual([]);
});

const listOpenFiles = (): string[] =>
  readdirSync("/proc/self/fd")
    .map((descriptor) => `/proc/self/fd/${descriptor}`)
    .filter((link) => lstatSync(link, { throwIfNoEntry: false }) !== undefined)
    .map((link) => readlinkSync(link));

test("no node starts on an unfinished restore, and a failed one leaves an empty folder", async () => {
  const data = temporaryFolder();
  let starting: Promise<unknown> | undefined;
  function* batches() {
    yield [{ type: "Term" }];
    starting = start(store, { data }).catch((error: Error) => error.message);
    throw new Error("the disk is full");
  }
  await expect(
    writeFolder(data, { owner, origin: "x", settings: {}, batches: batches() }),
  ).rejects.toThrow("disk is full");
  expect(await starting).toContain("has not finished");
  expect(readdirSync(data)).toEqual([]);
  // An open file would keep its space on the full disk.
  if (process.platform === "linux")
    expect(listOpenFiles().filter((path) => path.startsWith(data))).toEqual([]);
});

test("a backup to a full disk names its file", async () => {
  const file = newBackupFile();
  const handle = await open(import.meta.filename);
  await handle.close();
  const full = Object.assign(new Error("ENOSPC: no space left on device, write"), {
    code: "ENOSPC",
    syscall: "write",
  });
  const append = vi.spyOn(Object.getPrototypeOf(handle), "appendFile").mockRejectedValue(full);
  onTestFinished(() => append.mockRestore());
  await expect(writeBackupFile(file, { header, batches: [] })).rejects.toMatchObject({
    code: "ENOSPC",
    message: `cannot write ${file}: ENOSPC: no space left on device, write`,
  });
});
