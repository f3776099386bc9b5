// Switches one thread between its memos and inlined code. The main thread asks memo/memo-rest.ts,
// and its workers follow it, so that they do not learn thousands of paths only to rest them too.

import type { Model } from "../../../model/definition/model.ts";
import { realClock } from "../../../platform/runtime.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { CostMeter } from "../memo/cost-meter.ts";
import { InlinedActions } from "../memo/inlined-actions.ts";
import type { InlinedFunctions, InliningOptions } from "../memo/inlined-functions.ts";
import { MemoRest, type RestPhase } from "../memo/memo-rest.ts";
import type { MemoizedActions } from "../memo/memoized-actions.ts";

interface RestHost {
  readonly model: Model;
  readonly kernel: Kernel;
  readonly actions: MemoizedActions;
  readonly costs: readonly CostMeter[];
  readonly functions: InlinedFunctions;
  readonly shouldRest: InliningOptions["shouldRest"];
}

export class RestSwitch {
  phase: RestPhase = "memos";
  readonly inlined: InlinedActions;
  readonly #host: RestHost;
  readonly #rest: MemoRest;
  /** The time spent on expanding states. It leaves out the waits for other threads. */
  #busyMs = 0;

  constructor(host: RestHost) {
    const { model, kernel, actions, functions } = host;
    this.#host = host;
    this.inlined = new InlinedActions(model, kernel, actions, functions);
    actions.takeInlined = this.inlined.takeIfDue;
    this.#rest = new MemoRest(
      actions.meters,
      (action) => functions.requestInliner() && this.inlined.canRest(action),
    );
  }

  /** Runs a function that expands states. */
  time<T>(expand: () => T): T {
    const startMs = this.#readClockMs();
    const result = expand();
    this.#busyMs += this.#readClockMs() - startMs;
    return result;
  }

  /** During a rest, the clock stops for samples. Most come early, and would make it look slow. */
  #readClockMs(): number {
    let nowMs = realClock.now();
    if (this.phase === "rest")
      for (const { tracedRuns, translating } of this.#host.costs)
        nowMs -= tracedRuns.totalMs + translating.totalMs;
    return nowMs;
  }

  /** Call this before expanding. Unless it returns "memos", it has set the kernel's step function. */
  update(expanded: number): RestPhase {
    this.#host.functions.expandedStates = expanded;
    const phase = this.#choosePhase(expanded);
    if (phase !== this.phase) this.#enter(phase);
    return phase;
  }

  #choosePhase(expanded: number): RestPhase {
    const { actions, shouldRest } = this.#host;
    const givenUp = actions.meters.at(0)?.givenUp;
    if (givenUp?.ofMainThread) return givenUp.byMainThread("memoForNow") ? "rest" : "memos";
    if (shouldRest) return shouldRest(expanded) ? "rest" : "memos";
    return this.#rest.review({ states: expanded, ms: this.#busyMs });
  }

  #enter(phase: RestPhase): void {
    const { kernel, actions, functions } = this.#host;
    this.phase = phase;
    functions.areMemosResting = phase === "rest";
    // Workers go on resting during a trial, which usually fails.
    for (const { givenUp } of actions.meters) givenUp.set("memoForNow", phase !== "memos");
    // The compiled memos are replaced here, so they must be compiled again later.
    actions.isStale = true;
    if (phase !== "rest") return kernel.setStepFunctions(() => actions.steps());
    this.inlined.startRest();
    kernel.untrackProperties();
    kernel.setStepFunctions(this.inlined.takeAll);
  }
}
