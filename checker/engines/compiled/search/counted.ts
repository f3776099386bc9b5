// What a kernel has counted, by name.
import { listLossyNetworks } from "../../../model/definition/lossy-networks.ts";
import type { Model } from "../../../model/definition/model.ts";
import type { Kernel } from "../kernel/kernel.ts";

type CountsByName = Readonly<Record<string, number>>;

export const countActions = ({ actions }: Model, { taken }: Kernel): CountsByName =>
  Object.fromEntries(actions.map(({ name, index }) => [name, taken[index]]));

/** How often each bound has cut the search, initial states included. */
export const countCuts = (
  { within, allow, variables }: Model,
  { withinCut, allowCut }: Kernel,
  initialCut: readonly number[],
): CountsByName =>
  Object.fromEntries([
    ...within.map(({ name }, i) => [name, withinCut[i] + initialCut[i]]),
    ...allow.map(({ name }, i) => [name, allowCut[i]]),
    ...listLossyNetworks(variables).map(({ name }, i) => [name, withinCut[within.length + i]]),
  ]);
