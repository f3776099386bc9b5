// The spec, the test and the tsconfig.json that `quorate init` writes.

import { join } from "node:path";
import { readCatalogueSources } from "../catalogue-sources.ts";
import { createSpecTsconfig } from "../compiler-options.ts";
import type { ProjectSetup } from "./project-setup.ts";
import { SYSTEM_NODE_TEST, SYSTEM_TEMPLATE } from "./system-starter.ts";

/** The text of each file, by its path. */
export type Files = Readonly<Record<string, string>>;

const SPEC_TEMPLATE = `import { boolean, ids, instance, mapOf, mutant, oneOf, record, spec } from "quorate";

/** A lock that one client holds at a time. */
export const lock = (constants: { clients: number }) => {
  const Client = ids("client", constants.clients);
  return spec({
    name: "lock",
    state: { locked: boolean, client: mapOf(Client, record({ state: oneOf("idle", "holding") })) },
    init: { locked: false, client: { state: "idle" } },
    actions: {
      acquire: {
        params: { c: Client },
        guard: { free: (s) => !s.locked },
        effect: (s, { c }) => {
          s.locked = true;
          s.client[c].state = "holding";
        },
      },
      release: {
        params: { c: Client },
        guard: (s, { c }) => s.client[c].state === "holding",
        effect: (s, { c }) => {
          s.locked = false;
          s.client[c].state = "idle";
        },
      },
    },
    invariants: { mutualExclusion: (s) => Client.count((c) => s.client[c].state === "holding") <= 1 },
    witnesses: { held: (s) => Client.some((c) => s.client[c].state === "holding") },
  });
};

export const two = instance(lock, { clients: 2 });

/** A deliberate bug, which shows that the invariant is strong enough to catch it. */
export const careless = mutant(two, "a client does not check that the lock is free", {
  actions: { acquire: { guard: { free: () => true } } },
  breaks: "mutualExclusion",
  after: 2,
});
`;

const generateVitestTest = (entry: string) => `import { testSpecs } from "quorate/vitest";

testSpecs(import("./${entry}"));
`;

/** The test for a project without a test runner. It must pass `tsc` even without @types/node. */
const NODE_TEST = `// @ts-ignore: its types are in @types/node, which the test itself does not need
import { test } from "node:test";
import { assertHolds, assertKilled } from "quorate";
import { careless, two } from "./lock.ts";

test("the lock is exclusive", () => assertHolds(two));
test("a careless client is caught", () => assertKilled(careless));
`;

/** Like `NODE_TEST`, for all instances and mutants that a copied spec exports. */
const generateCatalogueNodeTest = (
  entry: string,
) => `// @ts-ignore: its types are in @types/node, which the test itself does not need
import { test } from "node:test";
import { type AnySpec, assertKilled, check, type Instance, type Mutant, resultText } from "quorate";
import * as exported from "./${entry}";

for (const one of Object.values<unknown>(exported).flat() as (Instance<AnySpec> | Mutant<AnySpec>)[]) {
  if (one.kind !== "instance") continue;
  if ("mutant" in one) {
    test(\`\${one.target} notices: \${one.mutant}\`, () => assertKilled(one));
  } else if (one.options.default !== false) {
    test(\`\${one.target} has the expected verdict\`, async () => {
      const result = await check(one);
      if (result.verdict !== result.expected) throw new Error(resultText(result, one));
    });
  }
}
`;

/** Defines `quorate(...args)` in a CommonJS test. It runs the command, and throws if that fails. */
export const RUN_COMMAND = `const { spawnSync } = require("node:child_process");
const { dirname, join } = require("node:path");

const manifest = require.resolve("quorate/package.json");
const command = join(dirname(manifest), require(manifest).bin.quorate);

const quorate = (...args) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...args], { encoding: "utf8" });
  if (status !== 0) throw new Error(stdout + stderr);
};
`;

/**
 * Jest cannot import an ES module such as Quorate without an experimental flag. So this test runs
 * the command, and is plain CommonJS, which needs no transform.
 */
const JEST_TEST = `// Checks the specs in this folder. It runs the command, since Jest needs a flag to import Quorate.
${RUN_COMMAND}
test("the properties hold", () => quorate("check", __dirname));
test("the mutants are caught", () => quorate("mutants", __dirname, "--if-present"));
`;

/** `stem` is the test's path without its extension, and `entry` the module beside it to test. */
const generateTest = (
  stem: string,
  entry: string,
  { testRunner, isModule, manager }: ProjectSetup,
  nodeTest: string,
): Files => {
  if (testRunner === "jest") return { [`${stem}.${isModule ? "cjs" : "js"}`]: JEST_TEST };
  const file = `${stem}.ts`;
  if (testRunner === "vitest") return { [file]: generateVitestTest(entry) };
  return { [file]: `// Run it with: ${manager.download} tsx --test ${file}\n${nodeTest}` };
};

export const generateExample = (folder: string, setup: ProjectSetup): Files => ({
  [`${folder}/lock.ts`]: SPEC_TEMPLATE,
  ...generateTest(`${folder}/lock.test`, "lock.ts", setup, NODE_TEST),
});

export const generateSystemExample = (folder: string, setup: ProjectSetup): Files => ({
  [`${folder}/payments.ts`]: SYSTEM_TEMPLATE,
  ...generateTest(`${folder}/payments.test`, "payments.ts", setup, SYSTEM_NODE_TEST),
});

/** The copy gets a folder of its own, so that it never imports an unrelated file of the user's. */
export const generateCopy = (folder: string, protocol: string, setup: ProjectSetup): Files => {
  const { entry, files } = readCatalogueSources(protocol);
  const root = `${folder}/${protocol}`;
  return {
    ...Object.fromEntries(Object.entries(files).map(([file, text]) => [`${root}/${file}`, text])),
    ...generateTest(`${root}/${protocol}.test`, entry, setup, generateCatalogueNodeTest(entry)),
  };
};

export const generateTsconfig = (
  folder: string,
  { packageFolder, repositoryRoot, tsconfig }: ProjectSetup,
  furtherOptions: object = {},
): string => {
  const location = { folder: join(packageFolder, folder), root: repositoryRoot, base: tsconfig };
  const settings = createSpecTsconfig(location);
  const config = {
    ...settings,
    compilerOptions: { strict: true, ...settings.compilerOptions, ...furtherOptions },
    ...(tsconfig !== undefined && { files: [], include: ["."], exclude: [] }),
  };
  return `${JSON.stringify(config, null, 2)}\n`;
};
