// Compiles the manual's examples and a published spec with the oldest supported TypeScript.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { blocksOf, textOf } from "../docs/pages.ts";
import { installPackage, run } from "./install.ts";
import { publishedSpec, userOfSpec } from "./published-spec.ts";

const PAGE = "docs/tutorials/install.md";

const [, oldest] = /TypeScript (\d+\.\d+) or later/.exec(textOf(PAGE)) ?? [];
if (oldest === undefined)
  throw new Error(`${PAGE} does not say which TypeScript is the oldest that works`);

/** Type errors within packages that only examples use. `skipLibCheck` would hide those of our own declarations, too. */
const THIRD_PARTY_ERROR = /^node_modules\/(@electric-sql|@?redis)\/\S+ error TS[2-9]/;

const { folder, project } = installPackage();
try {
  const needed = [`typescript@${oldest}`, "@types/node@20", "@electric-sql/pglite", "redis"];
  const install = run(
    project,
    "npm",
    "install",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    ...needed,
  );
  if (install.status !== 0) throw new Error(install.output);
  const tsc = join(project, "node_modules/typescript/bin/tsc");
  const options =
    "--strict --noImplicitReturns --target es2022 --lib es2023,dom --module nodenext --types node".split(
      " ",
    );
  const sources = blocksOf("file").filter(
    ({ name }) => /\.m?ts$/.test(name) && !name.includes(".test."),
  );
  for (const { name, text } of sources) writeFileSync(join(project, name), text);
  mkdirSync(join(project, "source"));
  writeFileSync(join(project, "source/lock.ts"), publishedSpec);
  writeFileSync(join(project, "user.ts"), userOfSpec);
  const compile = (...args: readonly string[]) =>
    run(project, process.execPath, tsc, ...options, ...args);
  const results = [
    compile("--declaration", "--outDir", "published", "source/lock.ts"),
    compile(
      "--noEmit",
      "--allowImportingTsExtensions",
      "user.ts",
      ...sources.map(({ name }) => name),
    ),
  ];
  const { version } = JSON.parse(
    readFileSync(join(project, "node_modules/typescript/package.json"), "utf8"),
  );
  const errors = results
    .flatMap(({ status, output }) => (status === 0 ? [] : output.trim().split(/\n(?=\S)/)))
    .filter((error) => !THIRD_PARTY_ERROR.test(error));
  console.log(errors.length === 0 ? `TypeScript ${version} compiles them.` : errors.join("\n"));
  process.exitCode = errors.length === 0 ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
