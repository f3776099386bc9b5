// Checks the client guarantees for one row of a consistency table.
import { check } from "../../../checker/check/check.ts";
import type { TableRuns } from "../../table-runs.ts";
import type { AnyInstance } from "../protocol-of.ts";

export const GUARANTEES = ["readYourWrites", "monotonicReads", "linearizable"] as const;
export type Guarantee = (typeof GUARANTEES)[number];

/** The length of the shortest counterexample for each violated guarantee. */
export type Violations = Readonly<Partial<Record<Guarantee, number>>>;

export interface GuaranteeResults {
  readonly broken: Violations;
  /** For each guarantee, "yes", or "no" with a link to the counterexample. */
  readonly cells: readonly string[];
}

export const checkGuarantees = async (
  runs: TableRuns,
  instance: AnyInstance,
): Promise<GuaranteeResults> => {
  const cells = GUARANTEES.map(() => "yes");
  const broken: Partial<Record<Guarantee, number>> = {};
  let remaining: readonly Guarantee[] = GUARANTEES;
  while (remaining.length > 0) {
    const result = await check(instance, { properties: remaining, all: true });
    const { verdict, properties, message } = result;
    if (verdict === "verified") break;
    if (verdict !== "violated")
      throw new Error(`${instance.target} is not decided: ${message ?? verdict}`);
    for (const guarantee of remaining) {
      const { verdict, depth } = properties[guarantee];
      if (verdict !== "violated") continue;
      broken[guarantee] = depth! - 1;
      cells[GUARANTEES.indexOf(guarantee)] = `no: ${runs.link(instance, result, guarantee)}`;
    }
    remaining = remaining.filter((guarantee) => broken[guarantee] === undefined);
  }
  return { broken, cells };
};
