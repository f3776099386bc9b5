import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import type {
  Arguments,
  Model,
  ModelAction,
  ParameterSource,
  Untyped,
} from "../definition/model.ts";
import { indexInDomain } from "../definition/positions.ts";
import { callSpec } from "./blamed.ts";
import type { PlainState } from "./plain.ts";
import { formatSchema, formatUnknown } from "./show.ts";

const NO_ARGUMENTS: readonly Arguments[] = [Object.freeze({})];
// Those of an action whose parameters range over domains alone are the same in every state.
const constantArguments = new WeakMap<ModelAction, readonly Arguments[]>();

/** The arguments that an action can be given in a state, before any guard is asked, in declared order. */
export const listArguments = (
  model: Model,
  action: ModelAction,
  state: PlainState,
): readonly Arguments[] => {
  const known = constantArguments.get(action);
  if (known) return known;
  let rows = NO_ARGUMENTS;
  for (const { name, source } of action.parameters) {
    const place = () => `${model.spec.name}.${action.name}: parameter ${name}`;
    rows = rows.flatMap((row) =>
      listParameterValues(source, state, row, place).map((value) =>
        Object.freeze({ ...row, [name]: value }),
      ),
    );
  }
  if (action.parameters.every(({ source }) => source.kind === "domain"))
    constantArguments.set(action, rows);
  return rows;
};

const listParameterValues = (
  source: ParameterSource,
  state: PlainState,
  row: Arguments,
  place: () => string,
): readonly unknown[] => {
  switch (source.kind) {
    case "domain":
      return source.values;
    case "drawn":
      return (state as Untyped)[source.variable].receivable(source.tag);
    case "from":
      return listStateDependentValues(source, state, row, place);
  }
};

/** Those of the domain that the state offers: in the domain's order, each once. */
const listStateDependentValues = (
  { of, from }: ParameterSource & { kind: "from" },
  state: PlainState,
  row: Arguments,
  place: () => string,
): readonly unknown[] => {
  const positions = callSpec(
    place,
    "guard",
    () => {
      const found = new Set<number>();
      for (const value of requireSync(from(state, row), "from")) {
        const position = indexInDomain(of, value);
        if (position < 0)
          throw new SpecError(
            `its function of the state gave ${formatUnknown(value)}, outside ${formatSchema(of)}. Give values of the domain alone.`,
          );
        found.add(position);
      }
      return [...found];
    },
    [state],
  );
  return positions.sort((a, b) => a - b).map((position) => of.values[position]);
};
