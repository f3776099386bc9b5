// Whether anybody looks: each field that was observed is changed, once, and the spec should no longer be able to follow.
import type { Untyped } from "../model/definition/model.ts";
import { perturbValue } from "./other-value.ts";
import type { ObservedStep } from "./paths.ts";
import { type ObservedPart, type ObservedValues, observePart } from "./seen.ts";
import type { Candidates, Tracker } from "./tracker.ts";

/** How many changes of a field were noticed at once, by the step itself. */
export interface PerturbationCounts {
  readonly perturbed: number;
  readonly rejected: number;
}
export type Sensitivity = { readonly [field: string]: PerturbationCounts };

/** Looks at so many of the different steps that matched, evenly spread. A field of like parts is counted once: `rm[].state`. */
export const measureSensitivity = (tracker: Tracker, samples: number): Sensitivity => {
  const counts: Record<string, { perturbed: number; rejected: number }> = {};
  for (const [salt, { from, observed: seen }] of sampleEvenly(
    listCachedMatches(tracker),
    samples,
  ).entries()) {
    for (const side of ["before", "after"] as const) {
      for (const [place, leaf] of seen[side].leaves.entries()) {
        const other = perturbPart(leaf, salt);
        if (other === undefined) continue;
        const changed: ObservedValues = {
          key: "",
          leaves: seen[side].leaves.toSpliced(place, 1, other),
        };
        const { ends, capped } = tracker.findPaths(from.states, { ...seen, [side]: changed });
        const count = (counts[leaf.part.field] ??= { perturbed: 0, rejected: 0 });
        count.perturbed++;
        if (ends.length === 0 && !capped) count.rejected++;
      }
    }
  }
  return counts;
};

/** The fields whose changes nobody ever noticed: as good as unobserved. */
export const listInsensitiveFields = (sensitivity: Sensitivity): readonly string[] =>
  Object.keys(sensitivity).filter((field) => sensitivity[field].rejected === 0);

interface CachedMatch {
  readonly from: Candidates;
  readonly observed: ObservedStep;
}

const listCachedMatches = (tracker: Tracker): readonly CachedMatch[] => {
  const steps: CachedMatch[] = [];
  for (const from of tracker.cachedSets()) {
    for (const [seen, { kind }] of from.next)
      if (kind === "matched") steps.push({ from, observed: seen });
  }
  return steps;
};

const sampleEvenly = <T>(all: readonly T[], most: number): readonly T[] =>
  all.length <= most
    ? all
    : Array.from({ length: most }, (_, i) => all[Math.floor((i * all.length) / most)]);

/** The leaf with another value that the spec's variable can have. */
const perturbPart = (leaf: ObservedPart, salt: number): ObservedPart | undefined => {
  const { part, asked, value, foreign } = leaf;
  if (foreign !== undefined) return undefined;
  if (asked === "size") return { ...leaf, value: value + 1, key: "" };
  if (asked !== "is")
    return (value as readonly unknown[]).length === 0
      ? undefined
      : { ...leaf, asked: asked === "has" ? "lacks" : "has" };
  const other = perturbValue(part.schema, value as Untyped, salt);
  const changed = other === undefined ? undefined : observePart(part, other);
  return changed?.foreign !== undefined || changed?.key === leaf.key ? undefined : changed;
};
