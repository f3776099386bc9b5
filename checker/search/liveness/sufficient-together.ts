// Which fairness of several actions together would leave no fair run that breaks a promise, where that of no single one does.
import type { Model } from "../../model/definition/model.ts";
import type { Fair } from "../../result.ts";
import { brokenPromise } from "./broken-promise.ts";
import type { Kind } from "./fairness.ts";
import type { FairBy, FineLabels } from "./fine-labels.ts";
import type { Cycle } from "./lasso.ts";
import type { Promised } from "./question.ts";
import type { StateGraph } from "./state-graph.ts";
import { candidates, isOf, named, rulesOut } from "./sufficient.ts";

/** Of all actions alike, from what asks least of them: as wholes, or for each choice of their arguments. */
const ALIKE: readonly (readonly [kind: Kind, byAll: boolean])[] = [
  ["weak", false],
  ["weak", true],
  ["strong", false],
  ["strong", true],
];

/**
 * So few of the protocol's own actions that none can be left out, each with the least that does, in place of what the spec says of
 * it; none where nothing helps. Pauses before each that is tried.
 */
export function* sufficientTogether(
  model: Model,
  graph: StateGraph,
  labels: FineLabels,
  promised: Promised,
): Generator<undefined, Fair[]> {
  const { declared } = labels;
  /** Runs that broke the promise: what leaves one of them fair need not be tried on all. */
  const cycles: Cycle[] = [];
  const isKept = (fair: readonly FairBy[]): boolean => {
    const replaced = fair.map(({ actions: [{ action }] }) => model.actions[action]);
    const others = declared.filter((one) => !replaced.some((action) => isOf(one, action)));
    const fairness = labels.fairness([...others, ...fair]);
    if (!cycles.every((cycle) => rulesOut(graph, fairness, cycle))) return false;
    const broken = brokenPromise(graph, fairness, promised);
    if (broken !== undefined) cycles.push(broken.cycle);
    return broken === undefined;
  };

  const own = model.actions.filter(({ environment }) => !environment);
  for (const [kind, byAll] of ALIKE) {
    yield;
    let fair: FairBy[] = own.map(({ index, parameters }) => ({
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
      for (const less of candidates(model.actions[one.actions[0].action], [])) {
        yield;
        const lessened = fair.map((other) => (other === one ? less : other));
        if (!isKept(lessened)) continue;
        fair = lessened;
        break;
      }
    }
    return fair.map((one) => named(model, one));
  }
  return [];
}
