import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { findExportedInstances } from "../../loader/exported-instances.ts";
import { importModule } from "../../loader/import-module.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import { formatTestFile, type InstanceImport } from "../../report/formats/test-file.ts";
import type { Trace } from "../../result.ts";
import { buildRoute } from "../../trace/route.ts";
import type { TestRunner } from "../flags.ts";
import { toImportSpecifier } from "../paths.ts";
import type { AnyInstance } from "../targets/module-exports.ts";

/** A run as a test file for the folder in which the command runs. */
export const generateTest = async (
  trace: Trace,
  instance: AnyInstance,
  runner: TestRunner,
  cwd: string,
): Promise<string> => {
  if (trace.property === undefined)
    throw new SpecError(
      "--emit-test needs a run that breaks a property; this one ends without breaking any.",
    );
  const initial = buildRoute(buildModel(instance, undefined, false), trace.steps.slice(0, 1)).from;
  const isExpected =
    "mutant" in instance || (instance.options.expect?.verdict ?? "verified") !== "verified";
  const chosen =
    runner === "auto"
      ? usesVitest(cwd)
        ? "vitest"
        : "node:test"
      : runner === "node"
        ? "node:test"
        : "vitest";
  return formatTestFile(
    trace,
    await findInstanceImport(instance, initial, cwd),
    chosen,
    isExpected,
  );
};

/** How a test imports the instance. */
const findInstanceImport = async (
  instance: AnyInstance,
  initial: number,
  cwd: string,
): Promise<InstanceImport> => {
  const { target, address } = instance;
  const { mutant } = instance as { readonly mutant?: string };
  if (address !== undefined) {
    const found = findExportedInstances(await importModule(address.module)).find(
      ({ instance: other }) =>
        other.target === target &&
        (other as { readonly mutant?: string }).mutant === mutant &&
        JSON.stringify(other.constants) === JSON.stringify(instance.constants),
    );
    if (found !== undefined) {
      const { exportName, expression } = found;
      const identifier = exportName === "default" ? "exported" : exportName;
      const name = exportName === "default" ? `default as ${identifier}` : identifier;
      return {
        name,
        expression: expression(identifier),
        initial,
        from: getModuleSpecifier(address.module, cwd),
      };
    }
  }
  throw new SpecError(
    `--emit-test: no module exports ${target}. Export the instance, so that a test can import it.`,
  );
};

/** A module of the catalogue goes by the package, any other by its place. */
const getModuleSpecifier = (module: string, cwd: string): string => {
  const catalogue = new URL("../../../specs/", import.meta.url).href;
  if (module.startsWith(catalogue))
    return `quorate/specs/${module.slice(catalogue.length).replace(/\.[jt]s$/, "")}`;
  return toImportSpecifier(cwd, fileURLToPath(module));
};

const usesVitest = (folder: string): boolean => {
  const manifest = join(folder, "package.json");
  if (existsSync(manifest)) return /"vitest"\s*:/.test(readFileSync(manifest, "utf8"));
  return dirname(folder) !== folder && usesVitest(dirname(folder));
};
