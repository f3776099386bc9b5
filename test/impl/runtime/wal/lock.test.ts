// Tests the directory lock within one process, where rare races can be forced. A lock is a numbered
// link to its holder's socket.
import { existsSync } from "node:fs";
import { mkdir, readdir, readlink, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
import { lockDirectory } from "../../../../impl/runtime/wal/lock.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

/** Lets a test run other lock attempts just before the next numbered link is created. */
const hooks = vi.hoisted(() => ({ beforeSymlink: async (): Promise<void> => {} }));

vi.mock("node:fs/promises", async (original) => {
  const real = await original<typeof import("node:fs/promises")>();
  const symlink: typeof real.symlink = async (...link) => {
    if (!/\/\d+$/.test(String(link[1]))) return real.symlink(...link);
    const { beforeSymlink } = hooks;
    hooks.beforeSymlink = async () => {};
    await beforeSymlink();
    return real.symlink(...link);
  };
  return { ...real, symlink };
});

let directory: string;

beforeEach(() => {
  directory = temporaryFolder();
});

const locked = expect.objectContaining({
  code: "locked",
  message: expect.stringContaining(`Process ${process.pid} has the log`),
});

test("a held lock is refused even to its holder, and can be taken after its release", async () => {
  for (let round = 0; round < 3; round++) {
    const lock = await lockDirectory(directory);
    await expect(lockDirectory(directory)).rejects.toEqual(locked);
    await expect(lockDirectory(directory)).rejects.toEqual(locked);
    await lock.release();
  }
});

test("exactly one of many concurrent attempts gets the lock", async () => {
  for (let round = 0; round < 20; round++) {
    const outcomes = await Promise.allSettled(
      Array.from({ length: 8 }, () => lockDirectory(directory)),
    );
    const held = outcomes.flatMap((outcome) =>
      outcome.status === "fulfilled" ? [outcome.value] : [],
    );
    expect(held).toHaveLength(1);
    for (const outcome of outcomes)
      if (outcome.status === "rejected") expect(outcome.reason).toEqual(locked);
    await held[0].release();
  }
});

test("lock numbers increase, and stale files are removed", async () => {
  for (let round = 0; round < 5; round++) await (await lockDirectory(directory)).release();
  expect(await readdir(join(directory, "lock"))).toEqual(["5"]);
  const lock = await lockDirectory(directory);
  const socket = await readlink(join(directory, "lock", "6"));
  expect((await readdir(join(directory, "lock"))).sort()).toEqual(["6", socket].sort());
  expect(socket).toMatch(new RegExp(`^${process.pid}-[0-9a-f]{12}$`));
  await lock.release();
});

test("a stale link with a lower number does not free the lock", async () => {
  const lock = await lockDirectory(directory);
  const folder = join(directory, "lock");
  const socket = await readlink(join(folder, "1"));
  await symlink(socket, join(folder, "7"));
  await symlink("1-dead", join(folder, "3"));
  await expect(lockDirectory(directory)).rejects.toEqual(locked);
  expect(existsSync(join(folder, socket))).toBe(true);
  await lock.release();
});

test("a slow attempt withdraws if its number was used and removed in the meantime", async () => {
  await (await lockDirectory(directory)).release();
  let holder: Awaited<ReturnType<typeof lockDirectory>> | undefined;
  hooks.beforeSymlink = async () => {
    await (await lockDirectory(directory)).release();
    holder = await lockDirectory(directory);
    expect(existsSync(join(directory, "lock", "2"))).toBe(false);
  };
  await expect(lockDirectory(directory)).rejects.toEqual(locked);
  expect((await readdir(join(directory, "lock"))).filter((name) => /^\d+$/.test(name))).toEqual([
    "3",
  ]);
  await holder?.release();
});

test("a lock is stale if nothing listens on its socket, even if its process id is in use", async () => {
  await mkdir(join(directory, "lock"));
  await symlink(`${process.pid}-000000000000`, join(directory, "lock", "4"));
  await (await lockDirectory(directory)).release();
});

test("an unreadable link is an error, and is not treated as stale", async () => {
  await mkdir(join(directory, "lock"));
  await writeFile(join(directory, "lock", "4"), "");
  await expect(lockDirectory(directory)).rejects.toMatchObject({ code: "EINVAL" });
});
