// `quorate` bundles for browsers with vite's default settings, and runs without Node's globals.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { constants, createContext, runInContext } from "node:vm";
import { build, createLogger, type Rollup } from "vite";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as inNode from "../../checker/index.ts";
import { twoPhaseCommit } from "../../specs/commit/two-phase-commit/two-phase-commit.ts";
import { createProject } from "../docs/project.ts";
import { checkQuickly } from "../support/check-quickly.ts";
import { brokenSpec } from "./user-project.ts";

const retries = readFileSync(
  join(import.meta.dirname, "../bench/merged/crowded-retries.ts"),
  "utf8",
);
const feed = readFileSync(join(import.meta.dirname, "../language/connections/feed.ts"), "utf8");
const project = createProject([
  { name: "feed.ts", text: feed.replace("../../../specs/language/index.ts", "quorate") },
  { name: "lock.ts", text: brokenSpec },
  { name: "retries.ts", text: retries.replace("../../../specs/language/index.ts", "quorate") },
]);
const warnings: string[] = [];
let quorate: typeof inNode;
let specs: {
  broken: inNode.Instance<inNode.AnySpec>;
  crowded: inNode.Instance<inNode.AnySpec>;
  feed: (constants: { events: number; checksSocket: boolean }) => inNode.AnySpec;
  twoPhaseCommit: typeof twoPhaseCommit;
};

beforeAll(async () => {
  const input = join(project, "main.js");
  writeFileSync(
    input,
    `import * as quorate from "quorate";
     import { twoPhaseCommit } from "quorate/specs/commit/two-phase-commit";
     import { two as broken } from "./lock.ts";
     import { crowded } from "./retries.ts";
     import { feed } from "./feed.ts";
     globalThis.bundled = { quorate, specs: { broken, crowded, feed, twoPhaseCommit } };`,
  );
  const record = (message: string) => void warnings.push(message);
  const { output } = (await build({
    root: project,
    configFile: false,
    customLogger: { ...createLogger("silent"), warn: record, warnOnce: record },
    // One classic script, as for a Web Worker.
    build: {
      write: false,
      chunkSizeWarningLimit: 1_000,
      rollupOptions: { input, output: { format: "iife" } },
    },
  })) as Rollup.RollupOutput;
  // Without this constant, each use of a global such as `Math` would be a slow call into Node.
  const context = createContext(constants.DONT_CONTEXTIFY);
  // These are web APIs. The context has no process, Buffer or setImmediate.
  Object.assign(context, {
    performance,
    AbortController,
    MessageChannel,
    TextEncoder,
    TextDecoder,
    URL,
    setTimeout,
    structuredClone,
  });
  // Browsers hide it from pages that are not cross-origin isolated.
  runInContext("delete globalThis.SharedArrayBuffer", context);
  runInContext(output[0].code, context);
  ({ quorate, specs } = context.bundled);
});

afterAll(() => rmSync(dirname(project), { recursive: true, force: true }));

test("vite has no warnings, so it replaced no Node module with a stub", () => {
  expect(warnings).toEqual([]);
});

test("the bundle has every export", () => {
  expect(Object.keys(quorate).sort()).toEqual(Object.keys(inNode).sort());
});

test("a check finds a counterexample and prints it", async () => {
  const result = await quorate.check(specs.broken);
  expect(result.verdict, result.message).toBe("violated");
  expect(quorate.resultText(result)).toContain("client[client2].state: idle -> holding");
  await expect(quorate.assertHolds(specs.broken)).rejects.toThrow("exclusive");
});

test("the engine auto proves liveness with merged messages", async () => {
  const result = await quorate.check(specs.crowded, { engine: "auto", states: 100 });
  expect(result, result.message).toMatchObject({ verdict: "verified", exactSearchStates: 100 });
});

test("a design with breaks gets its verdicts, and its trace words the break", async () => {
  const checkFeed = (checksSocket: boolean) =>
    quorate.check(quorate.instance(specs.feed, { events: 2, checksSocket }));
  expect(quorate.resultText(await checkFeed(false))).toContain("from client to server breaks");
  expect((await checkFeed(true)).verdict).toBe("verified");
});

test("a spec with instants is an error that says where to check it", async () => {
  const { instance, instant, spec } = quorate;
  const clock = () =>
    spec({
      name: "clock",
      state: { now: instant },
      init: { now: 0 },
      actions: { tick: { clock: true, effect: (s) => void s.now++ } },
    });
  expect(await quorate.check(instance(clock, {}))).toMatchObject({
    verdict: "error",
    message: expect.stringContaining("Run this in Node.js."),
  });
});

test("a simulation finds the counterexample of the lock", async () => {
  expect((await quorate.simulate(specs.broken, { seed: 1 })).verdict).toBe("violated");
});

test.each([
  // Large enough for WebAssembly, and for arrays that Node grows in a SharedArrayBuffer.
  [7, {}],
  [3, { compress: true }],
  [3, { partialOrder: true }],
  [3, { symmetry: true }],
  [2, { engine: "reference" }],
] as const)(
  "%i resource managers with %o give the same result as in Node",
  async (resourceManagers, options) => {
    const { verdict, states } = await checkQuickly(
      inNode.instance(twoPhaseCommit, { resourceManagers }),
      options,
    );
    expect(verdict).toBe("verified");
    const bundled = quorate.instance(specs.twoPhaseCommit, { resourceManagers });
    const result = await quorate.check(bundled, options);
    expect(result, result.message).toMatchObject({ verdict, states });
  },
);

test.each([
  ["workers", { workers: 2 }],
  ["checkpoint", { checkpoint: "saved" }],
  ["cluster", { cluster: { redis: "unused", store: "unused" } }],
  ['engine: "symbolic"', { engine: "symbolic" }],
] as const)("the option %s is an error", async (name, options) => {
  const { verdict, message } = await quorate.check(specs.broken, options);
  expect([verdict, message]).toEqual([
    "error",
    `the option ${name} needs Node.js and does not work in a browser. Remove it, or run the check in Node.js.`,
  ]);
});
