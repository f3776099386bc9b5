import type { Arguments, ModelAction } from "../definition/model.ts";
import { getParameterSchema } from "../semantics/step-text.ts";
import { normalize } from "../semantics/values.ts";
import type { Permutation } from "./permutation.ts";
import { permuteValue } from "./permuted-value.ts";

/** The arguments of an action with their ids exchanged, interned like any others. */
export const permuteArguments = (
  { parameters }: ModelAction,
  args: Arguments,
  permutation: Permutation,
): Arguments =>
  Object.fromEntries(
    parameters.map(({ name, source }) => {
      const schema = getParameterSchema(source);
      return [name, normalize(schema, permuteValue(schema, args[name], permutation))];
    }),
  );
