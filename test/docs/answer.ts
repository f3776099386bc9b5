// Entries of the manual's tables: what the checker answers. A "no" links to the shortest run that shows it.
import { check } from "../../checker/check/check.ts";
import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import type { TableRuns } from "../table-runs.ts";

/** Whether all these properties hold of an instance. A witness holds if it is reached. */
export const answer = async (
  runs: TableRuns,
  instance: Instance<AnySpec>,
  ...named: readonly string[]
): Promise<string> => {
  const result = await check(instance, { properties: named });
  const { verdict, properties, message } = result;
  if (verdict === "verified") return "yes";
  const broken = named.find((name) => properties[name].verdict === "violated");
  if (broken === undefined)
    throw new Error(`${instance.target}: ${named.join(", ")}: ${message ?? verdict}`);
  return `no: ${runs.link(instance, result, broken)}`;
};

/** Whether a protocol can do without what a mutant leaves out. */
export const answerOfMutant = (runs: TableRuns, mutant: Mutant<AnySpec>): Promise<string> =>
  answer(runs, mutant, mutant.breaks);
