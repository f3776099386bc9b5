import type { Model } from "../../../model/definition/model.ts";
import type { Checkpoint, Search } from "../../../search/search.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { CURRENT } from "../state/encoding/words.ts";
import { computeFingerprint } from "../state/fingerprint.ts";
import { hashText } from "../symmetry/hash.ts";
import type { Findings, SavedFindings } from "./findings.ts";
import type { Stepper } from "./stepper.ts";

// How far a search was at some time, and a new kernel that goes on from there: what ended the old one may have left it half changed.

const SAVED_COUNTERS = [
  "taken",
  "withinCut",
  "allowCut",
  "falsified",
  "evaluated",
  "premisesHeld",
] as const;

export interface Savepoint {
  readonly count: number;
  readonly head: number;
  readonly counted: readonly (readonly number[])[];
  /** The depth being expanded, where it ends, and how many initial states were dealt with. */
  readonly place: readonly [level: number, levelEnd: number, initials: number];
  readonly initialCut: readonly number[];
}

export const createSavepoint = (
  kernel: Kernel,
  place: Savepoint["place"],
  initialCut: readonly number[],
): Savepoint => ({
  count: kernel.count,
  head: kernel.head,
  counted: SAVED_COUNTERS.map((name) => Array.from(kernel[name])),
  place,
  initialCut: [...initialCut],
});

/** Stores the states that the old kernel had stored by then, and goes on with the next one to be expanded. */
export const restoreSavepoint = (
  kernel: Kernel,
  old: Pick<Kernel, "load" | "parentOf">,
  mark: Savepoint,
): void => {
  kernel.copyStatesFrom(old, mark.count, mark.head);
  restoreCounters(kernel, mark);
};

export const restoreCounters = (kernel: Kernel, { counted }: Savepoint): void => {
  SAVED_COUNTERS.forEach((name, i) => {
    kernel[name].set(counted[i]);
  });
};

// What a search is of, part by part, so that a checkpoint of another is refused, with the part that differs.

const PART_NAMES: Readonly<Record<string, string>> = {
  asked: "the list of properties and bounds",
  words: "the layout of a state",
  bits: "the layout of a state",
  initials: "the list of initial states",
  symmetric: "the use of symmetry",
  deadlock: "the check for deadlocks",
};

type NamedPredicates = readonly { readonly name: string; readonly holds?: unknown }[];

export const hashModelParts = (model: Model, layout: Layout): Readonly<Record<string, string>> => {
  const { actions, invariants, steps, witnesses, within, allow, liveness } = model;
  const parts = Object.entries(
    JSON.parse(computeFingerprint(model, layout)) as Record<string, unknown>,
  );
  const predicates = Object.entries({
    invariant: invariants,
    "property of steps": steps,
    witness: witnesses,
    bound: [...within, ...allow],
    "liveness property": liveness,
  } as Readonly<Record<string, NamedPredicates>>);
  const texts = [
    ...parts.map(([name, value]) => [
      PART_NAMES[name] ?? `the list of ${name}`,
      JSON.stringify(value),
    ]),
    ...actions.map(({ name, conditions, effect }) => [
      `the action ${name}`,
      [...conditions.map(({ holds }) => holds), effect].map(String).join("\n"),
    ]),
    ...predicates.flatMap(([kind, all]) =>
      all.map(({ name, holds }) => [`the ${kind} ${name}`, String(holds)]),
    ),
  ];
  const sources: Record<string, string> = {};
  for (const [name, text] of texts)
    sources[name] = `${sources[name] ?? ""}${hashText(text).toString(36)} `;
  return sources;
};

/** The first part that differs. */
export const findDifferingPart = (
  one: Readonly<Record<string, string>>,
  other: Readonly<Record<string, string>>,
): string | undefined =>
  [...new Set([...Object.keys(one), ...Object.keys(other)])].find(
    (name) => one[name] !== other[name],
  );

// A search as another process can go on with it.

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

const STATES_TO_REPRODUCE = 256;
const UNLIMITED = { states: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

/**
 * Whether a search that has not begun finds the first states of a checkpoint in their order: a helper of the spec may have changed,
 * whose text is not seen.
 */
export const reproducesFirstStates = ({ states, rows }: Checkpoint, search: Search): boolean => {
  try {
    while (
      search.states - search.queue < STATES_TO_REPRODUCE &&
      search.advance(0, UNLIMITED) === "more"
    );
  } catch {
    return false;
  }
  const again = search.checkpoint?.();
  if (again === undefined) return false;
  const many = Math.min(again.states, states);
  const [found, stored] = [again.rows(0, many), rows(0, many)];
  return found.every((word, i) => word === stored[i]);
};
