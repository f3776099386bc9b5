import { SpecError } from "../../specs/language/spec-error.ts";
import { check } from "../check/check.ts";
import { checkMutant, type MutantOptions } from "../check/mutants.ts";
import { chooseColors } from "../report/colors.ts";
import {
  formatMutantResult,
  formatMutantSummary,
  getMutantStatus,
  type MutantStatus,
  measureColumns,
} from "../report/mutant-text.ts";
import { formatProgress } from "../report/progress-text.ts";
import type { Result } from "../result.ts";
import type { MutantsFlags } from "./flags.ts";
import { toSearchOptions } from "./flags.ts";
import { runEachTarget } from "./interrupt.ts";
import { findMutants } from "./targets/find-targets.ts";
import type { AnyInstance } from "./targets/module-exports.ts";
import { createTargetSources } from "./targets/target-sources.ts";

/** Runs mutant after mutant, each with a row as soon as it is decided. */
export const mutantsCommand = async (
  targets: readonly string[],
  flags: MutantsFlags,
): Promise<number> => {
  if (flags.auto)
    return (await import("./auto-mutants-command.ts")).autoMutantsCommand(targets, flags);
  if (flags.at !== undefined)
    throw new SpecError("--at selects among generated mutants. Add --auto.");
  const mutants = await findMutants(targets, createTargetSources(process.cwd()));
  if (mutants.length === 0)
    throw new SpecError(
      `${targets.join(", ") || "the catalogue"} has no mutants; make one with mutant(instance, "its mistake", { ... }), or generate them with --auto`,
    );
  const paint = chooseColors(process.stdout, process.env);
  const columns = measureColumns(mutants);
  const fates: MutantStatus[] = [];
  const bases = new Map<AnyInstance, Result>();
  const { interrupted } = await runEachTarget(mutants, async (mutant, { signal, status }) => {
    const onProgress: MutantOptions["onProgress"] = (progress) =>
      status.show((width) =>
        formatProgress(`${mutant.target} "${mutant.mutant}"`, progress, width),
      );
    const options: MutantOptions = { ...toSearchOptions(flags), signal, onProgress };
    // Many mutants share their unbroken twin.
    const base = bases.get(mutant.base) ?? (await check(mutant.base, options));
    bases.set(mutant.base, base);
    const result = await checkMutant(mutant, { ...options, base });
    status.clear();
    process.stdout.write(
      `${flags.json ? JSON.stringify(result) : formatMutantResult(result, columns, paint).join("\n")}\n`,
    );
    fates.push(getMutantStatus(result));
  });
  if (!flags.json) process.stdout.write(`${formatMutantSummary(fates, mutants.length)}\n`);
  return getExitStatus(fates, interrupted);
};

const getExitStatus = (fates: readonly MutantStatus[], interrupted: boolean): number => {
  if (fates.includes("error")) return 2;
  if (fates.includes("survived") || fates.includes("differs")) return 1;
  return interrupted || fates.includes("incomplete") ? 3 : 0;
};
