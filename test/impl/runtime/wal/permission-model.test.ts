// Node's permission model disables most functions that take a file descriptor, such as `fs.fsync`.
import { execFileSync } from "node:child_process";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { built } from "../../../build.setup.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const knownFlags = process.allowedNodeEnvironmentFlags;
const FLAGS = [
  knownFlags.has("--permission") ? "--permission" : "--experimental-permission",
  ...(knownFlags.has("--allow-net") ? ["--allow-net"] : []),
  "--allow-fs-read=*",
  "--allow-fs-write=*",
  "--no-warnings",
  "--input-type=module",
];

const quoteEntry = (name: string) =>
  JSON.stringify(pathToFileURL(built(`impl/entries/${name}.ts`)));

const runWithPermissions = (input: string) =>
  execFileSync(process.execPath, FLAGS, { input, cwd: temporaryFolder(), encoding: "utf8" });

/** Later versions of Node, such as 24.24, forbid every kind of sync. */
const canSync = (): boolean =>
  runWithPermissions(`
    const folder = await (await import("node:fs/promises")).open(".");
    console.log(await folder.sync().then(() => "yes", () => "no"));
    await folder.close();`) === "yes\n";

test("replaceFile fails with advice if Node forbids every sync", () => {
  const output = runWithPermissions(`
    import { open } from "node:fs/promises";
    import { replaceFile } from ${quoteEntry("storage")};
    const handle = await open(".");
    await handle.close();
    const denial = Object.assign(new Error(), { code: "ERR_ACCESS_DENIED" });
    if (${canSync()}) Object.getPrototypeOf(handle).sync = () => Promise.reject(denial);
    await replaceFile("theme", "blue").catch(({ message }) => console.log(message));`);
  expect(output).toContain("Run this process without --permission");
});

test("replaceFile syncs a file and its folder, and keeps its mode", ({ skip }) => {
  skip(!canSync(), "this Node forbids every sync");
  const output = runWithPermissions(`
    import { open, readFile, stat } from "node:fs/promises";
    import { replaceFile } from ${quoteEntry("storage")};
    const handle = await open("theme", "w", 0o640);
    await handle.close();
    const { sync } = handle;
    let syncs = 0;
    Object.getPrototypeOf(handle).sync = function () {
      return sync.call(this).then(() => syncs++);
    };
    await replaceFile("theme", "blue");
    const mode = ((await stat("theme")).mode & 0o777).toString(8);
    console.log([await readFile("theme"), mode, syncs].join(" "));`);
  expect(output).toBe("blue 640 2\n");
});

test("a node starts on a new folder, locks it, restarts, and is restored from a backup", ({
  skip,
}) => {
  skip(!canSync(), "this Node forbids every sync");
  const output = runWithPermissions(`
    import { backup, keyValue, raft, restore, start } from ${quoteEntry("raft")};
    const store = raft(keyValue);
    const placement = { id: "a", peers: { a: "127.0.0.1:0" } };
    const first = await start(store, { ...placement, data: "own" });
    await first.put({ key: "color", value: "blue" });
    console.log(await start(store, { ...placement, data: "own" }).catch(({ code }) => code));
    await first.close();
    await backup(store, { file: "backup", data: "own" });
    await restore(store, { ...placement, file: "backup", data: "restored" });
    for (const data of ["own", "restored"]) {
      const node = await start(store, { ...placement, data });
      console.log((await node.get({ key: "color" })).value);
      await node.close();
    }`);
  expect(output).toBe("locked\nblue\nblue\n");
});
