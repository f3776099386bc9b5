// Each life of an application (from a start to a crash) has its own modules, globals and
// environment. `writeApp` writes the given files, and turns the main one into an HTTP server that
// responds with the result of its function `answer`.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { type AppOptions, type ExploreOptions, explore } from "../../../../checker/async/index.ts";
import { writeApp } from "./write-app.ts";

/** Asks the application `a` twice, and then `b`. `seen` is the failure, or all lists of answers. */
const ask = async (
  files: Record<string, string>,
  options: AppOptions = {},
  search: ExploreOptions = {},
) => {
  const entry = writeApp(files);
  const cwd = dirname(entry);
  const outcomes = new Set<string>();
  const result = await explore(
    async (world) => {
      const [a, b] = ["a", "b"].map((NAME) =>
        world.app(NAME, entry, { env: { NAME }, cwd, ...options }),
      );
      const answers = [];
      for (const { origin } of [a, a, b])
        answers.push(
          await fetch(origin).then(
            (response) => response.text(),
            () => "failed",
          ),
        );
      outcomes.add(answers.join(" "));
    },
    { randomSchedules: 0, reduce: true, seconds: 600, ...search },
  );
  return { ...result, cwd, seen: result.message ?? [...outcomes].sort().join(" | ") };
};

const COUNTER = "let n = 0; export const next = () => ++n";
const COMMONJS_COUNTER = "let n = 0; exports.next = () => ++n";

// Each application counts its requests, and reaches its counter in a different way.
test.each<[string, Record<string, string>]>([
  [
    "a live binding",
    {
      "main.mts": `import { n, add } from "./all.js"; const answer = () => (add(), n)`,
      "all.ts": `export * from "./n"`,
      "n.ts": "export let n = 0; export const add = () => n++",
    },
  ],
  [
    "a cycle",
    {
      "main.mjs": `import answer from "./b.mjs"; export function zero() { return 0 }`,
      "b.mjs": `import { zero } from "./main.mjs"; let n = zero(); export default () => ++n`,
    },
  ],
  [
    "top-level await",
    {
      "main.mjs": `import { start } from "./b.mjs"; let n = start; const answer = () => ++n`,
      "b.mjs": `export const [é, start] = [await 1, await new Promise((go) => setTimeout(go, 5, 0))]`,
    },
  ],
  [
    "top-level await in a block",
    { "main.js": `let n;\ntry {\n  n = await 0\n} finally {}\nconst answer = () => ++n` },
  ],
  [
    "a computed import",
    {
      "main.mjs": `import "./b.mjs"; const answer = async () => (await import(new URL("b.mjs", import.meta.url))).next()`,
      "b.mjs": COUNTER,
    },
  ],
  [
    "a lazy import that waits",
    {
      "main.cjs": `const answer = async () => (await import("./b.mjs")).next()`,
      "b.mjs": `await new Promise(setImmediate); ${COUNTER}`,
    },
  ],
  [
    "a computed require",
    {
      "main.cjs": `const answer = require(__dirname + "/lib/" + require("fs").readdirSync("lib")[0]).next`,
      "lib/b.js": COMMONJS_COUNTER,
    },
  ],
  [
    "paths",
    {
      "main.ts": `import { next as answer } from "~/b"`,
      "lib/b.ts": COUNTER,
      "tsconfig.json": `{"compilerOptions":{"paths":{"~/*":["./lib/*"]}}}`,
    },
  ],
  [
    "JSON",
    {
      "main.mts": `import data from "./b.json" with { type: "json" }; const answer = () => ++data.n`,
      "b.json": `{"n":0}`,
    },
  ],
  ["a global", { "main.cjs": `globalThis.hits ??= { n: 0 }; const answer = () => ++hits.n` }],
  [
    "process.env",
    {
      "main.mjs": `import { env } from "node:process"; const answer = () => (process.env.N = String(Number(env.N ?? 0) + 1))`,
    },
  ],
  [
    "a package",
    {
      "main.mjs": `import { next as answer } from "b"`,
      "node_modules/b/index.js": COMMONJS_COUNTER,
    },
  ],
  [
    "AsyncLocalStorage and scrypt",
    {
      "main.mjs": `import { AsyncLocalStorage } from "async_hooks"; import { scrypt } from "crypto"; const storage = new AsyncLocalStorage(); let n = 0; const answer = () => storage.run(++n, () => new Promise((go) => scrypt("a", "b", 8, { N: 2 }, () => go(storage.getStore()))))`,
    },
  ],
  [
    "createRequire",
    {
      "main.mjs": `import { createRequire } from "module"; const answer = createRequire(import.meta.url)("./b.cjs").next`,
      "b.cjs": COMMONJS_COUNTER,
    },
  ],
  [
    "a file that is read",
    {
      "main.cjs": `let n = 0; const answer = async () => (n += Number(await require("fs/promises").readFile("step")))`,
      step: "1",
    },
  ],
])("each process counts for itself: %s", async (_, files) => {
  // `a` answers 1 and 2. If `b` shared its counter, it would answer 3.
  expect(await ask(files)).toMatchObject({ verdict: "verified", seen: "1 2 1" });
});

test("a package that reads the environment as it loads is fresh, unless sharing is assumed", async () => {
  const files = {
    "main.cjs": `const answer = require("b")`,
    "node_modules/b/index.js":
      "const { NAME } = process.env; module.exports = () => NAME + process.env.NAME",
  };

  // An answer is the name when the package loaded, followed by the name at the request.
  expect((await ask(files)).seen).toBe("aa aa bb");
  const shared = await ask(files, { shared: ["b"] });
  expect(shared.seen).toBe("aa aa ab");
  expect(shared.assumptions).toContain(
    "these shared packages and their dependencies keep no state: b",
  );
});

test("a shared package may not load a file of the application", async () => {
  const files = {
    "main.cjs": `const answer = require("b")(__dirname + "/c.js").next`,
    "c.js": COMMONJS_COUNTER,
    "node_modules/b/index.js": "module.exports = (file) => require(file)",
  };
  expect((await ask(files, { shared: ["b"] })).seen).toContain(
    "Remove that package from the option shared",
  );
});

test("stand-ins replace a package and a file, and are printed", async () => {
  const files = {
    "main.mjs": `import x from "absent"; import { y } from "./b.js"; const answer = () => x + y`,
    "b.ts": "throw 0",
  };
  const result = await ask(files, { replace: { absent: { default: 1 }, "./b.js": { y: 2 } } });
  expect(result.seen).toBe("3 3 3");
  expect(result.assumptions).toContain("these modules behave like their stand-ins: absent, ./b.js");
});

test("a restart forgets everything", async () => {
  const files = {
    "main.cjs": "let n = 0; const answer = () => new Promise((go) => setImmediate(go, ++n))",
  };

  // One crash may happen at any point. After `a` crashes, it counts from 1 again.
  expect((await ask(files, {}, { faults: { crash: 1 } })).seen).toBe(
    "1 1 1 | 1 2 1 | 1 2 failed | 1 failed 1 | failed 1 1",
  );
});

test("an application leaves the real process unchanged", async () => {
  const listeners = process.listenerCount("SIGTERM");
  const main = `process.on("SIGTERM", () => {}); process.env.MARK = global.mark = "x"; const answer = () => process.env.PATH`;
  expect((await ask({ "main.cjs": main })).seen).toBe("undefined undefined undefined");
  expect(process.listenerCount("SIGTERM")).toBe(listeners);
  expect(process.env.MARK).toBeUndefined();
  expect("mark" in globalThis).toBe(false);
});

test("a write or a command fails, and gives a warning if the application carries on", async () => {
  const { seen, warnings } = await ask({
    "main.cjs": `try { require("child_process").execSync("true") } catch {}
      const answer = () => require("fs").promises.writeFile("id", "").catch(({ code }) => code)`,
  });
  expect(seen).toBe("EROFS EROFS EROFS");
  expect(warnings).toEqual([expect.stringContaining('so "true" failed')]);
});

test("a failure has the line of the TypeScript source", async () => {
  const { counterexample } = await ask({
    "main.ts": `export type A = {\n a: 1\n}\n\nconst answer = () => {\n throw new Error("no") }`,
  });
  expect(counterexample!.at).toEqual({ file: expect.stringMatching(/main\.ts$/), line: 6 });
});

test.each([
  ["a missing module", `require("./absent")`, "a cannot be loaded: Cannot find module './absent'"],
  ["a syntax error", "let let let", "main.cjs:1:"],
  ["a native addon", `require("./addon.node")`, "the native addon"],
  ["a write to a file", `require("fs").writeFileSync("written", "")`, "fs.writeFile of written"],
  ["a file that never listens", "return", "a started, but never listened"],
])("%s is an error", async (_, main, message) => {
  const { verdict, seen, cwd } = await ask({ "main.cjs": main, "addon.node": "" });
  expect([verdict, seen]).toEqual(["error", expect.stringContaining(message)]);
  expect(existsSync(join(cwd, "written"))).toBe(false);
});
