// Follows a view that does not show the spec's network, in runs too long for exact inference.
//
// Take an election whose view shows each node's vote and the winner, but no messages. Exact
// inference keeps one candidate for each set of messages that may be in flight, and ten messages
// that may or may not have been lost make 1,024. This file instead keeps one *pool* of all the
// messages that may have been sent (message-pool.ts), and never takes one out:
//
//   the view shows    inferred step       the pool gains
//   a votes for a     stand(a)            Ask a→a, Ask a→b, Ask a→c
//   b votes for a     vote(Ask a→b)       Granted b→a, and Granted a→a from vote(Ask a→a)
//   c has won         none: it diverges, because the pool has no Granted for c
//
// vote(Ask a→a) changes nothing in the view, so it may have happened, and its message is pooled. A
// new message may enable further steps, so the search is repeated until the pool stops growing.
//
// The `precision` of a run's states only ever falls:
//
//   exact    The initial states, whose networks are real.
//   pooled   The states from the first change of the view on, as above.
//   shown    The states after a change that took too much work, as when the nodes' memory is
//            unobserved too. No more steps are inferred. Only the invariants over what the view
//            shows are checked.
//
// The last two allow more runs than the spec does, so they may miss a bug but never invent one.
//
// A quick search also leaves out unlikely arguments and sets of messages, so it can invent a
// divergence. Its caller must confirm one with `runThoroughly` before reporting it.
import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import { memoizeByObject } from "../model/schema/memoize.ts";
import { getVariableSchemas } from "../model/schema/variables.ts";
import type { PlainNetwork } from "../model/state/networks.ts";
import { createPlainRecord, type PlainState } from "../model/state/plain-state.ts";
import { getValueKey } from "../model/state/state-key.ts";
import type { ApproximationGaps } from "./coverage-gaps.ts";
import type { Divergence } from "./divergence.ts";
import { listUncheckedProperties } from "./followed-model.ts";
import { extendPool, getPoolKey, type MessagePool } from "./message-pool.ts";
import { PooledSteps } from "./pooled-steps.ts";
import { assignParts, ShownInvariants } from "./shown-state.ts";
import type { SpecState, SpecStateCache } from "./spec-state-cache.ts";
import type { StatePart } from "./state-parts.ts";
import { type InferredPaths, isLargeDomain, narrowActions, StepSearch } from "./step-search.ts";
import type { ViewChange } from "./view-change.ts";

/** The most work for one change of the view, in evaluations of a guard. */
const MAX_QUICK_WORK = 20_000;
const MAX_THOROUGH_WORK = 500_000;
/** The first values of a large domain are tried too, to learn whether the view shows the argument. */
const PROBED_VALUE_COUNT = 3;

/** Whether only the observed parts of this state are known, because no steps were inferred. */
export const isShownOnly = ({ precision }: SpecState): boolean => precision === "shown";

/** A violated invariant is a fact about the view, whichever steps were tried. */
export const needsConfirmation = ({ broken }: Divergence): boolean => broken === undefined;

export class Approximation {
  /** Whether all arguments and sets of messages are tried. */
  isThorough = false;
  /** The numbers of changes of the view for which steps were inferred, and were not. */
  changes = { inferred: 0, skipped: 0 };
  /** The work of all searches so far, in evaluations of a guard. */
  work = 0;
  /** The variables that pools stand in for. */
  readonly networks: readonly string[];
  readonly #model: Model;
  readonly #invariants: ShownInvariants;
  /** The actions whose arguments the view does not always show, so that all must be tried. */
  readonly #wideActions = new Set<ModelAction>();
  /** The actions that could have happened without changing the view. */
  readonly #hiddenActions = new Set<string>();
  readonly #assumedGuards = new Set<string>();

  constructor(model: Model, unobserved: readonly StatePart[]) {
    this.#model = model;
    this.#invariants = new ShownInvariants(unobserved);
    this.networks = unobserved
      .filter(({ schema, at }) => schema.kind === "network" && at.length === 1)
      .map(({ path }) => path);
  }

  get gaps(): ApproximationGaps {
    return {
      networks: this.networks,
      ...this.changes,
      uncheckedInvariants: [...this.#invariants.unchecked],
      notChecked: [
        ...listUncheckedProperties(this.#model.instance),
        ...[...this.#assumedGuards].map((action) => `the guard of ${action}`),
      ],
    };
  }

  /** Whether the view has changed, but neither a step nor an invariant was compared with it. */
  get hasComparedNothing(): boolean {
    const { inferred, skipped } = this.changes;
    const { unchecked } = this.#invariants;
    return inferred === 0 && skipped > 0 && unchecked.size === this.#model.invariants.length;
  }

  /** Whether the runs may have taken this action although no inferred path has it. */
  mayHaveTaken(name: string): boolean {
    const isLeftOut = (action: ModelAction) => action.name === name && this.#isNetworkFault(action);
    return this.#hiddenActions.has(name) || this.#model.actions.some(isLeftOut);
  }

  /** `compare` must use a new tracker, which has no results of quick searches. */
  runThoroughly<T>(compare: () => T): T {
    this.isThorough = true;
    try {
      return compare();
    } finally {
      this.isThorough = false;
    }
  }

  /** Like `inferPaths`. The result is never capped. */
  infer(
    states: SpecStateCache,
    from: readonly SpecState[],
    change: ViewChange,
    maxStates: number,
  ): InferredPaths {
    const missing = change.listMissing(from[0].state);
    const endAt = (ends: readonly SpecState[]): InferredPaths => ({
      ends,
      hidden: 0,
      capped: false,
      steps: [],
      listSequences: () => [],
      alternatives: missing.length === 0 ? [0] : [],
      change,
      reached: from,
    });
    if (missing.length === 0) return endAt(from);
    if (missing.some(({ foreign }) => foreign !== undefined)) return endAt([]);

    let paths = isShownOnly(from[0]) ? undefined : this.#search(states, from, change, maxStates);
    if (paths === undefined || paths.capped) {
      this.changes.skipped++;
      const key = change.leaves.map((leaf) => leaf.key).join("");
      paths = endAt([states.internAs("shown", assignParts(from[0].state, missing), key)]);
    } else this.changes.inferred++;
    // All ends agree in what the view shows.
    let violated: readonly string[] | undefined;
    for (const end of paths.ends)
      end.violatedInvariants ??= violated ??= this.#invariants.listViolated(this.#model, end.state);
    return paths;
  }

  createSteps(states: SpecStateCache, change: ViewChange): PooledSteps {
    const mentioned = change.collectMentionedValues();
    // A write of a field's old value fits a part of any change, so it is no reason to try all values.
    const isLikely = (value: unknown): boolean => mentioned.has(value) || change.isOldValue(value);
    const hasUnmentioned = ({ parameters }: ModelAction, args: Arguments): boolean =>
      parameters.some((one) => isLargeDomain(one) && !isLikely(args[one.name]));
    return new PooledSteps(this.#model, change, {
      maxWork: this.isThorough ? MAX_THOROUGH_WORK : MAX_QUICK_WORK,
      triesSubsets: this.isThorough,
      intern: (state) => this.#intern(states, state),
      getKey: this.#getKey,
      onStep: (action, args, isShown) => {
        if (!isShown) this.#hiddenActions.add(action.name);
        if (!isShown || hasUnmentioned(action, args)) this.#wideActions.add(action);
      },
      onAssumedGuard: ({ name }) => this.#assumedGuards.add(name),
    });
  }

  #search(
    states: SpecStateCache,
    from: readonly SpecState[],
    change: ViewChange,
    maxStates: number,
  ): InferredPaths {
    const model = this.#model;
    const steps = this.createSteps(states, change);
    const likely = narrowActions(model, change, PROBED_VALUE_COUNT);
    const pools = this.#createPools(from);
    for (;;) {
      const wideCount = this.#wideActions.size;
      const starts = from.map(({ state }) =>
        this.#intern(states, createPlainRecord({ ...state, ...pools })),
      );
      const actions = model.actions
        .filter((action) => !this.#isNetworkFault(action))
        .map((one) => (this.isThorough || this.#wideActions.has(one) ? one : likely[one.index]));
      const search = new StepSearch(model, steps, change, "all ends", maxStates);
      const paths = search.run([...new Set(starts)], actions);
      const sent = steps.sent.splice(0);
      if (paths.capped || (sent.length === 0 && this.#wideActions.size === wideCount)) {
        this.work += steps.work;
        return paths;
      }
      for (const [name, pool] of Object.entries(pools)) {
        const own = sent.filter(([network]) => network === name);
        pools[name] = extendPool(
          name,
          pool,
          own.map(([, message]) => message),
        );
      }
    }
  }

  /** Candidates share their pools. Only initial states have real networks, which may differ. */
  #createPools([first, ...others]: readonly SpecState[]): Record<string, MessagePool> {
    const createPool = (name: string): MessagePool => {
      const network = first.state[name] as PlainNetwork;
      const different = others.map(({ state }) => state[name]).filter((one) => one !== network);
      return extendPool(
        name,
        network,
        different.flatMap((one) => [...(one as PlainNetwork)]),
      );
    };
    return Object.fromEntries(this.networks.map((name) => [name, createPool(name)]));
  }

  /** A pool already allows every loss and duplicate. */
  #isNetworkFault({ upon }: ModelAction): boolean {
    return upon !== undefined && this.networks.includes(upon);
  }

  #intern(states: SpecStateCache, state: PlainState): SpecState {
    const pools = this.networks.map((name) => getPoolKey(state[name] as MessagePool));
    return states.internAs("pooled", state, this.#getKey(state) + pools.join("|"));
  }

  readonly #getKey = memoizeByObject((state: PlainState): string =>
    Object.entries(getVariableSchemas(this.#model.variables))
      .map(([name, schema]) =>
        this.networks.includes(name) ? "" : getValueKey(schema, state[name]),
      )
      .join(""),
  );
}
