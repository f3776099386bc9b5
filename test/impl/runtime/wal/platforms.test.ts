// Tests the storage code's dependence on the operating system: unsupported platforms, folder locks
// and failed writes. A lock is a numbered link to a socket on which its holder listens.
import { execFile, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { start } from "../../../../impl/kit/start.ts";
import { lockDirectory } from "../../../../impl/runtime/wal/lock.ts";
import { fileDisks } from "../../../../impl/storage/disks.ts";
import { replaceFile } from "../../../../impl/storage/shadow-copy.ts";
import { built } from "../../../build.setup.ts";
import { pretendPlatform } from "../../../support/pretend-platform.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test.each([
  ["win32", "Windows"],
  ["aix", "aix"],
] as const)(
  "on %s, operations that need durable files fail before writing anything",
  async (platform, name) => {
    const folder = temporaryFolder();
    pretendPlatform(platform);
    const message = new RegExp(`cannot run on ${name}: .* only on Linux and macOS`);
    await expect(start(casPaxos, { data: join(folder, "data") })).rejects.toThrow(message);
    await expect(replaceFile(join(folder, "file"), "text")).rejects.toThrow(message);
    await expect(fileDisks.create(join(folder, "disk"))).rejects.toThrow(message);
    expect(readdirSync(folder)).toEqual([]);
  },
);

describe("on macOS, a lock whose socket refuses connections", () => {
  /** On Linux, a plain file refuses a connection as a full backlog does on macOS. */
  const lockedBy = (pid: number, at = new Date()): string => {
    const directory = temporaryFolder();
    const socket = `${pid}-000000000000`;
    mkdirSync(join(directory, "lock"));
    writeFileSync(join(directory, "lock", socket), "");
    utimesSync(join(directory, "lock", socket), at, at);
    symlinkSync(socket, join(directory, "lock", "1"));
    pretendPlatform("darwin");
    return directory;
  };
  const linksIn = (directory: string) =>
    readdirSync(join(directory, "lock")).filter((name) => /^\d+$/.test(name));
  const onLinux = test.runIf(process.platform === "linux");

  onLinux("is held while its process runs", async () => {
    await expect(lockDirectory(lockedBy(process.pid))).rejects.toMatchObject({ code: "locked" });
  });

  onLinux.for([
    ["has ended", () => lockedBy(spawnSync("true").pid)],
    [
      "id was reused",
      () => lockedBy(process.pid, new Date(Date.now() - 1_000 * process.uptime() - 60_000)),
    ],
  ] as const)("is taken over if its process %s", async ([, makeDirectory]) => {
    const directory = makeDirectory();
    await (await lockDirectory(directory)).release();
    expect(linksIn(directory)).toEqual(["2"]);
  });
});

test.each([
  ["short", ""],
  ["long", "t".repeat(100)],
])("on macOS with a %s TMPDIR, a long path is locked and released", async (_, name) => {
  const directory = join(temporaryFolder(), "d".repeat(120));
  const temporary = join(temporaryFolder("test", "/tmp"), name);
  mkdirSync(temporary, { recursive: true });
  vi.stubEnv("TMPDIR", temporary);
  onTestFinished(() => void vi.unstubAllEnvs());
  pretendPlatform("darwin");

  const lock = await lockDirectory(directory);
  await expect(lockDirectory(directory)).rejects.toMatchObject({ code: "locked" });
  expect(readdirSync(temporary)).toEqual([]);
  await lock.release();
  await (await lockDirectory(directory)).release();
  expect(readdirSync(join(directory, "lock"))).toEqual(["2"]);
});

test.each([...new Set([process.platform, "darwin" as const])])(
  "on %s, a copy of a folder can be locked although its links have become absolute",
  async (platform) => {
    const [original, copy] = [join(temporaryFolder(), "d".repeat(120)), temporaryFolder()];
    pretendPlatform(platform);
    await (await lockDirectory(original)).release();
    cpSync(original, copy, { recursive: true });
    await (await lockDirectory(copy)).release();
    expect(readdirSync(join(copy, "lock"))).toEqual(["2"]);
  },
);

test("a holder with a longer process id is seen, whatever the length of the path", async () => {
  const parent = temporaryFolder("test", "/tmp");
  const pid = vi.spyOn(process, "pid", "get");
  onTestFinished(() => pid.mockRestore());
  for (let length = 70; length < 90; length++) {
    const directory = `${parent}/`.padEnd(length, "d");
    pid.mockReturnValue(1_234_567);
    const lock = await lockDirectory(directory);
    pid.mockReturnValue(1);
    await expect(lockDirectory(directory)).rejects.toMatchObject({ code: "locked" });
    await lock.release();
  }
});

const quoteBuilt = (path: string): string => JSON.stringify(built(join("impl", path)));

/** Runs a module in a new process, after a command of the shell. */
const runModule = async (folder: string, text: string, before = ":"): Promise<string> => {
  const file = join(folder, "main.mjs");
  writeFileSync(file, text);
  const args = ["-c", `${before}; exec "$0" "$1"`, process.execPath, file];
  return (await promisify(execFile)("sh", args)).stdout;
};

test("a worker of node:cluster locks a folder with a long path", async () => {
  const folder = temporaryFolder();
  const output = await runModule(
    folder,
    `import cluster from "node:cluster";
    if (cluster.isPrimary) cluster.fork();
    else {
      const { lockDirectory } = await import(${quoteBuilt("runtime/wal/lock.ts")});
      const lock = () => lockDirectory(${JSON.stringify(join(folder, "d".repeat(120)))}).then(() => "held", (error) => error.code);
      console.log(await lock(), await lock());
      cluster.worker.disconnect();
    }`,
  );
  expect(output).toBe("held locked\n");
});

test("a short write is an error, and leaves the old file", async () => {
  const folder = temporaryFolder();
  const output = await runModule(
    folder,
    `import { existsSync, readFileSync } from "node:fs";
    import { saveSettings } from ${quoteBuilt("runtime/server/settings.ts")};
    import { fileDisks } from ${quoteBuilt("storage/disks.ts")};
    import { replaceFile } from ${quoteBuilt("storage/shadow-copy.ts")};
    process.on("SIGXFSZ", () => {});
    process.chdir(${JSON.stringify(folder)});
    const long = "x".repeat(5_000);
    const codeOf = (write) => write().then(() => "written", (error) => error.code);
    await replaceFile("file", "old");
    console.log(await codeOf(() => replaceFile("file", long)), readFileSync("file", "utf8"));
    console.log(await codeOf(async () => saveSettings(".", { "--peers": { value: long } })), existsSync(".settings.json"));
    console.log(await codeOf(async () => (await fileDisks.create("disk")).write(Buffer.from(long), 0)));`,
    // Limits files to one block, so that a longer write is cut short.
    "ulimit -f 1",
  );
  expect(output).toBe("EFBIG old\nEFBIG false\nEFBIG\n");
});

test("a node whose settings cannot be written is stopped again", async () => {
  const data = temporaryFolder();
  mkdirSync(join(data, ".settings.json.new"));
  await expect(start(casPaxos, { data })).rejects.toThrow("EISDIR");
  await (await lockDirectory(data)).release();
});
