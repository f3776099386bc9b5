import { existsSync } from "node:fs";
import { join } from "node:path";
import { cruise, type ICruiseResult } from "dependency-cruiser";
import type { Import } from "./folder-cycles.ts";
import { BROWSER_RULE, findNodeImports, importRules } from "./import-rules.ts";

export interface ImportAnalysis {
  /** The number of project modules that were read. Zero means that the parser is missing. */
  readonly modules: number;
  /** `rule: from -> to`. */
  readonly violations: readonly string[];
  /** Every import between two source files. */
  readonly imports: readonly Import[];
}

/**
 * Checks every import of the sources at `root`, including type-only imports. No rule restricts what
 * tests import, so they are not read.
 */
export const analyzeImports = async (root: string): Promise<ImportAnalysis> => {
  const folders = ["specs", "checker", "impl"].filter((folder) => existsSync(join(root, folder)));
  const { output } = await cruise(folders, {
    baseDir: root,
    validate: true,
    ruleSet: { forbidden: importRules },
    // Otherwise, every module is also searched for dependents and orphans, which no rule uses.
    skipAnalysisNotInRules: true,
    parser: "swc",
    tsPreCompilationDeps: true,
    doNotFollow: { path: "node_modules" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["node", "import", "default", "types"],
    },
  });
  const { modules, summary } = output as ICruiseResult;
  const isProjectFile = (file: string) => folders.some((folder) => file.startsWith(`${folder}/`));
  const projectModules = modules.filter(({ source }) => isProjectFile(source));
  const imports = projectModules.flatMap(({ source, dependencies }) =>
    dependencies.map(({ resolved }) => ({ from: source, to: resolved })),
  );
  return {
    modules: projectModules.length,
    imports: imports.filter(({ to }) => isProjectFile(to)),
    violations: [
      ...summary.violations.map(({ rule, from, to }) => `${rule.name}: ${from} -> ${to}`),
      ...findNodeImports(imports).map((path) => `${BROWSER_RULE}: ${path.join(" -> ")}`),
    ],
  };
};
