// What transitions and properties can read and write in any reachable state, found before the search and without it.
//
// Each cell has a set of values, at first those of the initial states. Every transition is run on all combinations of the values that
// it reads, and what it writes is added, until nothing is new. By induction every reachable state is such a combination.

import type { Model } from "../../model/definition/model.ts";
import { encode } from "../compiled/state/encoding/encode.ts";
import { buildLayout } from "../compiled/state/encoding/layout.ts";
import { BEFORE, CURRENT } from "../compiled/state/encoding/words.ts";
import { CaseTree, type ProofBudget } from "./case-tree.ts";
import { CellEvaluator } from "./cell-evaluator.ts";
import { Cells } from "./cells.ts";
import { type AnalyzedTransition, createTransitionSource } from "./transitions.ts";
import { Unproven } from "./unproven.ts";
import { computeVisibility, type PredicateAnalyzer, type Visibility } from "./visibility.ts";

export interface Proof {
  readonly cells: Cells;
  /** Without those that are never enabled. */
  readonly transitions: readonly AnalyzedTransition[];
  /** Invariants and witnesses: transitions that write nothing, and are enabled in the states that are looked for. */
  readonly goals: readonly CaseTree[];
  readonly visible: Visibility;
}

/** Takes its runs from the budget. Throws Unproven if that does not suffice. */
export const buildProof = (model: Model, budget: ProofBudget): Proof => {
  const layout = buildLayout(model.variables);
  const cells = new Cells(layout);
  const runs = new CellEvaluator(model, layout, cells);
  for (const initial of model.initials) {
    encode(layout.root, initial, CURRENT, layout.words, "init");
    for (const cell of cells.all) cell.read(CURRENT);
  }
  BEFORE.set(CURRENT);

  const complete = createCompleter(budget);
  const sources = model.actions.map((action) =>
    createTransitionSource(action, layout, cells, runs),
  );
  let transitions: AnalyzedTransition[] = [];
  for (let known = -1; known < cells.values; ) {
    known = cells.values;
    transitions = sources.flatMap((source) => source());
    for (const { cases } of transitions) complete(cases);
  }
  transitions = transitions.filter(({ cases }) => isEverActive(cases));

  const examine: PredicateAnalyzer = (name, answer, holds) =>
    complete(new CaseTree(name, cells, runs.forPredicate(name, answer, holds)));
  const goals = [
    ...model.invariants.map(({ name, holds }) => examine(name, false, (state) => holds(state))),
    ...model.witnesses.map(({ name, holds }) => examine(name, true, (state) => holds(state))),
  ];
  return {
    cells,
    transitions,
    goals,
    visible: computeVisibility(model, cells, transitions, examine),
  };
};

const createCompleter = (budget: ProofBudget): ((cases: CaseTree) => CaseTree) => {
  const given = budget.runs;
  const spent = new Map<string, number>();
  return (cases) => {
    const before = budget.runs;
    const isComplete = cases.complete(budget);
    spent.set(cases.name, (spent.get(cases.name) ?? 0) + before - budget.runs);
    if (isComplete) return cases;
    const [[broadest]] = [...spent].sort(([, one], [, other]) => other - one);
    throw new Unproven(`the proof needs more than ${given} cases, the most for ${broadest}`);
  };
};

const isEverActive = (cases: CaseTree): boolean => {
  let isEver = false;
  cases.each((_, { isActive }) => {
    isEver ||= isActive;
  });
  return isEver;
};
