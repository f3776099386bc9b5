// A client may pass any number for a `counter`. The large ones that matter are those around a limit of the system itself, such
// as 101 for `range(0, 100)`, or 1,000 and 1,001 for `if (amount > 1_000)`.
import { getFields, type SystemDefinition } from "../../../../specs/language/system/definition.ts";
import type { Untyped } from "../../runner/schema/schema.ts";
import { listNumberFields } from "../state/numbers.ts";

/** A type lists its values, so it cannot be much wider. */
const MAX_LIMIT = 20_000;
const MAX_LIMITS = 4;
export const MAX_USUAL_ARGUMENT = 10_001;
/** A limit may stand in a constant or a helper, where it is not found. */
const ALWAYS_TRIED = [12, 101, 1_001, MAX_USUAL_ARGUMENT];
const MIN_LIMIT = 5;

/** Returns no number if no request takes a counter. */
export const listLargeArguments = (system: SystemDefinition): number[] => {
  const { kinds } = system;
  const requests = kinds.flatMap((kind) => Object.values(kind.requests));
  const argumentNumbers = requests.flatMap(({ args = {} }) => listNumbers(args));
  if (!argumentNumbers.some(({ schema }) => "bound" in schema)) return [];
  const rangeEnds = kinds
    .flatMap((kind) => listNumbers(getFields(kind)))
    .filter(({ schema }) => schema.kind === "range" && !("bound" in schema))
    .map(({ end }) => end);
  const limits = [...new Set([...rangeEnds, ...listHandlerFunctions(system).flatMap(listLiterals)])]
    .filter((limit) => limit >= MIN_LIMIT && limit <= MAX_LIMIT)
    .slice(0, MAX_LIMITS);
  const numbers = [...ALWAYS_TRIED, ...limits.flatMap((limit) => [limit, limit + 1])];
  return [...new Set(numbers)].sort((a, b) => a - b);
};

export const listHandlerFunctions = ({ kinds }: SystemDefinition): object[] =>
  kinds
    .flatMap(({ requests, on, timers, start }) => [
      ...[requests, on, timers]
        .flatMap(Object.values)
        .flatMap(({ guard, effect, until }) => [guard, effect, until]),
      start,
    ])
    .filter((fn) => fn !== undefined);

/** Lists the whole numbers in the text of a function. */
export const listLiterals = (fn: object): number[] =>
  (String(fn).match(/\b\d[\d_]*(e\d+)?\b/g) ?? []).map((text) => Number(text.replaceAll("_", "")));

const listNumbers = (types: Untyped) =>
  listNumberFields(Object.entries<Untyped>(types).map(([name, schema]) => ({ name, schema })));
