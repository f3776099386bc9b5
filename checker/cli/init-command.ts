// `quorate init`: adds an example spec or one from the catalogue, its test, a tsconfig and a CI job
// to an existing project. With --app, it adds a scenario instead. It never overwrites a file.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { CommonFlags } from "../../impl/cli/command-table.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { generateAppScenario } from "./app-starter.ts";
import { readCatalogueSources } from "./catalogue-sources.ts";

export interface InitFlags extends CommonFlags {
  readonly from?: string;
  readonly app?: string;
}

const SPEC_TEMPLATE = `import { ids, instance, mapOf, mutant, oneOf, record, spec } from "quorate";

/** A lock that one client holds at a time. */
export const lock = (constants: { clients: number }) => {
  const Client = ids("client", constants.clients);
  return spec({
    name: "lock",
    state: { client: mapOf(Client, record({ state: oneOf("idle", "holding") })) },
    init: { client: { state: "idle" } },
    actions: {
      acquire: {
        params: { c: Client },
        guard: { free: (s) => Client.every((other) => s.client[other].state === "idle") },
        effect: (s, { c }) => {
          s.client[c].state = "holding";
        },
      },
      release: {
        params: { c: Client },
        guard: (s, { c }) => s.client[c].state === "holding",
        effect: (s, { c }) => {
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

/** The test for a project without vitest. It must pass `tsc` even without @types/node. */
const generateNodeTest = (folder: string) => `// Run it with: npx tsx --test ${folder}/lock.test.ts
// @ts-ignore: its types are in @types/node, which the test itself does not need
import { test } from "node:test";
import { assertHolds, assertKilled } from "quorate";
import { careless, two } from "./lock.ts";

test("the lock is exclusive", () => assertHolds(two));
test("a careless client is caught", () => assertKilled(careless));
`;

/** Like `generateNodeTest`, for all instances and mutants that a copied spec exports. */
const generateCatalogueNodeTest = (
  file: string,
  entry: string,
) => `// Run it with: npx tsx --test ${file}
// @ts-ignore: its types are in @types/node, which the test itself does not need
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

const generateExample = (folder: string, hasVitest: boolean): Record<string, string> => ({
  [`${folder}/lock.ts`]: SPEC_TEMPLATE,
  [`${folder}/lock.test.ts`]: hasVitest ? generateVitestTest("lock.ts") : generateNodeTest(folder),
});

/** The copy gets a folder of its own, so that it never imports an unrelated file of the user's. */
const generateCopy = (
  folder: string,
  protocol: string,
  hasVitest: boolean,
): Record<string, string> => {
  const { entry, files } = readCatalogueSources(protocol);
  const root = `${folder}/${protocol}`;
  const test = `${root}/${protocol}.test.ts`;
  return {
    ...Object.fromEntries(Object.entries(files).map(([file, text]) => [`${root}/${file}`, text])),
    [test]: hasVitest ? generateVitestTest(entry) : generateCatalogueNodeTest(test, entry),
  };
};

/** pnpm asks whether each package may run its install scripts. esbuild works without them. */
const ALLOW_BUILDS = "allowBuilds:\n  esbuild: false\n";

const TSCONFIG_TEMPLATE = `{
  "compilerOptions": {
    "strict": true, "target": "es2022", "lib": ["es2023", "dom"], "module": "nodenext", "noEmit": true,
    "allowImportingTsExtensions": true, "skipLibCheck": true
  }
}
`;

interface PackageManager {
  readonly lockFile: string;
  /** The GitHub action that installs it, if the runner does not have it. */
  readonly setup?: string;
  readonly install: string;
  /** The prefix that runs a package's command. */
  readonly run: string;
}

const NPM: PackageManager = { lockFile: "package-lock.json", install: "npm ci", run: "npx" };
const PACKAGE_MANAGERS: readonly PackageManager[] = [
  {
    lockFile: "pnpm-lock.yaml",
    install: "corepack enable && pnpm install --frozen-lockfile",
    run: "pnpm exec",
  },
  { lockFile: "yarn.lock", install: "corepack enable && yarn install", run: "yarn" },
  {
    lockFile: "bun.lock",
    setup: "oven-sh/setup-bun@v2",
    install: "bun install --frozen-lockfile",
    run: "bunx",
  },
  NPM,
];

const generateWorkflow = (
  folder: string,
  { setup, install, run }: PackageManager,
  hasTypeScript: boolean,
): string => `name: specs
on: [push, pull_request]
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 20 }
${setup === undefined ? "" : `      - uses: ${setup}\n`}      - run: ${install}
      - run: ${hasTypeScript ? run : "npx --yes --package typescript --"} tsc -p ./${folder}
      - run: ${run} quorate check ./${folder}
      - run: ${run} quorate mutants ./${folder} --if-present
`;

const writeNewFiles = (cwd: string, files: Readonly<Record<string, string>>): void => {
  for (const [file, text] of Object.entries(files)) {
    const path = join(cwd, file);
    const exists = existsSync(path);
    if (!exists) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    process.stdout.write(`${exists ? "kept   " : "written"}  ${file}\n`);
  }
};

export const initCommand = async (
  [folder = "specs"]: readonly string[],
  { from, app }: InitFlags,
): Promise<number> => {
  const cwd = process.cwd();
  if (!/^[\w./-]+$/.test(folder))
    throw new SpecError(
      `init: ${JSON.stringify(folder)} is not a valid folder name. Use only letters, digits and the characters _ . / -`,
    );
  if (!existsSync(join(cwd, "package.json")))
    throw new SpecError(
      "init: there is no package.json here. Run it in the root folder of a project.",
    );
  const manifest = readFileSync(join(cwd, "package.json"), "utf8");
  const hasVitest = /"vitest"\s*:/.test(manifest);
  const hasTypeScript = /"typescript"\s*:/.test(manifest);
  const manager = PACKAGE_MANAGERS.find(({ lockFile }) => existsSync(join(cwd, lockFile))) ?? NPM;
  if (app !== undefined) {
    if (from !== undefined) throw new SpecError("init: use either --app or --from.");
    const file = `${folder}/app.scenario.ts`;
    writeNewFiles(cwd, { [file]: generateAppScenario(cwd, app) });
    process.stdout.write(
      `\nnext: fill in its three numbered places, and run ${manager.run} quorate check ./${file}\n`,
    );
    return 0;
  }
  const files = {
    ...(from === undefined
      ? generateExample(folder, hasVitest)
      : generateCopy(folder, from, hasVitest)),
    [`${folder}/tsconfig.json`]: TSCONFIG_TEMPLATE,
    ".github/workflows/specs.yml": generateWorkflow(folder, manager, hasTypeScript),
    ...(manager.lockFile === "pnpm-lock.yaml" && { "pnpm-workspace.yaml": ALLOW_BUILDS }),
  };
  writeNewFiles(cwd, files);
  const settings = join(cwd, "pnpm-workspace.yaml");
  if (manager.lockFile === "pnpm-lock.yaml" && !/\besbuild\b/.test(readFileSync(settings, "utf8")))
    process.stdout.write(
      `\nadd this to pnpm-workspace.yaml, or pnpm will ask about esbuild at every install:\n${ALLOW_BUILDS}`,
    );
  if (from !== undefined)
    process.stdout.write(
      "\nThe instances record their state counts under `expect`. Delete the counts when you change the spec.\n",
    );
  process.stdout.write(`\nnext: ${manager.run} quorate check ./${folder}\n`);
  return 0;
};
