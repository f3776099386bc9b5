import { chmodSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { backup, keyValue, raft, restore, start } from "../../../../impl/entries/raft.ts";
import {
  createCellStore,
  createRaid,
  openCellStore,
  openRaid,
} from "../../../../impl/entries/storage.ts";
import { restrictFolderToOwner } from "../../../../impl/runtime/wal/private-files.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

beforeEach(() => {
  const before = process.umask(0o022);
  onTestFinished(() => void process.umask(before));
});

const readMode = (path: string): number => statSync(path).mode & 0o7777;

/** Leaves out the sockets and links of a lock, which hold no data. */
const listPaths = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return [path, ...listPaths(path)];
    return entry.isFile() ? [path] : [];
  });

const listShared = (folder: string): string[] =>
  listPaths(folder).filter((path) => readMode(path) & 0o077);

/** Gives everything the modes that releases up to 0.12.0 left. */
const shareAll = (folder: string): void => {
  for (const path of listPaths(folder)) chmodSync(path, statSync(path).isFile() ? 0o644 : 0o755);
};

test("a node's folder, its backup and its restore are private, and an old folder becomes so", async () => {
  const [store, root] = [raft(keyValue), temporaryFolder()];
  const [data, file, restored] = ["data", "backup", "restored"].map((name) => join(root, name));
  const node = await start(store, { data });
  await node.put({ key: "password", value: "sesame" });
  await node.close();
  expect(listShared(root)).toEqual([]);

  shareAll(root);
  const again = await start(store, { data });
  expect(await again.get({ key: "password" })).toMatchObject({ value: "sesame" });
  await again.close();
  await backup(store, { file, data });
  mkdirSync(restored);
  await restore(store, { file, data: restored });
  expect(listPaths(root).length).toBeGreaterThan(12);
  expect(listShared(root)).toEqual([]);
});

test("a cell store and an array are private, and old ones become so", async () => {
  const root = temporaryFolder();
  const [cells, journal, ...disks] = ["cells", "journal", "a", "b"].map((name) => join(root, name));
  await (await createCellStore(cells, { cells: 1 })).close();
  await (await createRaid({ disks, journal, level: 1, blocks: 1 })).close();
  expect(listShared(root)).toEqual([]);

  shareAll(root);
  await (await openCellStore(cells)).close();
  await (await openRaid({ disks, journal })).close();
  // The folder around a cell store may hold other things too.
  expect(listShared(root)).toEqual([cells]);
});

test("a folder that is not a node's keeps its mode when a node refuses it", async () => {
  const data = temporaryFolder();
  writeFileSync(join(data, "index.html"), "");
  chmodSync(data, 0o755);
  await expect(start(raft(keyValue), { data })).rejects.toThrow("do not belong to a log");
  expect([readMode(data), readMode(join(data, "index.html"))]).toEqual([0o755, 0o644]);
});

test("a folder that all users share keeps its mode, and so does the target of a link", async () => {
  const [shared, target] = [temporaryFolder(), join(temporaryFolder(), "target")];
  chmodSync(shared, 0o1777);
  writeFileSync(target, "");
  symlinkSync(target, join(shared, ".link"));
  await restrictFolderToOwner(shared);
  expect([readMode(shared), readMode(target)]).toEqual([0o1777, 0o644]);
});
