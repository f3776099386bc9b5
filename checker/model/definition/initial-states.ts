import type { Instance } from "../../../specs/language/instance.ts";
import { refuseUnknown } from "../../../specs/language/members.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { blamed } from "../semantics/blamed.ts";
import { build } from "../semantics/build.ts";
import { choicesOf } from "./choices.ts";
import type { Arguments, Loose } from "./model.ts";
import type { Variables } from "./variables.ts";

/** The initial states in declared order, in the form of `init`: the instance's own, or else the spec's. */
export const initialStates = (
  { target, spec, options }: Instance<Loose>,
  variables: Variables,
): readonly Loose[] => {
  const init = options.init ?? spec.init;
  const place = options.init === undefined ? `${spec.name}: init` : `${target}: its own init`;
  if (typeof init !== "object" || init === null)
    throw new SpecError(`${place} is missing. Give each variable a value.`);
  const initials = isChoice(init, variables) ? chosen(place, init) : [init];
  if (initials.length === 0)
    throw new SpecError(`${place} has no states: one of its parameters has no values.`);
  for (const initial of initials) build(variables, initial, place);
  return initials;
};

const isChoice = (init: Loose, variables: Variables): boolean =>
  typeof init.state === "function" &&
  typeof init.params === "object" &&
  !variables.some(({ name }) => name === "params");

const chosen = (
  place: string,
  choice: { params: Loose; state: (args: Arguments) => Loose },
): Loose[] => {
  refuseUnknown(place, choice, ["params", "state"]);
  return choicesOf(place, choice.params).map((row) =>
    blamed(
      () => place,
      "function",
      () => requireSync(choice.state(row), "state"),
    ),
  );
};
