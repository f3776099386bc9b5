import type { SimulationFailure } from "./simulation.ts";

/** Ends a run. */
export class RunFailure extends Error {
  readonly kind: SimulationFailure["kind"];
  readonly stuck: readonly string[] | undefined;

  constructor(kind: SimulationFailure["kind"], what: string, stuck?: readonly string[]) {
    super(what);
    this.kind = kind;
    this.stuck = stuck;
  }
}
