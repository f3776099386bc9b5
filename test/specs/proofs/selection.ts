// Chooses the proofs that CI has time for.
import { rotate } from "../changed-specs.ts";

export interface Candidate {
  readonly name: string;
  readonly cpuSeconds: number;
  /** Whether the proof's file, or a spec that it imports, has changed. */
  readonly isEdited: boolean;
}

/** Edited proofs come first, and then the cheapest. */
export const selectProofs = (
  candidates: readonly Candidate[],
  hasProverChanged: boolean,
  budgetSeconds: number,
  seed = 0,
): { selected: string[]; left: string[] } => {
  const affected = candidates
    .filter(({ isEdited }) => isEdited || hasProverChanged)
    .sort((one, other) => one.cpuSeconds - other.cpuSeconds);
  // The seed chooses where to start, so that the cheapest proofs do not take every turn.
  const inTurn = rotate(affected, seed).sort(
    (one, other) => Number(other.isEdited) - Number(one.isEdited),
  );
  const selected: string[] = [];
  const left: string[] = [];
  let spentSeconds = 0;
  for (const { name, cpuSeconds } of inTurn) {
    if (spentSeconds + cpuSeconds > budgetSeconds) left.push(name);
    else {
      spentSeconds += cpuSeconds;
      selected.push(name);
    }
  }
  return { selected, left };
};
