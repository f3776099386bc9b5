// Tours of a spec's graph that need no driver. The implementation is searched for ways to take each step of the graph, and a run that
// takes no new step for a while is dropped. So the size of the spec decides the cost, and not the number of interleavings.

import type { AnySpec, Instance, Mapping } from "../../../specs/language/index.ts";
import type { Happened } from "../../../specs/language/mapping.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { getStateKey } from "../../model/state/state-key.ts";
import type { ConformSystem } from "../implementation-graph.ts";
import { MappingAdapter } from "../mapping-adapter.ts";
import type { ObservedStep } from "../path-search.ts";
import { type Candidates, Tracker } from "../tracker.ts";
import type { RunReport } from "../watch.ts";
import { watch } from "../watch.ts";
import { buildStateGraph, type StateGraph } from "./tours.ts";

export interface GuidedTourResult {
  /** Steps of the graph, and how many of them were taken, as far as the mapping shows. */
  readonly steps: number;
  readonly taken: number;
  /** Actions of the graph of which no step was taken. */
  readonly neverTaken: readonly string[];
  /** A run that the spec does not allow. */
  readonly diverged?: RunReport;
}

interface TourNode<State, T> {
  readonly state: State;
  readonly candidates: Candidates;
  readonly parent?: { readonly from: TourNode<State, T>; readonly step: T };
}

const MAX_SPEC_STATES = 100_000;

/** @param detour steps of the implementation after which a run is dropped, if none of them took a new step of the graph */
export const runGuidedTour = <State, T extends Happened>(
  instance: Instance<AnySpec>,
  system: ConformSystem<State, T>,
  mapping: Mapping<AnySpec, State, T>,
  detour: number,
): GuidedTourResult => {
  const graph = buildStateGraph(instance, MAX_SPEC_STATES);
  const tour = (eager: boolean): GuidedTourResult => {
    const tracker = new Tracker(instance, {
      hidden: mapping.hidden,
      maxHidden: mapping.maxHidden,
      eager,
    });
    const coverage = trackEdgeCoverage(graph, tracker);
    const run = findDivergingRun(
      system,
      tracker,
      new MappingAdapter(tracker, mapping),
      coverage.take,
      detour,
    );
    if (run === undefined) {
      const advances = [...tracker.cachedSets()].flatMap(({ next }) => [...next.values()]);
      if (advances.some((advance) => advance.kind === "matched" && advance.isInformative))
        return coverage.result();
      throw new SpecError(
        `no step named an action of ${instance.target} or showed any of its state. Check the mapping.`,
      );
    }
    const watched = watch(instance, mapping, { eager: true, window: run.length });
    for (const { state, parent: came } of run) {
      if (came === undefined) watched.start(state);
      else watched.step(came.step, state);
    }
    const diverged = watched.report();
    // A hidden step may have been possible only before it was needed.
    const { outcome } = diverged;
    const fits = outcome.verdict === "conforms" || outcome.divergence.class === "nothing-observed";
    return fits && !eager ? tour(true) : { ...coverage.result(), diverged };
  };
  return tour(false);
};

const trackEdgeCoverage = ({ states, edges }: StateGraph, tracker: Tracker) => {
  const indices = new Map(
    states.map((state, index) => [getStateKey(tracker.model.variables, state), index]),
  );
  const left = new Set(edges.map(({ from, action, to }) => `${from} ${action} ${to}`));
  const never = new Set(edges.map(({ action }) => action));
  const steps = left.size;
  return {
    /** Whether a step was new. */
    take: (before: Candidates, seen: ObservedStep): boolean => {
      const { size } = left;
      for (const { from, action, to } of tracker.findPaths(before.states, seen).steps)
        if (left.delete(`${indices.get(from.key)} ${action.name} ${indices.get(to.key)}`))
          never.delete(action.name);
      return left.size < size;
    },
    result: (): GuidedTourResult => ({ steps, taken: steps - left.size, neverTaken: [...never] }),
  };
};

/** The first run that the spec cannot follow. */
const findDivergingRun = <State, T extends Happened>(
  system: ConformSystem<State, T>,
  tracker: Tracker,
  sight: MappingAdapter<State, T>,
  take: (before: Candidates, seen: ObservedStep) => boolean,
  detour: number,
): readonly Omit<TourNode<State, T>, "candidates">[] | undefined => {
  /** By the number of steps since the last new one. The fewest come first. */
  const queues = Array.from({ length: detour }, (): TourNode<State, T>[] => []);
  const expanded = new Set<string>();
  for (const state of system.initial()) {
    const started = tracker.start(sight.view(state));
    if (started.kind !== "matched") return [{ state }];
    queues[0].push({ state, candidates: started.to });
  }
  for (;;) {
    const idle = queues.findIndex(({ length }) => length > 0);
    const from = queues[idle]?.pop();
    if (from === undefined) return undefined;
    const key = `${from.candidates.index} ${system.key(from.state)}`;
    if (expanded.has(key)) continue;
    expanded.add(key);
    for (const step of system.successors(from.state)) {
      const reached = { state: step.state, came: { from, step } };
      const seen = sight.step(step, from.state, step.state, sight.view(step.state));
      const isNew = !from.candidates.next.has(seen) && take(from.candidates, seen);
      const advanced = tracker.advance(from.candidates, seen);
      if (advanced.kind !== "matched") return [...traceRunTo(from), reached];
      queues[isNew ? 0 : idle + 1]?.push({ ...reached, candidates: advanced.to });
    }
  }
};

const traceRunTo = <State, T>(last: TourNode<State, T>): TourNode<State, T>[] => {
  const run = [last];
  for (let { parent: came } = last; came !== undefined; came = came.from.parent)
    run.push(came.from);
  return run.reverse();
};
