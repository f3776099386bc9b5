// The files that `quorate init --implementation` writes:
//
//   protocol.ts          exports the protocol, for `quorate run` and `start`
//   plan.ts              exports its plan, for `quorate conform --simulate`
//   conformance.test.*   runs the plan with three nodes and with five
//   src/                 the implementation, with the helpers of other protocols in src/shared/
//   mapping/             the mapping, the plan and its workload
//   spec/                the spec and its instances
//
// Only the import statements of a copied file differ from the original.
import { posix } from "node:path";
import { readCatalogueSources, toSpecifier } from "../catalogue-sources.ts";
import { CORE_PROTOCOLS, type CoreProtocol } from "./core-protocols.ts";
import {
  type PublicNameFinder,
  readImplementationSources,
  readPublicNames,
  resolveImport,
} from "./implementation-sources.ts";
import { formatImport, type ImportedName, type ImportStatement, parseImports } from "./imports.ts";
import type { ProjectSetup } from "./project-setup.ts";
import { type Files, generateTsconfig, RUN_COMMAND } from "./templates.ts";

/** Maps the path of each copied file in the repository to its path in the copy. */
type Layout = ReadonlyMap<string, string>;

/** Returns all files of the copy in the folder `root`. */
export const generateImplementation = (root: string, name: string, setup: ProjectSetup): Files => {
  const files = {
    ...copySources(CORE_PROTOCOLS[name]),
    ...generateTest(root, setup),
    "tsconfig.json": generateTsconfig(root, setup, { types: ["node"] }),
  };
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [`${root}/${file}`, text]));
};

/** Returns the TypeScript of a copy, by the paths in its folder. */
export const copySources = (protocol: CoreProtocol): Files => {
  const sources = readImplementationSources(protocol);
  const spec = readCatalogueSources(protocol.spec, listImportedSpecs(sources));
  const layout: Layout = new Map([
    ...[...sources.keys()].map((file) => [file, placeFile(file, protocol)] as const),
    ...[...spec.layout].map(([file, copy]) => [`specs/${file}`, `spec/${copy}`] as const),
  ]);
  const findPublicName = readPublicNames();
  const copied = [...sources].map(([file, text]) => [
    placeFile(file, protocol),
    rewriteImports(file, text, layout, findPublicName),
  ]);
  return Object.fromEntries([
    ["protocol.ts", generateProtocolModule(protocol)],
    ["plan.ts", generatePlanModule(protocol)],
    ...copied.sort(([a], [b]) => a.localeCompare(b, "en")),
    ...Object.entries(spec.files).map(([file, text]) => [`spec/${file}`, text]),
  ]);
};

/** Lists the files of the catalogue that the mappings import, by their paths below `specs/`. */
const listImportedSpecs = (sources: ReadonlyMap<string, string>): string[] =>
  [...sources]
    .flatMap(([file, text]) => parseImports(text).map(({ from }) => resolveImport(file, from)))
    .filter((file) => /^specs\/(?!language\/)/.test(file))
    .map((file) => posix.relative("specs", file));

export const placeFile = (file: string, { shared }: CoreProtocol): string => {
  const name = posix.basename(file);
  if (/(^|\.)mapping\.ts$/.test(name)) return `mapping/${name}`;
  return shared.includes(posix.relative("impl", file)) ? `src/shared/${name}` : `src/${name}`;
};

/** Points each import at the copy or at an entry point, and joins those of the same module. */
const rewriteImports = (
  file: string,
  text: string,
  layout: Layout,
  findPublicName: PublicNameFinder,
): string => {
  const locate = (from: string, imported: ImportedName): [from: string, name: ImportedName] => {
    if (from.startsWith("node:")) return [from, imported];
    const target = resolveImport(file, from);
    const copy = layout.get(target);
    if (copy !== undefined) return [toSpecifier(layout.get(file) as string, copy), imported];
    const found = findPublicName(target, imported.name);
    if (found !== undefined) return [found.entryPoint, { ...imported, name: found.name }];
    throw new Error(
      `${file} imports ${imported.name} from ${target}, which a copy cannot. Export it from impl/entries/kit-parts.ts or kit.mapping.ts, or list its file in core-protocols.ts.`,
    );
  };
  const rewrite = (statements: readonly ImportStatement[]): string => {
    const modules = new Map<string, ImportedName[]>();
    for (const statement of statements)
      for (const [from, name] of statement.names.map((name) => locate(statement.from, name)))
        modules.set(from, [...(modules.get(from) ?? []), name]);
    return [...modules]
      .sort(([a], [b]) => compareSpecifiers(a, b))
      .map(([from, names]) => formatImport({ keyword: statements[0].keyword, names, from }))
      .join("");
  };
  const statements = parseImports(text);
  const imports = statements.filter(({ keyword }) => keyword === "import");
  return statements.reduce((edited, statement) => {
    if (statement.keyword === "export") return edited.replace(statement.text, rewrite([statement]));
    return edited.replace(statement.text, statement === imports[0] ? rewrite(imports) : "");
  }, text);
};

/** Packages come before files. */
const compareSpecifiers = (a: string, b: string): number =>
  Number(a.startsWith(".")) - Number(b.startsWith(".")) || a.localeCompare(b, "en");

const generateProtocolModule = (core: CoreProtocol): string => {
  const { file, name } = core.protocol;
  const from = `./${placeFile(`impl/${file}`, core)}`;
  const header = "// Pass this protocol to `start` and `connect`, or this file to `quorate run`.\n";
  if (!core.takesMachine) return `${header}export { ${name} as protocol } from "${from}";\n`;
  return `${header}import { keyValue } from "quorate/raft";
import { ${name} } from "${from}";

/** It replicates the key-value store. For another state machine, call \`${name}\` with that. */
export const protocol = ${name}(keyValue);
`;
};

const generatePlanModule = (core: CoreProtocol): string => {
  const { file, name } = core.plan;
  return `// Pass this file to \`quorate conform --simulate\`.
import { ${name} } from "./${placeFile(`impl/${file}`, core)}";

export const plan = ${name}();
`;
};

const TEST_EACH_SIZE = `// Some bugs need five nodes. With three, a node's own vote and any other already make a majority.
for (const nodes of [3, 5])`;

const TEST_TITLE = `\`the implementation conforms to its spec with \${nodes} nodes\``;

const VITEST_TEST = `import { planText, runPlan } from "quorate/conformance";
import { expect, test } from "vitest";
import { plan } from "./plan.ts";

${TEST_EACH_SIZE}
  test(${TEST_TITLE}, { timeout: 1_800_000 }, async () => {
    const result = await runPlan(plan, { nodes });
    expect(result.verdict, planText(result)).toBe("conforms");
  });
`;

/** `quorate/conformance` needs Vitest, so the other test runners use the command. */
const COMMAND_TEST = `${RUN_COMMAND}
${TEST_EACH_SIZE}
  test(${TEST_TITLE}, () =>
    quorate("conform", join(__dirname, "plan.ts"), "--simulate", "--nodes", String(nodes)));
`;

const generateTest = (root: string, { testRunner, isModule }: ProjectSetup): Files => {
  if (testRunner === "vitest") return { "conformance.test.ts": VITEST_TEST };
  if (testRunner === "jest")
    return { [`conformance.test.${isModule ? "cjs" : "js"}`]: COMMAND_TEST };
  const file = "conformance.test.cjs";
  const header = `// Run it with: node --test ${root}/${file}\nconst { test } = require("node:test");\n`;
  return { [file]: header + COMMAND_TEST };
};
