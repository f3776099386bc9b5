import type { Expectation, Instance, InstanceOptions } from "../../../specs/language/instance.ts";
import { listMembers, rejectUnknownMembers } from "../../../specs/language/members.ts";
import type { Action, AnySpec } from "../../../specs/language/spec.ts";
import type { Untyped } from "./model.ts";

const SPEC_MEMBERS = listMembers<Omit<AnySpec, "properties">>({
  name: true,
  state: true,
  init: true,
  actions: true,
  invariants: true,
  steps: true,
  witnesses: true,
  refines: true,
  liveness: true,
  fairness: true,
  fairTogether: true,
  symmetric: true,
  terminal: true,
});

const ACTION_MEMBERS = listMembers<Action<Untyped, Untyped>>({
  when: true,
  by: true,
  environment: true,
  params: true,
  guard: true,
  effect: true,
});

const OPTION_MEMBERS = listMembers<InstanceOptions<AnySpec>>({
  name: true,
  default: true,
  init: true,
  within: true,
  allow: true,
  deadlockAllowed: true,
  bounds: true,
  outOfReach: true,
  symmetry: true,
  fairRefinement: true,
  expect: true,
});

const EXPECTATION_MEMBERS = listMembers<Expectation>({
  verdict: true,
  breaks: true,
  states: true,
  generated: true,
  depth: true,
});

/** Refuses whatever stands under a misspelt name in an instance or its spec, also in actions that these constants leave out. */
export const validateMemberNames = ({ spec, target, options }: Instance<AnySpec>): void => {
  rejectUnknownMembers(spec.name, spec, SPEC_MEMBERS, ["properties"]);
  for (const [name, action] of Object.entries(spec.actions ?? {})) {
    rejectUnknownMembers(`${spec.name}.${name}`, action, ACTION_MEMBERS, ["fault", "upon"]);
  }
  rejectUnknownMembers(`${target}: options`, options, OPTION_MEMBERS);
  rejectUnknownMembers(`${target}: options.expect`, options.expect, EXPECTATION_MEMBERS);
};
