// Which fairness of several actions together would leave no fair run that breaks a promise, where that of no single one does.
import type { Model } from "../../model/definition/model.ts";
import type { FairnessSuggestion } from "../../result.ts";
import { findLasso } from "./broken-promise.ts";
import type { FairnessKind } from "./fairness.ts";
import type { ArgumentLabels, FairnessAssumption } from "./fine-labels.ts";
import type { Cycle } from "./lasso.ts";
import type { LivenessTable } from "./question.ts";
import type { StateGraph } from "./state-graph.ts";
import { describeAssumption, isOnlyAbout, listCandidates, rulesOut } from "./sufficient.ts";

/** Of all actions alike, from what asks least of them: as wholes, or for each choice of their arguments. */
const UNIFORM_ASSUMPTIONS: readonly (readonly [kind: FairnessKind, byAll: boolean])[] = [
  ["weak", false],
  ["weak", true],
  ["strong", false],
  ["strong", true],
];

/**
 * So few of the protocol's own actions that none can be left out, each with the least that does, in place of what the spec says of
 * it; none where nothing helps. Pauses before each that is tried.
 */
export function* findJointFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  promised: LivenessTable,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  /** Runs that broke the promise: what leaves one of them fair need not be tried on all. */
  const cycles: Cycle[] = [];
  const isKept = (fair: readonly FairnessAssumption[]): boolean => {
    const replaced = fair.map(({ actions: [{ action }] }) => model.actions[action]);
    const others = declared.filter((one) => !replaced.some((action) => isOnlyAbout(one, action)));
    const fairness = labels.fairness([...others, ...fair]);
    if (!cycles.every((cycle) => rulesOut(graph, fairness, cycle))) return false;
    const broken = findLasso(graph, fairness, promised);
    if (broken !== undefined) cycles.push(broken.cycle);
    return broken === undefined;
  };

  const own = model.actions.filter(({ environment }) => !environment);
  for (const [kind, byAll] of UNIFORM_ASSUMPTIONS) {
    yield;
    let fair: FairnessAssumption[] = own.map(({ index, parameters }) => ({
      kind,
      actions: [{ action: index, by: byAll ? parameters.map((_, place) => place) : [] }],
    }));
    if (!isKept(fair)) continue;
    for (const one of fair) {
      yield;
      const fewer = fair.filter((other) => other !== one);
      if (isKept(fewer)) fair = fewer;
    }
    for (const one of fair) {
      for (const less of listCandidates(model.actions[one.actions[0].action], [])) {
        yield;
        const lessened = fair.map((other) => (other === one ? less : other));
        if (!isKept(lessened)) continue;
        fair = lessened;
        break;
      }
    }
    return fair.map((one) => describeAssumption(model, one));
  }
  return [];
}
