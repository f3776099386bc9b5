// Wraps `quorate/conformance` for tables that must have a model, a simulation and mutants.
import { conformance as tested } from "../../../checker/testing/protocol/conformance.ts";
import type { ConformanceTable, ProtocolMutant } from "../../../checker/testing/protocol/table.ts";
import type { SimulatedRow } from "../../../checker/testing/protocol/trials.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";

export type Mutant<W extends Schema, S> = ProtocolMutant<W, S> & { readonly foundBy: string };

export type Conformance<W extends Schema, S, State> = Omit<
  ConformanceTable<W, S, State>,
  "protocol" | "simulated" | "mutants"
> & {
  readonly model: NonNullable<ConformanceTable<W, S, State>["model"]>;
  readonly simulated: SimulatedRow<W>;
  readonly mutants: Readonly<Record<string, Mutant<W, S>>>;
};

export const conformance = <W extends Schema, S, State>(
  protocol: Protocol<W, S>,
  table: Conformance<W, S, State>,
): void => tested({ protocol, ...table });
