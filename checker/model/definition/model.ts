import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Obligation } from "../../../specs/language/property.ts";
import {
  getMessageSchema,
  type NetworkSchema,
  type ScalarSchema,
  type Schema,
  type Untyped,
} from "../schema/schema.ts";

export type Arguments = Readonly<Record<string, unknown>>;

/** Where a parameter's values come from, in the order in which they are tried. */
export type ParameterSource =
  | {
      readonly kind: "domain";
      readonly domain: Schema;
      readonly values: readonly unknown[];
      /** The author's array, if the values were listed. */
      readonly array?: readonly unknown[];
      /** Has an entry for each value in which a listed object was replaced by an equal one. */
      readonly probes?: ReadonlyMap<unknown, IdentityProbe> | undefined;
    }
  | {
      readonly kind: "drawn";
      readonly variable: string;
      readonly network: NetworkSchema;
      readonly tag: string | undefined;
    }
  | {
      readonly kind: "from";
      readonly of: ScalarSchema;
      readonly from: (state: Untyped, args: Arguments) => Iterable<unknown>;
    };

/** Two equal stand-ins for an argument, which only `===` can tell apart (see identity-check.ts). */
export interface IdentityProbe {
  /** Contains the objects that the spec listed. */
  readonly original: unknown;
  /** Contains copies of them. */
  readonly copy: unknown;
}

export interface Parameter {
  readonly name: string;
  readonly source: ParameterSource;
}

export interface GuardCondition {
  /** Undefined of a guard that is one function. */
  readonly name: string | undefined;
  readonly holds: (seen: Untyped, args: Arguments) => boolean;
}

/** An action of the spec, or a fault. `upon` names the variable that a fault's recipes are given instead of the state. */
export interface ModelAction {
  readonly name: string;
  readonly index: number;
  readonly environment: boolean;
  readonly upon: string | undefined;
  readonly parameters: readonly Parameter[];
  readonly conditions: readonly GuardCondition[];
  readonly effect: (draft: Untyped, args: Arguments) => unknown;
  readonly by: string | ((args: Arguments) => unknown) | undefined;
}

export interface StateProperty {
  readonly name: string;
  readonly holds: (state: Untyped) => boolean;
  /** Of an invariant made by `implies`. */
  readonly premise?: (state: Untyped) => boolean;
}
export interface StepProperty {
  readonly name: string;
  readonly holds: (
    before: Untyped,
    after: Untyped,
    action: { readonly name: string; readonly args: Arguments },
  ) => boolean;
  /** Of one that stands for a refinement. */
  readonly refines?: Refinement;
}
export interface Refinement {
  readonly name: string;
  readonly of: Instance<AnySpec>;
  /** The other spec's state, in the form of its `init`. */
  readonly mapping: (state: Untyped) => Untyped;
}
export interface LivenessProperty {
  readonly name: string;
  /** What a state says of it. */
  readonly of: (state: Untyped) => Obligation;
  /** Of a property that `forEach` makes several of, all by the same name: for which values this one is. */
  readonly choice?: readonly { readonly domain: Schema; readonly value: unknown }[];
}
/** Steps that a fair run does not put off: those of some actions together, or, for each choice of `by`, those that share it. */
export interface FairnessConstraint {
  readonly kind: "weak" | "strong";
  /** Each action once, and as many parameters of each. */
  readonly actions: readonly { readonly action: number; readonly by: readonly Parameter[] }[];
  /** Which of their steps count, if not all. */
  readonly where?: (action: number, args: Arguments) => boolean;
}
export interface WithinBound {
  readonly name: string;
  readonly holds: (state: Untyped) => boolean;
}
export interface AllowBound {
  readonly name: string;
  readonly holds: StepProperty["holds"];
}

/** What both engines explore: an instance with its optional parts settled and its references resolved. */
export interface Model {
  readonly target: string;
  readonly spec: AnySpec;
  readonly instance: Instance<AnySpec>;
  /** In declared order. */
  readonly variables: readonly { readonly name: string; readonly schema: Schema }[];
  /** The initial states in declared order, each in the form of `init`. */
  readonly initials: readonly Untyped[];
  readonly actions: readonly ModelAction[];
  readonly invariants: readonly StateProperty[];
  readonly steps: readonly StepProperty[];
  readonly witnesses: readonly StateProperty[];
  readonly refinements: readonly Refinement[];
  /** The refinements whose abstract spec's fairness is checked, too. */
  readonly fairRefinements: readonly Refinement[];
  readonly liveness: readonly LivenessProperty[];
  readonly fairness: readonly FairnessConstraint[];
  /** States are counted up to exchanging ids of these domains; usually there are none. */
  readonly symmetric: readonly ScalarSchema[];
  readonly within: readonly WithinBound[];
  readonly allow: readonly AllowBound[];
  /** Whether a state without a step of the protocol is a mistake. */
  readonly deadlock: boolean;
  readonly terminal: ((state: Untyped) => boolean) | undefined;
}

/** The schema of what a parameter can be. */
export const getParameterSchema = (source: ParameterSource): Schema => {
  switch (source.kind) {
    case "domain":
      return source.domain;
    case "drawn":
      return getMessageSchema(source.network);
    case "from":
      return source.of;
  }
};

// What a model asks of its states and of its steps: whoever samples asks all of it.

/** Of states: properties, bounds, and whether they are terminal. */
export const listStatePredicates = ({
  invariants,
  witnesses,
  within,
  terminal,
}: Model): Model["within"] => [
  ...invariants,
  ...witnesses,
  ...within,
  ...(terminal ? [{ name: "terminal", holds: terminal }] : []),
];

/** Of steps: properties and bounds. Of what stands for a refinement its mapping, and the other spec, are to be asked instead. */
export const listStepPredicates = ({ steps, allow }: Model): Model["allow"] => [
  ...steps.filter(({ refines }) => refines === undefined),
  ...allow,
];

/** Refinements, also those that properties of steps stand for. */
export const listRefinements = ({ refinements, steps }: Model): readonly Refinement[] => [
  ...refinements,
  ...steps.flatMap(({ refines }) => refines ?? []),
];

/** The model with its refinements as such, where properties of steps stand for them. */
export const restoreRefinements = (model: Model): Model => ({
  ...model,
  steps: model.steps.filter(({ refines }) => refines === undefined),
  refinements: listRefinements(model),
});

/** The properties that are about infinite runs, and so need the whole graph of states: liveness, and fair refinements. */
export const listLivenessNames = ({
  liveness,
  fairRefinements,
}: Pick<Model, "liveness" | "fairRefinements">): string[] => [
  ...new Set([...liveness, ...fairRefinements].map(({ name }) => name)),
];

export const hasLiveness = ({ liveness, fairRefinements }: Model): boolean =>
  liveness.length + fairRefinements.length > 0;
