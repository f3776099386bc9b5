// Builds the fields that `--profile` adds to a result.
import type { Result } from "../result.ts";
import type { Search, SearchTimes } from "../search/search.ts";

const MAX_PROFILE_ENTRIES = 5;
/** With fewer paths, a memo is as good as a diagram, so its lack needs no explanation. */
const MIN_PATHS_TO_EXPLAIN = 1_000;

const round = (seconds: number): number => Number(seconds.toFixed(3));

export const buildProfile = (search: Search): Pick<Result, "profile" | "width"> => {
  const costs = [...(search.costs?.() ?? [])].sort(
    (one, other) => other.milliseconds - one.milliseconds,
  );
  return {
    ...(search.width && { width: search.width() }),
    profile: costs
      .slice(0, MAX_PROFILE_ENTRIES)
      .map(({ of, milliseconds, learnt, isRemembered, diagrams, whyNotTranslated }) => ({
        of,
        seconds: round(milliseconds / 1_000),
        ways: learnt,
        remembered: isRemembered,
        ...(diagrams && { diagramNodes: diagrams.nodes }),
        ...(!diagrams &&
          whyNotTranslated &&
          (learnt >= MIN_PATHS_TO_EXPLAIN || !isRemembered) && { whyNotTranslated }),
      })),
  };
};

/** The seconds of the stages of a check. */
interface StageSeconds {
  readonly reductionProof: number;
  readonly safety: number;
  readonly liveness: number;
}

/** Divides the time of a check. `times` are those of the search for safety violations. */
export const divideTime = (
  times: SearchTimes,
  { reductionProof, safety, liveness }: StageSeconds,
): NonNullable<Result["time"]> => {
  const measured = (times.learningMs + times.crossChecksMs + times.symmetryProofsMs) / 1_000;
  const estimated = (times.directRunsMs + times.representativesMs) / 1_000;
  // An estimate from samples can exceed the time that is left.
  const left = Math.max(0, safety - measured);
  const scale = estimated > left ? left / estimated : 1;
  return {
    search: round(Math.max(0, left - estimated)),
    learning: round(times.learningMs / 1_000),
    directRuns: round((scale * times.directRunsMs) / 1_000),
    crossChecks: round(times.crossChecksMs / 1_000),
    symmetryProofs: round(times.symmetryProofsMs / 1_000),
    representatives: round((scale * times.representativesMs) / 1_000),
    reductionProof: round(reductionProof),
    liveness: round(liveness),
  };
};
