import type { AnySpec } from "../../specs/language/index.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Json, Trace } from "../result.ts";
import { isObject } from "./value-text.ts";

/** The run without these variables, or fields of them: `network`, `node.log`. Keys of maps are left out of such a path. */
export const omitHiddenVariables = (trace: Trace, hidden: readonly string[] = []): Trace => {
  if (hidden.length === 0) return trace;
  const paths = hidden.map((path) => path.split("."));
  const shown = (state: Json): Json => paths.reduce<Json>(omitPath, state);
  return {
    ...trace,
    steps: trace.steps.map((step) => ({ ...step, state: shown(step.state) as typeof step.state })),
  };
};

const omitPath = (value: Json, path: readonly string[]): Json => {
  if (!isObject(value)) return value;
  const [name, ...rest] = path;
  if (!Object.hasOwn(value, name))
    // A map has its keys in between.
    return Object.fromEntries(
      Object.entries(value).map(([key, held]) => [key, omitPath(held, path)]),
    );
  const { [name]: found, ...others } = value;
  return rest.length === 0 ? others : { ...value, [name]: omitPath(found, rest) };
};

/** A misspelt name would hide nothing, in silence. */
export const validateHiddenVariables = (
  { name, state }: AnySpec,
  hidden: readonly string[],
): void => {
  const stranger = hidden
    .map((path) => path.split(".")[0])
    .find((variable) => !Object.hasOwn(state, variable));
  if (stranger === undefined) return;
  throw new SpecError(
    `--hide: unknown variable "${stranger}" of ${name}; ${suggestion(stranger, Object.keys(state), "variables")}`,
  );
};
