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

/** What a driver returns for a step that the implementation never takes, with a reason. It must leave the implementation as it is. */
export const NOT_OFFERED = "not offered";
export type NotOffered = typeof NOT_OFFERED | `${typeof NOT_OFFERED}: ${string}`;
type DriverResult = NotOffered | Nothing;

/** Performs the spec's actions on an implementation. */
export interface Driver<D extends AnySpec> {
  /** Starts the implementation in this initial state of the spec. */
  readonly start: (initial: Read<D["state"]>) => DriverResult;
  readonly actions: {
    readonly [K in keyof ActionsOf<D>]:
      | ((args: Args<ActionsOf<D>[K]>) => DriverResult)
      | NotOffered;
  };
  /** The implementation's state as the spec's variables. */
  readonly view: () => View<D["state"]>;
}

export interface TourDivergence {
  readonly target: string;
  readonly steps: readonly (NamedStep & { readonly seen: ObservedFields })[];
  readonly start: ObservedFields;
  /** Found after the last step, or at the start if there are no steps. */
  readonly differences: readonly Difference[];
}

/** Steps of the spec that the implementation does not take, grouped by action and reason. */
export interface Refusal {
  readonly action: string;
  /** Empty if no reason was given. */
  readonly why: string;
  readonly edges: number;
}

export interface ToursResult {
  readonly schema: 1;
  readonly target: string;
  /** `inconclusive` if no step was offered, or if the view showed nothing after any step. */
  readonly verdict: "conforms" | "diverges" | "inconclusive";
  /** Why the verdict is `inconclusive`. */
  readonly because?: "nothing-offered" | "nothing-observed";
  readonly states: number;
  readonly edges: number;
  /** Edges that were replayed, edges that are not offered, and edges that can only be reached through those. */
  readonly replayed: number;
  readonly notOffered: number;
  readonly unreached: number;
  /** Steps that are not offered, the most frequent first. */
  readonly groupRefusals: readonly Refusal[];
  readonly tests: number;
  readonly steps: number;
  readonly seconds: number;
  /** Actions that were never offered. */
  readonly neverOffered: readonly string[];
  readonly divergence?: TourDivergence;
}

/**
 * Runs the tests made by `tours` on an implementation, and compares its state with the spec's after every step. If the implementation
 * does not offer a step, that test ends, and the steps behind it are tried in another way.
 * @throws SpecError if a function of the driver returns a promise.
 */
export const replayTours = <D extends AnySpec>(
  given: Tours<D>,
  driver: Driver<NoInfer<D>>,
): ToursResult =>
  new TourReplay(given as unknown as Tours<AnySpec>, driver as unknown as Driver<AnySpec>).run();

const isRefusal = (said: unknown): said is NotOffered =>
  typeof said === "string" && said.startsWith(NOT_OFFERED);

class TourReplay {
  private readonly tours: Tours<AnySpec>;
  private readonly driver: Driver<AnySpec>;
  private readonly model: Model;
  private readonly parts: StatePart;
  private readonly isReplayed: boolean[] = [];
  /** By edge, why. */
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
    for (let fresh = true; fresh && !this.divergence; ) {
      fresh = false;
      for (const plan of this.planRemaining()) {
        if (this.divergence) break;
        if (this.replay(plan)) fresh = true;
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
      groupRefusals: this.refusals(),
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

  /** Whether anything was learnt: a step that was taken for the first time, or one that is not offered. */
  private replay({ initial, edges }: TourPlan): boolean {
    if (isRefusal(this.start(initial))) {
      this.refusedStarts.add(initial);
      return true;
    }
    this.tests++;
    const taken: GraphEdge[] = [];
    if (!this.compareState(initial, initial, taken)) return true;
    let learnt = false;
    for (const edge of edges) {
      learnt ||= !this.isReplayed[edge.index];
      const refused = this.perform(edge);
      if (isRefusal(refused)) {
        // What was offered before, in the same state of the spec, is refused here alone: the view does not tell everything.
        if (!this.isReplayed[edge.index]) this.refusalByEdge[edge.index] = refused;
        return learnt;
      }
      taken.push(edge);
      this.isReplayed[edge.index] = true;
      this.steps++;
      if (!this.compareState(initial, edge.to, taken)) return true;
    }
    return learnt;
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
      const refused = this.refusalByEdge[index];
      if (refused === undefined) continue;
      const why = refused.slice(NOT_OFFERED.length + 2);
      const key = `${action}: ${why}`;
      all.set(key, { action, why, edges: (all.get(key)?.edges ?? 0) + 1 });
    }
    return [...all.values()].sort((one, other) => other.edges - one.edges);
  }

  private compareState(initial: number, at: number, taken: readonly GraphEdge[]): boolean {
    const { graph } = this.tours;
    const seen = this.readView();
    this.hasObservation ||= taken.length > 0 && !isBlank(seen);
    if (matchesObservation(seen, graph.states[at])) return true;
    this.divergence = {
      target: graph.target,
      ...this.recordRun(initial, taken),
      differences: listDifferences(seen, graph.states[at]),
    };
    return false;
  }

  private readView() {
    return parseView(this.parts, this.driver.view(), `the view of ${this.tours.target}`);
  }

  /** The run once more, for what was seen on the way. */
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
