// Finds out whether a property holds only because fairness ignores steps that change nothing.
//
// As in TLA+, a fair action must eventually take a step that changes the state. For a call that
// fails and is retried in place, that assumes that the call does not fail forever.
import type { LivenessTable } from "../liveness-table.ts";
import { CUT, removeEdges, type StateGraph } from "../state-graph.ts";
import { findFairComponents } from "./fair-components.ts";
import { EnabledConstraints, type FairnessConstraints, type LabelsByState } from "./fairness.ts";
import { negateProperty, StemSearch } from "./lasso.ts";

export class IdleSteps {
  readonly #graph: StateGraph;
  readonly #selfLoops: LabelsByState;
  readonly #fairness: FairnessConstraints;
  readonly #enabled: EnabledConstraints;
  /** The constraints that have a self-loop in each state. */
  readonly #idle: EnabledConstraints;
  /** Whether any fair action has a step that changes nothing. */
  readonly exist: boolean;

  constructor(
    graph: StateGraph,
    selfLoops: LabelsByState,
    fairness: FairnessConstraints,
    enabled: EnabledConstraints,
  ) {
    this.#graph = graph;
    this.#selfLoops = selfLoops;
    this.#fairness = fairness;
    this.#enabled = enabled;
    this.#idle = new EnabledConstraints(selfLoops, fairness);
    this.exist = selfLoops.labels.some((label) => fairness.constraintsOf[label].length > 0);
  }

  /**
   * Looks for a violation that would be fair if idle steps counted, and returns the labels of those
   * that it repeats. Undefined means that the property holds either way.
   */
  findRepeated(table: LivenessTable): number[] | undefined {
    const pattern = negateProperty(table);
    const { reached } = new StemSearch(this.#graph, pattern);
    const graph = table.isMetByStep ? removeEdges(this.#graph, table.isMetByStep) : this.#graph;
    // Most such runs stay in one state, which is much cheaper to find than a component.
    const single = reached.find(
      (state) => pattern.visited?.[state] !== 0 && !this.#enabled.hasAny(state, this.#idle),
    );
    const [component] =
      single === undefined
        ? findFairComponents(
            graph,
            this.#fairness,
            this.#enabled,
            reached,
            pattern.visited,
            this.#idle,
          )
        : [Int32Array.of(single)];
    return component && this.#listNeededLabels(graph, component);
  }

  /** Lists the idle steps without which staying in the component would be unfair. */
  #listNeededLabels({ offsets, targets, labels }: StateGraph, component: Int32Array): number[] {
    const { kinds, constraintsOf } = this.#fairness;
    const selfLoops = this.#selfLoops;
    const isInside = new Uint8Array(this.#graph.states);
    for (const state of component) isInside[state] = 1;
    const taken = new Set<number>();
    const idleLabels = new Set<number>();
    for (const state of component) {
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        if (targets[edge] === CUT || isInside[targets[edge]] === 0) continue;
        for (const constraint of constraintsOf[labels[edge]]) taken.add(constraint);
      }
      for (let i = selfLoops.offsets[state]; i < selfLoops.offsets[state + 1]; i++)
        idleLabels.add(selfLoops.labels[i]);
    }
    const isStarved = (constraint: number): boolean => {
      if (taken.has(constraint)) return false;
      const isEnabled = (state: number) => this.#enabled.has(state, constraint);
      return kinds[constraint] === "weak" ? component.every(isEnabled) : component.some(isEnabled);
    };
    return [...idleLabels].filter((label) => constraintsOf[label].some(isStarved));
  }
}
