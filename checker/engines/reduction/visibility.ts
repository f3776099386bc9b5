// Bounds, step properties and refinements judge every step of a run. A step may be moved ahead of others only if none of them can tell.

import type { Model, Refinement, StepProperty } from "../../model/definition/model.ts";
import { buildVariables } from "../../model/schema/variables.ts";
import { encode } from "../compiled/state/encoding/encode.ts";
import { buildLayout } from "../compiled/state/encoding/layout.ts";
import type { CaseTree } from "./case-tree.ts";
import type { Cells } from "./cells.ts";
import type { AnalyzedTransition } from "./transitions.ts";

export interface Visibility {
  /** A step that changes one of these is visible. */
  readonly cells: ReadonlySet<number>;
  /** These are visible whatever they change: a predicate may be false of them though nothing changes that it reads. */
  readonly transitions: ReadonlySet<AnalyzedTransition>;
}

/** All cases of a predicate, which is active where it gives that answer. */
export type PredicateAnalyzer = (
  name: string,
  answer: boolean,
  holds: (state: unknown, before: unknown) => boolean,
) => CaseTree;

export const computeVisibility = (
  model: Model,
  { all }: Cells,
  transitions: readonly AnalyzedTransition[],
  examine: PredicateAnalyzer,
): Visibility => {
  const visible = { cells: new Set<number>(), transitions: new Set<AnalyzedTransition>() };
  const see = (cases: CaseTree, judged: readonly AnalyzedTransition[] = []): void => {
    let mindsStuttering = false;
    cases.each((read, { isActive }) => {
      for (const cell of read.keys()) visible.cells.add(cell % all.length);
      mindsStuttering ||=
        isActive &&
        [...read].every(([cell, value]) => (read.get(cell + all.length) ?? value) === value);
    });
    if (mindsStuttering) for (const transition of judged) visible.transitions.add(transition);
  };
  for (const { name, holds } of model.within) see(examine(name, false, (state) => holds(state)));
  for (const refinement of model.refinements)
    see(examine(refinement.name, false, createMappingReader(refinement)));
  for (const property of [...model.steps, ...model.allow])
    for (const [cases, judged] of analyzePerStep(property, transitions, examine))
      see(cases, judged);
  return visible;
};

/** A mapping may return parts of the state that it has not read. */
const createMappingReader = ({ of, mapping }: Refinement): ((state: unknown) => boolean) => {
  const { root, words } = buildLayout(buildVariables(of.spec));
  const image = new Int32Array(words);
  return (state) => {
    encode(root, mapping(state), image, words, "init");
    return true;
  };
};

/** The predicate's cases, once for each group of transitions that it does not tell apart. */
function* analyzePerStep(
  { name, holds }: StepProperty,
  transitions: readonly AnalyzedTransition[],
  examine: PredicateAnalyzer,
): Iterable<[CaseTree, AnalyzedTransition[]]> {
  for (let left = transitions; left.length > 0; ) {
    const [first] = left;
    const asked = { name: false, args: false };
    const step = {
      get name() {
        asked.name = true;
        return first.step.name;
      },
      get args() {
        asked.args = true;
        return first.step.args;
      },
    };
    const cases = examine(name, false, (after, before) => holds(before, after, step));
    const isAlike = (other: AnalyzedTransition) =>
      asked.args ? other === first : !asked.name || other.action === first.action;
    yield [cases, left.filter(isAlike)];
    left = left.filter((other) => !isAlike(other));
  }
}
