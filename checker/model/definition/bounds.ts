import type { Instance } from "../../../specs/language/instance.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Model, Untyped } from "./model.ts";

/** What cuts the search: a bound that is one function goes by the name of its kind, in a record by its own. */
export const buildBounds = ({
  target,
  options,
}: Instance<Untyped>): Pick<Model, "within" | "allow"> => {
  const bounds = {
    within: listBoundConditions(target, "within", options.within),
    allow: listBoundConditions(target, "allow", options.allow),
  };
  const twice = bounds.within.find(({ name }) => bounds.allow.some((other) => other.name === name));
  if (twice)
    throw new SpecError(
      `${target}: "${twice.name}" names a condition of within and one of allow. What they cut is counted by name: give each its own.`,
    );
  return bounds;
};

const listBoundConditions = (
  target: string,
  kind: string,
  bound: Untyped,
): readonly { readonly name: string; readonly holds: Untyped }[] => {
  if (bound === undefined) return [];
  if (typeof bound === "function") return [{ name: kind, holds: bound }];
  return Object.entries<Untyped>(bound).map(([name, holds]) => {
    if (typeof holds !== "function")
      throw new SpecError(
        `${target}: ${kind}.${name}: expected a function that returns true or false.`,
      );
    return { name, holds };
  });
};
