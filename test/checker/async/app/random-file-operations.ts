// Generates programs that use node:fs in all its styles, on a few paths, so that operations collide.
import { seededRandom } from "../../../support/seeded-random.ts";

/** The real files that each program finds in its folder. `link` is a symbolic link to `old`. */
export const INITIAL_FILES = { a: "first", "old/b": "second", "old/deep/c": "third" };

const FILES = ["a", "new", "old/b", "link/b", "old/new", "old/deep/c", "made/new", "made/b"];
const FOLDERS = [".", "old", "old/deep", "made", "made/deep", "link/deep"];

/** Returns expressions, in which `at` gives a path in the program's folder. */
export const createFileOperations = (seed: number): string[] => {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[random(items.length)];
  const file = () => `at("${pick(FILES)}")`;
  const folder = (first = 1) => `at("${pick(FOLDERS.slice(first))}")`;
  const call = (name: string, ...args: string[]) =>
    pick([
      `fs.${name}Sync(${args})`,
      `fs.promises.${name}(${args})`,
      `promisify(fs.${name})(${args})`,
    ]);
  const then = (expression: string, read: string) => `Promise.resolve(${expression}).then(${read})`;
  const flag = () => `"${pick(["w", "a", "wx", "r+", "a+", "w+"])}"`;
  const operations = [
    () => call("readFile", file(), `"utf8"`),
    () => call("readFile", file(), `{ encoding: "utf8", flag: "a+" }`),
    () => call("writeFile", file(), `"w${random(100)}"`, `{ flag: ${flag()} }`),
    () => call("appendFile", file(), `"+"`),
    () => call("truncate", file(), "2"),
    () => call("unlink", file()),
    () => call("rename", file(), file()),
    () => call("copyFile", `at("a")`, `at("${pick(FILES.slice(1))}")`),
    () => call("access", file()),
    () => then(call("mkdir", folder(), `{ recursive: ${random(2) === 0} }`), "() => 0"),
    () => call("rmdir", folder()),
    () => call("rm", folder(), "{ recursive: true, force: true }"),
    () => `fs.existsSync(at("made")) || ${call("rename", `at("old")`, `at("made")`)}`,
    () => then(call("readdir", folder(0)), "(names) => names.sort()"),
    () => then(call("stat", file()), "(stats) => [stats.size, stats.isFile()]"),
    () => then(call("realpath", file()), `(path) => path.split("/").slice(-2)`),
    () => `promisify(fs.exists)(${file()})`,
    () => `collect(fs.promises.opendir(${folder(0)}), (entry) => entry.name + entry.isDirectory())`,
    () => `collect(fs.createReadStream(${file()}, { start: 1 }), String)`,
    () => `pipeline(["x", "y"], fs.createWriteStream(${file()}, { flags: ${flag()} }))`,
    () =>
      `withHandle(${file()}, ${flag()}, async (handle) => [await handle.write("hh"), (await handle.stat()).size])`,
    () =>
      `withHandle(${file()}, "r", async ({ fd }) => (await promisify(fs.read)(fd, Buffer.alloc(3), 0, 3, 1)))`,
    () => `withHandle(${file()}, "r", (handle) => handle.writeFile("refused"))`,
  ];
  return Array.from({ length: 25 }, () => pick(operations)());
};

/** Defines `answer`, which runs each of `PROGRAMS` in its folder and returns their logs as JSON. */
export const RUN_OPERATIONS = `
import fs from "node:fs";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
const collect = async (source, read) => {
  const items = [];
  for await (const item of await source) items.push(read(item));
  return items.sort();
};
const withHandle = async (path, flags, use) => {
  const handle = await fs.promises.open(path, flags);
  try { return await use(handle) } finally { await handle.close() }
};
const answer = async () => {
  const logs = {};
  for (const [folder, operations] of Object.entries(PROGRAMS)) {
    logs[folder] = [];
    for (const [text, operation] of operations) {
      let result;
      try { result = await operation((path) => folder + "/" + path) } catch (error) { result = error.code ?? error.message }
      // For a broken link on the way, Node's own forms of mkdir give different codes.
      if (text.includes("mkdir") && result === "ENOTDIR") result = "ENOENT";
      logs[folder].push(text + " gives " + JSON.stringify(result));
    }
  }
  return JSON.stringify(logs);
}`;
