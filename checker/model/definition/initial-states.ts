import type { Instance } from "../../../specs/language/instance.ts";
import { rejectUnknownMembers } from "../../../specs/language/members.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { callSpec } from "../semantics/blamed.ts";
import { buildState } from "../semantics/build.ts";
import { listArgumentChoices } from "./choices.ts";
import type { Arguments, Untyped } from "./model.ts";
import type { Variables } from "./variables.ts";

/** The initial states in declared order, in the form of `init`: the instance's own, or else the spec's. */
export const listInitialStates = (
  { target, spec, options }: Instance<Untyped>,
  variables: Variables,
): readonly Untyped[] => {
  const init = options.init ?? spec.init;
  const place = options.init === undefined ? `${spec.name}: init` : `${target}: its own init`;
  if (typeof init !== "object" || init === null)
    throw new SpecError(`${place} is missing. Give each variable a value.`);
  const initials = isInitChoice(init, variables) ? expandInitChoice(place, init) : [init];
  if (initials.length === 0)
    throw new SpecError(`${place} has no states: one of its parameters has no values.`);
  for (const initial of initials) buildState(variables, initial, place);
  return initials;
};

const isInitChoice = (init: Untyped, variables: Variables): boolean =>
  typeof init.state === "function" &&
  typeof init.params === "object" &&
  !variables.some(({ name }) => name === "params");

const expandInitChoice = (
  place: string,
  choice: { params: Untyped; state: (args: Arguments) => Untyped },
): Untyped[] => {
  rejectUnknownMembers(place, choice, ["params", "state"]);
  return listArgumentChoices(place, choice.params).map((row) =>
    callSpec(
      () => place,
      "function",
      () => requireSync(choice.state(row), "state"),
    ),
  );
};
