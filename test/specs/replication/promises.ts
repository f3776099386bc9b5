// The tables of what clients can rely on: each entry is decided by the checker.
import { check } from "../../../checker/check/check.ts";
import type { TableRuns } from "../../table-runs.ts";
import type { AnyInstance } from "../protocol-of.ts";

export const PROMISES = ["readYourWrites", "monotonicReads", "linearizable"] as const;
export type Promised = (typeof PROMISES)[number];

/** The actions on the shortest run that breaks each promise; a promise that holds has none. */
export type Broken = Readonly<Partial<Record<Promised, number>>>;

export interface Decided {
  readonly broken: Broken;
  /** For each promise "yes", or "no" with a link to the run. */
  readonly cells: readonly string[];
}

export const brokenPromises = async (runs: TableRuns, instance: AnyInstance): Promise<Decided> => {
  const cells = PROMISES.map(() => "yes");
  const broken: Partial<Record<Promised, number>> = {};
  let left: readonly Promised[] = PROMISES;
  while (left.length > 0) {
    const result = await check(instance, { properties: left, all: true });
    const { verdict, properties, message } = result;
    if (verdict === "verified") break;
    if (verdict !== "violated")
      throw new Error(`${instance.target} is not decided: ${message ?? verdict}`);
    for (const promise of left) {
      const { verdict, depth } = properties[promise];
      if (verdict !== "violated") continue;
      broken[promise] = depth! - 1;
      cells[PROMISES.indexOf(promise)] = `no: ${runs.link(instance, result, promise)}`;
    }
    left = left.filter((promise) => broken[promise] === undefined);
  }
  return { broken, cells };
};
