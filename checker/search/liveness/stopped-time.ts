// Finds states from which a forgotten deadline keeps time from ever passing again.
import { getProcessAction } from "../../../specs/language/process-metadata.ts";
import type { LivenessProperty, Model } from "../../model/definition/model.ts";
import { describeStoppedTime } from "../../model/semantics/program-mistakes.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { ProgramMistake, Search } from "../search.ts";
import { CUT, type StateGraph } from "../state-graph.ts";
import type { StepLabels } from "./labels.ts";
import { StemSearch } from "./lasso.ts";

export const checkDeadlines = (
  model: Model,
  search: Search,
  graph: StateGraph,
  labels: StepLabels,
): { readonly mistake?: ProgramMistake; readonly assumptions: readonly string[] } => {
  const isCrash = model.actions.map(({ name }) => {
    const action = getProcessAction(model.spec.actions[name]);
    return action !== undefined && action.step === undefined;
  });
  const assumptions: string[] = [];
  for (const clock of model.clocks ?? []) {
    const [table] = search.evaluateLiveness([createTimeProperty(clock)]);
    if (findStoppedState(graph, table, (label) => !isCrash[labels.actionOf(label)]) < 0) continue;
    const stopped = findStoppedState(graph, table, () => true);
    if (stopped < 0) {
      assumptions.push(
        `time in ${clock.part} can stand still until a process crashes, because no other step ends a deadline`,
      );
      continue;
    }
    const stays = new Uint8Array(graph.states).fill(1);
    const path = new StemSearch(graph, { from: undefined, stays }).pathTo(stopped);
    const run = path.map((state) => search.stateAt(state));
    return {
      mistake: { message: describeStoppedTime(clock, run[run.length - 1]), run },
      assumptions,
    };
  }
  return { assumptions };
};

/** The goal holds where time can pass, and the premise where a timer waits for that. */
const createTimeProperty = ({
  part,
  deadlines,
}: NonNullable<Model["clocks"]>[number]): LivenessProperty => ({
  name: part,
  of: (state) => {
    const met = deadlines.findOverdue(state[part]) === undefined;
    return {
      kind: "leadsTo",
      met,
      raised: !met && deadlines.findRunning(state[part]) !== undefined,
    };
  },
});

/** Returns the first state with the premise from which no path leads to the goal, or else -1. */
const findStoppedState = (
  { states, offsets, targets, labels }: StateGraph,
  { raised, met }: LivenessTable,
  isUsable: (label: number) => boolean,
): number => {
  const canResume = met.slice();
  // The predecessors of each state form a linked list. Entry 0 ends a list.
  const heads = new Int32Array(states);
  const sources = new Int32Array(targets.length + 1);
  const nextEntries = new Int32Array(targets.length + 1);
  let entries = 0;
  const pending: number[] = [];
  const resume = (state: number): void => {
    if (canResume[state] === 0) pending.push(state);
    canResume[state] = 1;
  };
  for (let state = 0; state < states; state++) {
    for (let edge = offsets[state]; edge < offsets[state + 1] && canResume[state] === 0; edge++) {
      if (!isUsable(labels[edge])) continue;
      const target = targets[edge];
      // Time may pass again beyond a bound.
      if (target === CUT || canResume[target] === 1) {
        resume(state);
      } else {
        sources[++entries] = state;
        nextEntries[entries] = heads[target];
        heads[target] = entries;
      }
    }
  }
  for (let state = pending.pop(); state !== undefined; state = pending.pop())
    for (let entry = heads[state]; entry !== 0; entry = nextEntries[entry]) resume(sources[entry]);
  return raised.findIndex((isWaiting, state) => isWaiting === 1 && canResume[state] === 0);
};
