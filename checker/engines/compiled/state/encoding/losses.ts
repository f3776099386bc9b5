import type { Model } from "../../../../model/definition/model.ts";
import type { Schema } from "../../../../model/schema/schema.ts";
import { listLossyNetworks } from "../../../../model/state/leaves.ts";

/** The networks that dropped a message in the current step because they were full. */
export const LOSSES = new Set<Schema>();

/** To be called before a step. Clearing a set allocates, even if it is empty. */
export const clearLosses = (): void => {
  if (LOSSES.size !== 0) LOSSES.clear();
};

/** Returns a function to be called after a step, which counts it for each lossy network, in `counts` from `offset` on. */
export const createLossCounter = (
  { variables }: Model,
  counts: Float64Array,
  offset: number,
): (() => void) => {
  const networks = listLossyNetworks(variables);
  return () => {
    if (LOSSES.size === 0) return;
    for (let i = 0; i < networks.length; i++)
      if (LOSSES.has(networks[i].schema)) counts[offset + i]++;
  };
};
