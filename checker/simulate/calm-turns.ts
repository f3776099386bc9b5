// Chooses the steps of a run once its faults have ended.
//
// Deliveries come first. Otherwise, the step that was taken longest ago has its turn. Some bugs
// show only if a run is less kind, although still fair. So each run draws a temper: its senders may
// not wait for deliveries, its requests may go on, and some of its steps may be *lazy*, and are
// taken only when weak fairness demands it.
import type { Arguments, Model } from "../model/definition/model.ts";
import { markAwaitableLabels } from "../search/liveness/finite-steps.ts";
import { StepLabels } from "../search/liveness/labels.ts";
import type { Random } from "./random.ts";

/** Messages that answer each other forever must not keep the other steps from their turn. */
const MAX_DELIVERIES_IN_A_ROW = 64;
/** In a run with lazy steps, each action draws one of these shares of its steps. */
const LAZY_SHARES = [0, 0, 0.3, 1];

/** The steps that share a turn, because they fall under the same fairness. */
export interface StepGroup {
  readonly label: number;
  readonly action: number;
  /** An `optional` step has no fairness. Like a request, it may come forever or never. */
  readonly kind: "delivery" | "fair" | "timeout" | "optional" | "fault";
}

/** Finds the group of a step, by the same labels as the exact check of liveness. */
export class StepGroups {
  readonly #model: Model;
  readonly #labels: StepLabels;
  readonly #groups: StepGroup[] = [];
  /** The steps of a memoized action share the object of their arguments. */
  readonly #known: WeakMap<Arguments, StepGroup>[];

  constructor(model: Model) {
    this.#model = model;
    this.#labels = new StepLabels(model);
    this.#known = model.actions.map(() => new WeakMap());
  }

  get(action: number, args: Arguments): StepGroup {
    const known = this.#known[action].get(args);
    if (known !== undefined) return known;
    const label = this.#labels.intern(action, args);
    this.#groups[label] ??= { label, action, kind: this.#classify(action, label) };
    this.#known[action].set(args, this.#groups[label]);
    return this.#groups[label];
  }

  #classify(action: number, label: number): StepGroup["kind"] {
    const fairness = this.#labels.fairnessOf(label);
    if (fairness.isFinite?.[0]) return markAwaitableLabels(fairness)[0] ? "timeout" : "fault";
    if (fairness.constraintsOf[0].length === 0) return "optional";
    const { parameters } = this.#model.actions[action];
    return parameters.some(({ source }) => source.kind === "drawn") ? "delivery" : "fair";
  }
}

const isFair = ({ kind }: StepGroup): boolean => kind === "fair" || kind === "delivery";

/**
 * Times are positions in the run. Each method gets the groups of the enabled steps, and returns the
 * index of one of them, or -1. `lastNew` is when the run last came to a new state.
 */
export class CalmTurns {
  readonly #random: Random;
  /** By action: whether its optional steps go on in this run. */
  readonly #goesOn: readonly boolean[];
  /** By action: the share of its groups that are lazy. */
  readonly #lazyShares: readonly number[];
  readonly #maxDeliveries: number;
  /** By label. */
  readonly #isLazy: boolean[] = [];
  readonly #lastTaken: number[] = [];
  /** By label: the last stretch of time in which it was always enabled. */
  readonly #enabled: { from: number; to: number }[] = [];
  #deliveriesInARow = 0;
  #afterLastTimeout = 0;

  constructor({ actions }: Model, random: Random) {
    const isOneIn = (odds: number) => random.below(odds) === 0;
    const [isBusy, isHasty, hasLazySteps] = [isOneIn(2), isOneIn(4), isOneIn(4)];
    this.#random = random;
    this.#goesOn = actions.map(() => isBusy && isOneIn(2));
    this.#lazyShares = actions.map(() =>
      hasLazySteps ? LAZY_SHARES[random.below(LAZY_SHARES.length)] : 0,
    );
    this.#maxDeliveries = isHasty ? random.below(3) : MAX_DELIVERIES_IN_A_ROW;
  }

  /** Returns -1 in a wait: each step has had a turn since the last new state or timeout. */
  pickStep(groups: readonly StepGroup[], now: number, lastNew: number): number {
    for (const group of groups) this.#noteEnabled(group, now);
    if (this.#deliveriesInARow++ < this.#maxDeliveries) {
      const isDelivery = (group: StepGroup) => group.kind === "delivery" && this.#isEager(group);
      const delivery = this.#pickOldest(groups, now, now, isDelivery);
      if (delivery >= 0) return delivery;
    }
    this.#deliveriesInARow = 0;
    const since = Math.max(lastNew, this.#afterLastTimeout);
    const eager = this.#pickOldest(groups, now, since, (group) => this.#isEager(group));
    if (eager >= 0) return eager;
    const isDue = (group: StepGroup) => isFair(group) && this.#enabled[group.label].from <= since;
    return this.#pickOldest(groups, now, since, isDue);
  }

  /** Returns -1 if the timeouts, too, have led to no new state. */
  pickTimeout(groups: readonly StepGroup[], now: number, lastNew: number): number {
    this.#afterLastTimeout = now + 1;
    return this.#pickOldest(groups, now, lastNew, ({ kind }) => kind === "timeout");
  }

  #noteEnabled({ label, action }: StepGroup, now: number): void {
    this.#isLazy[label] ??= this.#random.fraction() < this.#lazyShares[action];
    const stretch = this.#enabled[label];
    if (stretch !== undefined && stretch.to >= now - 1) stretch.to = now;
    else this.#enabled[label] = { from: now, to: now };
  }

  #isEager(group: StepGroup): boolean {
    if (group.kind === "optional") return this.#goesOn[group.action];
    return isFair(group) && !this.#isLazy[group.label];
  }

  /** Picks among the wanted steps that have had no turn `since` then. Ties are broken at random. */
  #pickOldest(
    groups: readonly StepGroup[],
    now: number,
    since: number,
    isWanted: (group: StepGroup) => boolean,
  ): number {
    let best = -1;
    let oldest = since;
    let ties = 0;
    for (let i = 0; i < groups.length; i++) {
      const taken = this.#lastTaken[groups[i].label] ?? -1;
      if (taken >= since || taken > oldest || !isWanted(groups[i])) continue;
      ties = taken < oldest ? 1 : ties + 1;
      oldest = taken;
      if (this.#random.below(ties) === 0) best = i;
    }
    if (best >= 0) this.#lastTaken[groups[best].label] = now;
    return best;
  }
}
