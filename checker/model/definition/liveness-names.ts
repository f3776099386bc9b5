import type { Model } from "./model.ts";

/** The properties that are about infinite runs, and so need the whole graph of states: liveness, and fair refinements. */
export const listLivenessNames = ({
  liveness,
  fairRefinements,
}: Pick<Model, "liveness" | "fairRefinements">): string[] => [
  ...new Set([...liveness, ...fairRefinements].map(({ name }) => name)),
];

export const hasLiveness = ({ liveness, fairRefinements }: Model): boolean =>
  liveness.length + fairRefinements.length > 0;
