import type { Coverage } from "./conform-result.ts";
import { listInsensitiveFields, measureSensitivity } from "./sensitivity.ts";
import type { MatchTally } from "./tally.ts";
import type { Tracker } from "./tracker.ts";

/** How many of the steps that matched are looked at again, unless said otherwise. */
export const DEFAULT_SAMPLES = 200;

/** How much was held against the spec: what was matched, and whether anybody would have noticed that it was otherwise. */
export const measureCoverage = (
  tracker: Tracker,
  { tally, mostCandidates }: { readonly tally: MatchTally; readonly mostCandidates: number },
  samples: number,
): Coverage => {
  const specStates = tracker.states.visitedCount;
  const sensitivity = measureSensitivity(tracker, samples);
  return {
    actions: tally.actions,
    neverMatched: tally.neverMatched,
    sensitivity,
    insensitive: listInsensitiveFields(sensitivity),
    unseen: tracker.unseen,
    mostCandidates,
    specStates,
  };
};
