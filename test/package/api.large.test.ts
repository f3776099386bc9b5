// Compares the named entry points with the committed report. After a deliberate change, `npm run api` rewrites the report.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Extractor, ExtractorConfig } from "@microsoft/api-extractor";
import { afterAll, beforeAll, expect, test } from "vitest";
import { textOf } from "../architecture/walk.ts";
import { expectGolden } from "../golden.ts";
import { buildCopy } from "./dist.ts";

const exported: Record<string, { types: string }> = JSON.parse(textOf("package.json")).exports;
const entries = Object.entries(exported).filter(
  ([path]) => !path.includes("*") && path !== "./package.json",
);

let folder: string;
let report: string;

/** API Extractor takes one entry point, so this one has a namespace for each of ours: `quorate_raft`. */
const combinedEntry = entries
  .map(([path, { types }]) => {
    const name = `quorate${path.slice(1).replace(/\W/g, "_")}`;
    return `import * as ${name} from "${types.replace(/\.d\.ts$/, ".js")}";\nexport { ${name} };`;
  })
  .join("\n");

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-api-"));
  // Not the cached build: below node_modules, the compiler writes other import paths for some types.
  buildCopy(folder);
  writeFileSync(join(folder, "api.d.ts"), combinedEntry);
  const compilerOptions = {
    strict: true,
    module: "nodenext",
    target: "es2023",
    types: ["node"],
    skipLibCheck: true,
  };
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: join(folder, "package.json"),
    configObject: {
      projectFolder: folder,
      mainEntryPointFilePath: join(folder, "api.d.ts"),
      newlineKind: "lf",
      compiler: { overrideTsconfig: { compilerOptions, files: ["api.d.ts"] } },
      apiReport: { enabled: true, reportFolder: folder, reportTempFolder: join(folder, "temp") },
    },
  });
  Extractor.invoke(config, {
    localBuild: true,
    messageCallback: (message) => {
      message.handled = true;
    },
  });
  report = readFileSync(join(folder, "quorate.api.md"), "utf8");
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("the named entry points match the API report", () => {
  expect(report.match(/^declare namespace quorate/gm)).toHaveLength(entries.length);
  expectGolden("api", report);
});

test("every export has a doc comment", () => {
  expect(
    [...report.matchAll(/^\/\/ @public \(undocumented\)\n(.*)/gm)].map(
      ([, declaration]) => declaration,
    ),
  ).toEqual([]);
});
