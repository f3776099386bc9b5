// In the reference engine a part that a step leaves alone is the same object before and after. Here it never is, and no read shows
// that a property asked. So each new path of a property of steps is also tried with every part shared that can be on that path.

import { tryPredicate } from "../../../model/call-spec.ts";
import { memoizeByObject } from "../../../model/schema/memoize.ts";
import type { Untyped } from "../../../model/schema/schema.ts";
import { getViewLayout } from "../state/accessors/accessors.ts";
import type { PartLayout } from "../state/encoding/layout.ts";
import { computeMasks } from "../state/encoding/masks.ts";
import { BEFORE, CURRENT, MAX_WORDS } from "../state/encoding/words.ts";
import { runTraced } from "../state/tracer.ts";
import type { TracedResult } from "./equivariance.ts";

const getMasks = memoizeByObject(computeMasks);

/** Whether the property, which has just given this answer over these tracing views, gives another one when they share parts. */
export const dependsOnSharing = (
  holds: (before: unknown, after: unknown) => unknown,
  before: unknown,
  after: unknown,
  { result, reads }: TracedResult,
): boolean => {
  const readBefore = new Map<number, number>();
  const readAfter = new Map<number, number>();
  for (const { word, mask } of reads) {
    const masks = word < MAX_WORDS ? readAfter : readBefore;
    masks.set(word % MAX_WORDS, (masks.get(word % MAX_WORDS) ?? 0) | mask);
  }
  // The current words are changed to answer for both states, except in the bits that were read in both and differ.
  const conflicts = new Map<number, number>();
  const saved = new Map<number, number>();
  for (const [word, mask] of readBefore) {
    const differing = (BEFORE[word] ^ CURRENT[word]) & mask;
    const conflict = differing & (readAfter.get(word) ?? 0);
    if (conflict !== 0) conflicts.set(word, conflict);
    saved.set(word, CURRENT[word]);
    CURRENT[word] ^= differing & ~conflict;
  }
  const canShare = (place: PartLayout) =>
    getMasks(place).every(({ word, mask }) => ((conflicts.get(word) ?? 0) & mask) === 0);
  const share = (place: PartLayout, old: Untyped, now: Untyped): unknown => {
    if (canShare(place)) return now;
    if (place.kind !== "record" && place.kind !== "map") return old;
    const names = place.kind === "record" ? place.names : place.keys.values.map(String);
    const parts = place.kind === "record" ? place.fields : place.items;
    const mixed = Object.setPrototypeOf(Array.isArray(old) ? [] : {}, Object.getPrototypeOf(old));
    names.forEach((name, i) => {
      mixed[name] = parts[i].kind === "value" ? old[name] : share(parts[i], old[name], now[name]);
    });
    return mixed;
  };
  try {
    const answer = tryPredicate(
      () =>
        runTraced(undefined, () => holds(share(getViewLayout(after), before, after), after)).result,
    );
    return answer === !result;
  } finally {
    for (const [word, value] of saved) CURRENT[word] = value;
  }
};
