// The marks that a system leaves on its actions, which tell the check of goals what it may assume of them.

/** The key of an action's `TimerDelay`. It is registered, because a spec may be loaded with another copy of this module. */
export const TIMER_DELAY: unique symbol = Symbol.for("quorate.timerDelay") as never;

/** How long a timer waits before it takes its step. */
export interface TimerDelay {
  readonly minMs: number;
  readonly maxMs: number;
  /** Names the timer and its delay for a report: `monitor.suspect (after 50 ms)`. */
  readonly title: string;
}

export const getTimerDelay = (action: object): TimerDelay | undefined =>
  (action as { readonly [TIMER_DELAY]?: TimerDelay })[TIMER_DELAY];

/** The key of an action's `OwnFairness`, which replaces what `assumeProgress` would derive. */
export const OWN_FAIRNESS: unique symbol = Symbol.for("quorate.ownFairness") as never;

export interface OwnFairness {
  readonly kind: "weak" | "strong";
  /** The parameters for whose values the action is fair separately. */
  readonly each: readonly string[];
  /** Whether some of them are drawn at random. */
  readonly isRandom: boolean;
  /** Selects the steps that must happen. */
  readonly where?: (args: any) => boolean;
}

export const getOwnFairness = (action: object): OwnFairness | undefined =>
  (action as { readonly [OWN_FAIRNESS]?: OwnFairness })[OWN_FAIRNESS];
