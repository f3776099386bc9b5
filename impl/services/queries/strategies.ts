/** How the sites of a query work together, from the most bytes to the fewest, as a rule. */
export const STRATEGIES = [
  "ship-whole",
  "push-down",
  "semi-join",
  "bloom",
  "broadcast",
  "collocated",
] as const;
export type StrategyName = (typeof STRATEGIES)[number];
