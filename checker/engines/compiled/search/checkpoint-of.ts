// A search as another process can go on with it.
import type { Checkpoint } from "../../../search/checkpoint.ts";
import { CURRENT } from "../state/encoding/words.ts";
import type { Findings, SavedFindings } from "./findings.ts";
import { restoreCounters, type Savepoint } from "./mark.ts";
import { hashModelParts } from "./sources.ts";
import type { Stepper } from "./stepper.ts";

export interface Discoveries {
  readonly findings: Findings;
  /** By witness, the first state that is one. */
  readonly witnessed: Map<string, number>;
}

interface SavedProgress {
  readonly mark: Savepoint;
  readonly findings: SavedFindings;
  readonly witnessed: readonly (readonly [name: string, state: number])[];
  readonly sampled: readonly string[];
}

/** States are read from a checkpoint so many at a time. */
const ROWS_PER_READ = 1 << 16;

/** The search as it was at the mark; undefined while nothing is stored. */
export const createCheckpoint = (
  { kernel, layout, model }: Stepper,
  mark: Savepoint,
  { findings, witnessed, sampled }: Discoveries & { readonly sampled: readonly string[] },
): Checkpoint | undefined => {
  if (mark.head === 0) return undefined;
  const width = layout.words + 1;
  const progress: SavedProgress = {
    mark,
    findings: findings.save(mark.head),
    witnessed: [...witnessed].filter(([, state]) => state < mark.count),
    sampled,
  };
  return {
    states: mark.count,
    width,
    of: hashModelParts(model, layout),
    progress,
    rows: (from, to) => {
      const arena = kernel.arena(from, to);
      const rows = new Int32Array((to - from) * width);
      for (let state = from, at = 0; state < to; state++, at += width) {
        rows[at] = kernel.parentOf(state);
        for (let word = 0; word < layout.words; word++)
          rows[at + 1 + word] = arena[(state - from) * layout.words + word];
      }
      return rows;
    },
  };
};

/** Loads the states, counts and findings of a checkpoint. */
export const loadCheckpoint = (
  checkpoint: Checkpoint,
  { kernel }: Stepper,
  { findings, witnessed }: Discoveries,
): Pick<SavedProgress, "mark" | "sampled"> => {
  const progress = checkpoint.progress as SavedProgress;
  const { mark } = progress;
  kernel.copyStatesFrom(createStateReader(checkpoint), mark.count, mark.head);
  if (kernel.count !== mark.count)
    throw new Error(
      "the states of a checkpoint are not all different; this is a mistake of the checker",
    );
  restoreCounters(kernel, mark);
  findings.restore(progress.findings);
  for (const [name, state] of progress.witnessed) witnessed.set(name, state);
  return { mark, sampled: progress.sampled };
};

/** The states one after another, as a kernel adopts them. */
const createStateReader = ({ states, width, rows }: Checkpoint) => {
  let first = 0;
  let some: Int32Array = new Int32Array(0);
  const at = (state: number): number => {
    if (state < first || state >= first + some.length / width) {
      first = state;
      some = rows(state, Math.min(states, state + ROWS_PER_READ));
    }
    return (state - first) * width;
  };
  return {
    load: (state: number) => {
      const from = at(state);
      CURRENT.set(some.subarray(from + 1, from + width));
    },
    parentOf: (state: number) => some[at(state)],
  };
};
