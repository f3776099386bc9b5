import type { Arguments, ModelAction } from "../definition/model.ts";
import { sourceSchema } from "../semantics/step-text.ts";
import { normalize } from "../semantics/values.ts";
import type { Permutation } from "./permutation.ts";
import { permutedValue } from "./permuted-value.ts";

/** The arguments of an action with their ids exchanged, interned like any others. */
export const permutedArguments = (
  { parameters }: ModelAction,
  args: Arguments,
  permutation: Permutation,
): Arguments =>
  Object.fromEntries(
    parameters.map(({ name, source }) => {
      const schema = sourceSchema(source);
      return [name, normalize(schema, permutedValue(schema, args[name], permutation))];
    }),
  );
