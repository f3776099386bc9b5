// Tests the storage code's dependence on the operating system: unsupported platforms, folder locks
// and failed writes. A lock is a numbered link to a socket on which its holder listens.
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { start } from "../../../../impl/kit/start.ts";
import { lockDirectory } from "../../../../impl/runtime/wal/lock.ts";
import { fileDisks } from "../../../../impl/storage/disks.ts";
import { replaceFile } from "../../../../impl/storage/shadow-copy.ts";
import { built } from "../../../build.setup.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const pretendPlatform = (value: NodeJS.Platform): void => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
};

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

const quoteBuilt = (path: string): string => JSON.stringify(built(join("impl", path)));

/** Runs a module in a new process, after a command of the shell. */
const runModule = async (folder: string, text: string, before = ":"): Promise<string> => {
  const file = join(folder, "main.mjs");
  writeFileSync(file, text);
  const args = ["-c", `${before}; exec "$0" "$1"`, process.execPath, file];
  return (await promisify(execFile)("bash", args)).stdout;
};

test.runIf(process.platform === "linux")(
  "a worker of node:cluster locks a folder with a long path",
  async () => {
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
  },
);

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
