// The words a spec is written in, and the types that a compiler names in the declarations of a published spec.
export { type Shapes, tuple, type VariantOf, variants } from "./composite.ts";
export type { Among, Domain } from "./domain.ts";
export {
  boolean,
  type Id,
  ids,
  type MemberOf,
  majorities,
  type OrderedIds,
  oneOf,
  optional,
  orderedIds,
  range,
  subsets,
  subsetsOfSize,
} from "./domain.ts";
export { equal } from "./equal.ts";
export { explain } from "./explain.ts";
export { crashes, duplicates, type Fault, loses, restarts } from "./fault.ts";
export {
  type Address,
  type Bounds,
  type Expectation,
  type Instance,
  type InstanceOptions,
  instance,
  instancesOf,
  type Verdict,
} from "./instance.ts";
export {
  type Glimpse,
  type Happened,
  type HiddenSteps,
  type Hint,
  type Hints,
  type Mapping,
  type Observation,
  type Unobserved,
  unobserved,
  type View,
} from "./mapping.ts";
export { type Mutant, type Mutation, mutant } from "./mutant.ts";
export {
  type Drawn,
  type Flight,
  type Messages,
  type Network,
  ordered,
  type Sent,
  sentMessages,
  unordered,
} from "./network.ts";
export {
  type Abstract,
  eventually,
  eventuallyAlways,
  forEach,
  type Holds,
  implies,
  infinitelyOften,
  leadsTo,
  type Obligation,
  when,
} from "./property.ts";
export { refinement } from "./refinement.ts";
export type { Args, Fair, FairTogether, Step } from "./spec.ts";
export { type Action, type AnySpec, type Choice, type Definition, type Param, type Spec, spec } from "./spec.ts";
export { SpecError } from "./spec-error.ts";
export {
  ghost,
  type ListOf,
  listOf,
  type MapOf,
  mapOf,
  type ReadSet,
  type RecordOf,
  record,
  type SetOf,
  setOf,
  type WriteSet,
} from "./state.ts";
export type {
  AnyType,
  Fields,
  Hidden,
  Initial,
  NotAValue,
  Nothing,
  Read,
  Seen,
  Type,
  ValueType,
  Write,
  WriteEach,
} from "./type.ts";
