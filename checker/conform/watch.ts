import type { AnySpec, Instance, Mapping } from "../../specs/language/index.ts";
import type { Happened } from "../../specs/language/mapping.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/members.ts";
import { DEFAULT_SAMPLES, measureCoverage } from "./coverage.ts";
import { type Outcome, RunFollower } from "./follower.ts";
import type { FollowOptions, RunReport } from "./matcher.ts";
import { MappingAdapter } from "./sight.ts";
import { Tracker } from "./tracker.ts";

const WATCH_OPTIONS = listMembers<FollowOptions>({ candidates: true, window: true, eager: true });

/** Compares one run of a system with the spec while it happens. */
export interface Watch<State, T extends Happened> {
  start(state: State): Outcome;
  /** Reports a step and the state after it. The state reported before must not have been changed since. */
  step(step: T, after: State): Outcome;
  report(samples?: number): RunReport;
}

/** Compares one run of an implementation with its spec, step by step, in bounded memory. Use a new watch for every run. */
export const watch = <D extends AnySpec, State, T extends Happened>(
  instance: Instance<D>,
  mapping: Mapping<NoInfer<D>, State, T>,
  options: FollowOptions = {},
): Watch<State, T> => {
  rejectUnknownMembers("the options of watch", options, WATCH_OPTIONS);
  const { window = 50, ...limits } = options;
  const tracker = new Tracker(instance, {
    ...limits,
    hidden: mapping.hidden,
    maxHidden: mapping.maxHidden,
  });
  const follower = new RunFollower(tracker, window);
  const sight = new MappingAdapter(tracker, mapping as unknown as Mapping<AnySpec, State, T>);
  let before: State;
  return {
    start: (state) => {
      before = state;
      return follower.begin(sight.view(state));
    },
    step: (step, after) => {
      if (follower.outcome.verdict !== "conforms") return follower.outcome;
      const seen = sight.step(step, before, after, sight.view(after));
      before = after;
      return follower.follow({ action: step.action, args: step.args, observed: seen });
    },
    report: (samples = DEFAULT_SAMPLES) => {
      const { steps, finalOutcome: outcome } = follower;
      return { steps, outcome, ...measureCoverage(tracker, follower, samples) };
    },
  };
};
