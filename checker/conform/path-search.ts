// Where the spec can be after one observation: from each state that it may be in, along each way that was hinted at, with so
// many steps besides that nobody saw.
import type { ExpectedAction, HintSet } from "./hints.ts";
import type { ObservedValues } from "./observation.ts";
import { matchesObservation } from "./observation.ts";
import type { SpecState, SpecStateCache, SpecStep } from "./spec-state-cache.ts";

/** What one observation says, made ready. One of the same is the same object. */
export interface ObservedStep {
  readonly index: number;
  readonly does: HintSet;
  readonly before: ObservedValues;
  readonly after: ObservedValues;
}

export interface MatchSettings {
  readonly hidden: readonly ExpectedAction[];
  readonly maxHidden: number;
  /** All that so many hidden steps reach, and not only what the fewest reach. */
  readonly eager: boolean;
  /** The most states that may remain. */
  readonly maxCandidates: number;
}

/** A place on a way: the spec's state, the way, and how much of it is done. A stutter is a way of one step that changes nothing. */
interface PathNode {
  readonly at: SpecState;
  readonly alternative: number;
  readonly done: number;
  /** How it was reached; more than once when several steps lead here. */
  readonly incoming: { readonly from: PathNode; readonly step: SpecStep | undefined }[];
}

export interface MatchingPaths {
  /** Where the spec may be, each state once, in the order in which they were first met. */
  readonly ends: readonly SpecState[];
  /** Hidden steps on the shortest of the paths. */
  readonly hidden: number;
  /** More than may remain, so that the ends are not all. */
  readonly capped: boolean;
  /** The steps of the paths that ended well, earlier ones first. */
  readonly steps: readonly SpecStep[];
  /** The ways along which a path ended well, by their places among the hints. */
  readonly alternatives: readonly number[];
}

const MAX_NODES_PER_CANDIDATE = 16;

export const findMatchingPaths = (
  states: SpecStateCache,
  from: readonly SpecState[],
  seen: ObservedStep,
  freedom: MatchSettings,
): MatchingPaths => new PathSearch(states, seen, freedom).run(from);

class PathSearch {
  private readonly states: SpecStateCache;
  private readonly observed: ObservedStep;
  private readonly settings: MatchSettings;
  private readonly nodesByState = new Map<SpecState, PathNode[]>();
  private readonly accepted: PathNode[] = [];
  private count = 0;
  private capped = false;

  constructor(states: SpecStateCache, seen: ObservedStep, freedom: MatchSettings) {
    this.states = states;
    this.observed = seen;
    this.settings = freedom;
  }

  run(starts: readonly SpecState[]): MatchingPaths {
    const { eager, maxHidden } = this.settings;
    let layer: PathNode[] = [];
    for (const at of starts)
      for (let way = 0; way < this.observed.does.alternatives.length; way++)
        this.addNode(at, way, 0, undefined, layer);
    let least = -1;
    for (let hidden = 0; ; hidden++) {
      this.takeHintedSteps(layer);
      if (least < 0 && this.accepted.length > 0) least = hidden;
      if (hidden >= maxHidden || this.capped || (least >= 0 && !eager)) break;
      layer = this.takeHiddenSteps(layer);
    }
    const ends = [...new Set(this.accepted.map(({ at }) => at))];
    const capped = this.capped || ends.length > this.settings.maxCandidates;
    return { ends, hidden: Math.max(least, 0), capped, ...this.traceBack() };
  }

  /** Goes on along the ways; what it reaches is of the same layer. */
  private takeHintedSteps(layer: PathNode[]): void {
    for (let i = 0; i < layer.length && !this.capped; i++) {
      const position = layer[i];
      const { at, done } = position;
      const way = this.observed.does.alternatives[position.alternative];
      if (done > 0 && done >= way.length) {
        if (matchesObservation(this.observed.after, at.state)) this.accepted.push(position);
      } else if (done > 0 || matchesObservation(this.observed.before, at.state)) {
        if (way.length === 0)
          this.addNode(at, position.alternative, 1, { from: position, step: undefined }, layer);
        else
          for (const step of this.states.stepsFrom(at, way[done]))
            this.addNode(step.to, position.alternative, done + 1, { from: position, step }, layer);
      }
    }
  }

  /** One hidden step from everywhere. */
  private takeHiddenSteps(layer: readonly PathNode[]): PathNode[] {
    const next: PathNode[] = [];
    for (const position of layer) {
      for (const wanted of this.settings.hidden) {
        for (const step of this.states.stepsFrom(position.at, wanted)) {
          this.addNode(
            step.to,
            position.alternative,
            position.done,
            { from: position, step },
            next,
          );
        }
      }
    }
    return next;
  }

  private addNode(
    at: SpecState,
    way: number,
    done: number,
    by: PathNode["incoming"][number] | undefined,
    layer: PathNode[],
  ): void {
    let here = this.nodesByState.get(at);
    if (!here) this.nodesByState.set(at, (here = []));
    const known = here.find((position) => position.alternative === way && position.done === done);
    if (known) {
      if (by) known.incoming.push(by);
      return;
    }
    const position: PathNode = { at, alternative: way, done, incoming: by ? [by] : [] };
    here.push(position);
    layer.push(position);
    if (
      ++this.count >
      MAX_NODES_PER_CANDIDATE *
        (this.settings.maxCandidates + this.observed.does.alternatives.length)
    )
      this.capped = true;
  }

  /** Goes back from where it ended well. */
  private traceBack(): Pick<MatchingPaths, "steps" | "ways"> {
    const steps = new Set<SpecStep>();
    const back = new Set<PathNode>(this.accepted);
    for (const { incoming: by } of back) {
      for (const { from, step } of by) {
        back.add(from);
        if (step) steps.add(step);
      }
    }
    return {
      steps: [...steps].reverse(),
      alternatives: [...new Set(this.accepted.map(({ alternative: way }) => way))],
    };
  }
}
