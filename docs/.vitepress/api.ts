// Generates the API reference with TypeDoc: one page in docs/reference/api/ for each entry point.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Application, type TypeDocOptions } from "typedoc";
import type { PluginOptions } from "typedoc-plugin-markdown";
import { DOCS, REPOSITORY } from "./paths.ts";

const OUTPUT = join(DOCS, "reference/api");

interface EntryPoint {
  /** The specifier that a program imports, such as `quorate/raft`. */
  readonly name: string;
  /** The source file from the top of the repository, without its extension. */
  readonly source: string;
}

const readEntryPoints = (): EntryPoint[] => {
  const { name, exports } = JSON.parse(readFileSync(join(REPOSITORY, "package.json"), "utf8"));
  return Object.entries<{ types?: string }>(exports).flatMap(([path, { types }]) =>
    types === undefined || path.includes("*")
      ? []
      : [{ name: name + path.slice(1), source: types.replace(/^\.\/dist\/|\.d\.ts$/g, "") }],
  );
};

const entryPoints = readEntryPoints();

const options: TypeDocOptions & PluginOptions = {
  entryPoints: entryPoints.map(({ source }) => join(REPOSITORY, `${source}.ts`)),
  tsconfig: join(REPOSITORY, "tsconfig.build.json"),
  displayBasePath: REPOSITORY,
  // `npm run typecheck` checks the types, with a newer compiler than TypeDoc supports.
  skipErrorChecking: true,
  plugin: ["typedoc-plugin-markdown"],
  out: OUTPUT,
  readme: "none",
  router: "module",
  flattenOutputFiles: true,
  entryFileName: "modules",
  disableSources: true,
  excludeInternal: true,
  excludeExternals: true,
  validation: { notExported: false },
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  useHTMLEncodedBrackets: true,
  sanitizeComments: true,
  parametersFormat: "table",
  interfacePropertiesFormat: "table",
  classPropertiesFormat: "table",
  typeAliasPropertiesFormat: "table",
  typeDeclarationFormat: "table",
  typeDeclarationVisibility: "compact",
  groupOrder: ["Functions", "Variables", "Classes", "*"],
  tableColumnSettings: { hideModifiers: true, hideOverrides: true, hideInherited: true },
  logLevel: "Warn",
};

const application = await Application.bootstrapWithPlugins(options, []);
const project = await application.convert();
if (project === undefined) throw new Error("TypeDoc could not read the sources. See above.");

// TypeDoc names a module after its file, and readers know it by its import path.
for (const module of project.children ?? []) {
  const entry = entryPoints.find(({ source }) => source.replace(/\/index$/, "") === module.name);
  if (entry === undefined) throw new Error(`No entry point of package.json is ${module.name}.`);
  module.name = entry.name;
}
await application.generateOutputs(project);

// reference/api.md is the index, and includes this list on the site.
rmSync(join(OUTPUT, "modules.md"));
const links = entryPoints.map(({ name }) => `[${name}](api/${name.replaceAll("/", ".")}.md)`);
writeFileSync(join(OUTPUT, "links.txt"), `## Reference pages\n\n- ${links.join("\n- ")}\n`);
