// Adds to each violation the assumptions that would make its property hold: more fairness
// (fairness-advice.ts), faults that end (fault-advice.ts), or both. If there are none, it replaces
// the trace by one that survives them all, since that one shows the mistake in the design.
import { EARLY } from "../../model/definition/fairness.ts";
import type { Model } from "../../model/definition/model.ts";
import type { Finding, Search } from "../search.ts";
import { cutFrontier, type StateGraph } from "../state-graph.ts";
import { isCutByBounds } from "./bounded-runs.ts";
import { buildFinding, type LivenessProgress, mapProgress, type ReportedCase } from "./cases.ts";
import {
  type Counterexample,
  findCounterexample,
  findFullyFairCounterexample,
  findJointFairness,
  findSufficientFairness,
} from "./fairness-advice.ts";
import { findEndlessFaults, listForcedFaults } from "./fault-advice.ts";
import { ArgumentLabels } from "./labels.ts";

interface AdviceContext {
  readonly model: Model;
  readonly search: Search;
  readonly graph: StateGraph;
  readonly labels: ArgumentLabels;
  /** Says which runs the graph lacks. */
  readonly scope: Pick<Finding, "boundedRunsOnly" | "exploredRunsOnly">;
}

/** This needs a second graph of the first `states`, whose labels distinguish all arguments. */
export function* addAdvice(
  model: Model,
  search: Search,
  before: Required<LivenessProgress>,
  violatedCases: ReadonlyMap<string, readonly ReportedCase[]>,
  states = search.states,
): Generator<LivenessProgress, Finding[]> {
  const labels = new ArgumentLabels(model);
  const addBytes = ({ bytes }: LivenessProgress) => ({ ...before, bytes: before.bytes + bytes });
  const builder = yield* mapProgress(
    search.buildGraph((action, args) => labels.intern(action, args), undefined, states),
    addBytes,
  );
  const isPartial = states < search.states;
  const graph = isPartial ? cutFrontier(builder.build()) : builder.build();
  const scope: AdviceContext["scope"] = {
    ...(isCutByBounds(model, search) && { boundedRunsOnly: true }),
    ...(isPartial && { exploredRunsOnly: true }),
  };
  const context = { model, search, graph, labels, scope };
  const advised: Finding[] = [];
  for (const finding of before.findings) {
    const cases = violatedCases.get(finding.property);
    advised.push(
      cases
        ? yield* mapProgress(advise(context, finding, cases), () => addBytes(builder))
        : finding,
    );
  }
  return advised;
}

function* advise(
  { model, search, graph, labels, scope }: AdviceContext,
  finding: Finding,
  cases: readonly ReportedCase[],
): Generator<undefined, Finding> {
  const withDeclaredFairness = (assuming: Model) =>
    findCounterexample(graph, labels.fairness(labels.declared, assuming), cases);
  const withFullFairness = (assuming: Model) =>
    findFullyFairCounterexample(assuming, graph, labels, cases);
  // With other assumptions, fairness may force a finite step that the spec's own rule out.
  const showInstead = ({ violated, lasso }: Counterexample<ReportedCase>): Finding =>
    lasso.cycle.labels.some((label) => model.finiteActions.includes(labels.actionOf(label)))
      ? finding
      : { ...buildFinding(search, violated, lasso, labels), fullyFair: true };

  const first = (yield* withDeclaredFairness(model))!;
  const faults = yield* findEndlessFaults(model, labels, first, withDeclaredFairness);
  const faultAdvice = "assuming" in faults && {
    finitelyOften: { actions: nameFiniteActions(faults.assuming) },
  };
  const sufficient = yield* findSufficientFairness(model, graph, labels, cases, first);
  if (sufficient.length > 0) return { ...finding, sufficient, ...faultAdvice, ...scope };
  const survivor = yield* withFullFairness(model);
  if (survivor === undefined) {
    // Enough fairness drives almost any run out of a partial graph, which says little.
    if (faultAdvice && scope.exploredRunsOnly) return { ...finding, ...faultAdvice, ...scope };
    const together = yield* findJointFairness(model, graph, labels, cases);
    return { ...finding, together, ...faultAdvice, ...scope };
  }
  if (faultAdvice) return { ...showInstead(survivor), ...faultAdvice, ...scope };
  const both = yield* findEndlessFaults(model, labels, survivor, withFullFairness);
  if (!("assuming" in both)) {
    // Mutants have recorded the length of the first trace.
    if ("mutant" in model.instance) return showInstead(survivor);
    const shown = showInstead(both);
    return shown === finding
      ? finding
      : { ...shown, forced: listForcedFaults(model, labels, both) };
  }
  const fairness = yield* findJointFairness(both.assuming, graph, labels, cases);
  return {
    ...showInstead(survivor),
    finitelyOften: { actions: nameFiniteActions(both.assuming), fairness },
    ...scope,
  };
}

const nameFiniteActions = ({ actions, finiteActions, earlyActions }: Model): string[] =>
  actions
    .filter(({ index }) => finiteActions.includes(index))
    .map(({ name, index }) => (earlyActions.includes(index) ? EARLY + name : name));
