import {
  type ExploreOptions,
  explore,
  type ScenarioDefinition,
  type ScenarioResult,
} from "../../../../checker/async/index.ts";

/** Explores without shrinking, which takes longer than finding a failure. */
export const exploreWithoutShrinking = (
  target: ScenarioDefinition,
  options: ExploreOptions = {},
): Promise<ScenarioResult> => {
  const stop = new AbortController();
  return explore(target, {
    seconds: Infinity,
    ...options,
    signal: stop.signal,
    onProgress: ({ violation }) => void (violation && stop.abort()),
  });
};
