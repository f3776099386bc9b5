// Runs the tests that `tours` generates on an implementation, through a driver that the user
// writes.

import type { AnySpec, Args, View } from "../../../specs/language/index.ts";
import type { ActionsOf } from "../../../specs/language/instance.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import type { Nothing, Read } from "../../../specs/language/type.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import type { Model } from "../../model/definition/model.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { getVariableSchemas } from "../../model/schema/variables.ts";
import type { Difference, NamedStep, ObservedFields } from "../divergence.ts";
import { isBlank, matchesObservation, parseView } from "../observation.ts";
import { listDifferences, toNamedStep, toObservedFields } from "../observation-json.ts";
import { type StatePart, splitIntoParts } from "../state-parts.ts";
import type { GraphEdge, Tours } from "./tours.ts";
import { planTours, type TourPlan } from "./tours.ts";

export const NOT_OFFERED = "not offered";

/**
 * A driver returns this for a step that the implementation never takes, optionally with a reason.
 * It must then leave the implementation unchanged.
 */
export type NotOffered = typeof NOT_OFFERED | `${typeof NOT_OFFERED}: ${string}`;
type DriverResult = NotOffered | Nothing;

/** Performs the spec's actions on an implementation. */
export interface Driver<D extends AnySpec> {
  /** Starts the implementation in this initial state of the spec. */
  readonly start: (initial: Read<D["state"]>) => DriverResult;
  /** For each action of the spec, a function that performs it, or "not offered". */
  readonly actions: {
    readonly [K in keyof ActionsOf<D>]:
      | ((args: Args<ActionsOf<D>[K]>) => DriverResult)
      | NotOffered;
  };
  /** Returns the implementation's current state, in terms of the spec's variables. */
  readonly view: () => View<D["state"]>;
}

/** A test after which the implementation's state differed from the spec's. */
export interface TourDivergence {
  /** The name of the instance. */
  readonly target: string;
  /** The steps of the test, each with what the view showed after it. */
  readonly steps: readonly (NamedStep & { readonly seen: ObservedFields })[];
  /** The view before the first step. */
  readonly start: ObservedFields;
  /** Found after the last step, or at the start if there are no steps. */
  readonly differences: readonly Difference[];
}

/** Steps of the spec that the implementation does not take, grouped by action and reason. */
export interface Refusal {
  /** The name of the action. */
  readonly action: string;
  /** The driver's reason. Empty if it gave none. */
  readonly why: string;
  /** The number of edges that were refused for this reason. */
  readonly edges: number;
}

/** The result of `replayTours`. */
export interface ToursResult {
  /** The version of this format. */
  readonly schema: 1;
  /** The name of the instance. */
  readonly target: string;
  /** `inconclusive` if no step was offered, or if the view showed nothing after any step. */
  readonly verdict: "conforms" | "diverges" | "inconclusive";
  /** Why the verdict is `inconclusive`. */
  readonly because?: "nothing-offered" | "nothing-observed";
  /** The number of states in the spec's graph. */
  readonly states: number;
  /** The number of edges in the spec's graph. */
  readonly edges: number;
  /** The number of edges that were replayed. */
  readonly replayed: number;
  /** The number of edges that the implementation does not offer. */
  readonly notOffered: number;
  /** The number of edges that can be reached only through edges that are not offered. */
  readonly unreached: number;
  /** Steps that are not offered, the most frequent first. */
  readonly refusals: readonly Refusal[];
  /** The number of tests that were run. */
  readonly tests: number;
  /** The number of steps in those tests. */
  readonly steps: number;
  /** The time that the tests took. */
  readonly seconds: number;
  /** Actions that were never offered. */
  readonly neverOffered: readonly string[];
  /** The first test that failed. */
  readonly divergence?: TourDivergence;
}

/**
 * Runs the tests made by `tours` on an implementation, and compares its state with the spec's after
 * every step. If the implementation does not offer a step, that test ends, and the edges behind it
 * are tried along another path.
 * @throws SpecError if a function of the driver returns a promise.
 */
export const replayTours = <D extends AnySpec>(
  plannedTours: Tours<D>,
  driver: Driver<NoInfer<D>>,
): ToursResult =>
  new TourReplay(
    plannedTours as unknown as Tours<AnySpec>,
    driver as unknown as Driver<AnySpec>,
  ).run();

const isRefusal = (result: unknown): result is NotOffered =>
  typeof result === "string" && result.startsWith(NOT_OFFERED);

class TourReplay {
  private readonly tours: Tours<AnySpec>;
  private readonly driver: Driver<AnySpec>;
  private readonly model: Model;
  private readonly parts: StatePart;
  private readonly isReplayed: boolean[] = [];
  /** The driver's answer for each edge that it did not offer. */
  private readonly refusalByEdge: (NotOffered | undefined)[] = [];
  private readonly refusedStarts = new Set<number>();
  private hasObservation = false;
  private tests = 0;
  private steps = 0;
  private divergence: TourDivergence | undefined;

  constructor(tours: Tours<AnySpec>, driver: Driver<AnySpec>) {
    this.tours = tours;
    this.driver = driver;
    this.model = buildModel(tours.instance, []);
    this.parts = splitIntoParts(getVariableSchemas(this.model.variables));
    for (const { name } of this.model.actions) {
      if (Object.hasOwn(driver.actions, name)) continue;
      const known = Object.keys(driver.actions);
      throw new SpecError(
        `the driver of ${tours.target} has no action "${name}"; ${suggestion(name, known, "actions")}`,
      );
    }
  }

  run(): ToursResult {
    const start = performance.now();
    const { graph } = this.tours;
    for (let hasProgressed = true; hasProgressed && !this.divergence; ) {
      hasProgressed = false;
      for (const plan of this.planRemaining()) {
        if (this.divergence) break;
        if (this.replay(plan)) hasProgressed = true;
      }
    }
    const count = (marks: readonly unknown[]) => marks.filter(Boolean).length;
    const [replayed, notOffered] = [count(this.isReplayed), count(this.refusalByEdge)];
    const because =
      replayed === 0 ? "nothing-offered" : this.hasObservation ? undefined : "nothing-observed";
    return {
      schema: 1,
      target: graph.target,
      verdict: this.divergence ? "diverges" : because ? "inconclusive" : "conforms",
      ...(this.divergence || because === undefined ? {} : { because }),
      states: graph.states.length,
      edges: graph.edges.length,
      replayed,
      notOffered,
      unreached: this.divergence ? 0 : graph.edges.length - replayed - notOffered,
      refusals: this.refusals(),
      tests: this.tests,
      steps: this.steps,
      seconds: (performance.now() - start) / 1_000,
      neverOffered: this.model.actions
        .map(({ name }) => name)
        .filter(
          (name) =>
            !graph.edges.some((edge) => edge.action === name && this.isReplayed[edge.index]),
        ),
      ...(this.divergence === undefined ? {} : { divergence: this.divergence }),
    };
  }

  private planRemaining(): readonly TourPlan[] {
    return planTours(
      this.tours.graph,
      ({ index }) => !this.refusalByEdge[index],
      ({ index }) => !this.isReplayed[index],
    ).filter(({ initial }) => !this.refusedStarts.has(initial));
  }

  /** Runs one test. Returns whether it made progress, so that planning again is worthwhile. */
  private replay({ initial, edges }: TourPlan): boolean {
    if (isRefusal(this.start(initial))) {
      this.refusedStarts.add(initial);
      return true;
    }
    this.tests++;
    const taken: GraphEdge[] = [];
    if (!this.compareState(initial, initial, taken)) return true;
    let hasProgressed = false;
    for (const edge of edges) {
      hasProgressed ||= !this.isReplayed[edge.index];
      const answer = this.perform(edge);
      if (isRefusal(answer)) {
        // An edge that was replayed before stays replayed: the view does not show all the state.
        if (!this.isReplayed[edge.index]) this.refusalByEdge[edge.index] = answer;
        return hasProgressed;
      }
      taken.push(edge);
      this.isReplayed[edge.index] = true;
      this.steps++;
      if (!this.compareState(initial, edge.to, taken)) return true;
    }
    return hasProgressed;
  }

  private start(initial: number): DriverResult {
    return requireSync(
      this.driver.start(this.tours.graph.states[initial] as Untyped),
      "the driver's start",
    );
  }

  private perform({ action, args }: GraphEdge): DriverResult {
    const perform = (this.driver.actions as Untyped)[action];
    return isRefusal(perform)
      ? perform
      : requireSync(perform(args), `the driver's action ${action}`);
  }

  private refusals(): readonly Refusal[] {
    const all = new Map<string, Refusal>();
    for (const { index, action } of this.tours.graph.edges) {
      const answer = this.refusalByEdge[index];
      if (answer === undefined) continue;
      const why = answer.slice(NOT_OFFERED.length + 2);
      const key = `${action}: ${why}`;
      all.set(key, { action, why, edges: (all.get(key)?.edges ?? 0) + 1 });
    }
    return [...all.values()].sort((one, other) => other.edges - one.edges);
  }

  /** Returns whether the view matches the spec's state. Records a divergence if it does not. */
  private compareState(initial: number, at: number, taken: readonly GraphEdge[]): boolean {
    const { graph } = this.tours;
    const observed = this.readView();
    this.hasObservation ||= taken.length > 0 && !isBlank(observed);
    if (matchesObservation(observed, graph.states[at])) return true;
    this.divergence = {
      target: graph.target,
      ...this.recordRun(initial, taken),
      differences: listDifferences(observed, graph.states[at]),
    };
    return false;
  }

  private readView() {
    return parseView(this.parts, this.driver.view(), `the view of ${this.tours.target}`);
  }

  /** Runs a failed test again, to record the view after each step. */
  private recordRun(
    initial: number,
    taken: readonly GraphEdge[],
  ): Pick<TourDivergence, "start" | "steps"> {
    this.start(initial);
    const start = toObservedFields(this.readView());
    const steps = taken.map((edge) => {
      this.perform(edge);
      const action = this.model.actions.find(
        ({ name }) => name === edge.action,
      ) as Model["actions"][number];
      return { ...toNamedStep(action, edge.args), seen: toObservedFields(this.readView()) };
    });
    return { start, steps };
  }
}
