// Wraps `quorate/conformance`, so that the long suite controls the number of random runs.
import { conformance as declareTests } from "../../../checker/testing/protocol/conformance.ts";
import type { ConformanceTable, ProtocolMutant } from "../../../checker/testing/protocol/table.ts";
import type { SimulatedRow } from "../../../checker/testing/protocol/trials.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import type { AnySpec } from "../../../specs/language/index.ts";
import { isLarge, seedCount } from "../../large.ts";

export type Mutant<W extends Schema, S> = ProtocolMutant<W, S> & { readonly foundBy: string };

export type Conformance<W extends Schema, S, State> = Omit<
  ConformanceTable<W, S, State>,
  "protocol" | "simulated" | "mutants"
> & {
  readonly model: NonNullable<ConformanceTable<W, S, State>["model"]>;
  readonly simulated: SimulatedRow<W>;
  readonly mutants: Readonly<Record<string, Mutant<W, S>>>;
};

/**
 * In the long suite, `quorate/conformance` runs 50 times a row's seeds. This reduces that to about
 * 10 times, which `SEED_FACTOR` raises. The search for a mutant keeps its own, higher limit.
 */
const scaleSeeds = <W extends Schema>(row: SimulatedRow<W>): SimulatedRow<W> =>
  isLarge ? { ...row, seeds: seedCount(Math.ceil(row.seeds / 5)) } : row;

/** Declares a test for each row and each mutant of the table. */
export const testTable = <W extends Schema, S, State, C, D extends AnySpec>(
  table: ConformanceTable<W, S, State, C, D>,
): void => {
  const { simulated, alsoSimulated = {} } = table;
  declareTests({
    ...table,
    ...(simulated && { simulated: scaleSeeds(simulated) }),
    alsoSimulated: Object.fromEntries(
      Object.entries(alsoSimulated).map(([name, row]) => [name, scaleSeeds(row)]),
    ),
  });
};

/** `testTable` for a table that must have a model, a simulation and mutants. */
export const conformance = <W extends Schema, S, State>(
  protocol: Protocol<W, S>,
  table: Conformance<W, S, State>,
): void => testTable({ protocol, ...table });
