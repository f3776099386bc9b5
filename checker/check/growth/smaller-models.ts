// Suggests smaller types and constants for the parts of the state that multiply it most.
import { getSpecFunction } from "../../../specs/language/instance.ts";
import { formatConstantsArgument } from "../../model/definition/constants-text.ts";
import type { Model } from "../../model/definition/model.ts";
import { formatSchema } from "../../model/schema/format.ts";
import {
  countValues,
  isScalar,
  listChildSchemas,
  type Schema,
  type Untyped,
} from "../../model/schema/schema.ts";
import { buildVariables, type Variables } from "../../model/schema/variables.ts";
import { listLeaves, type StateLeaf } from "../../model/state/leaves.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import type { GrowthFactor } from "../../result.ts";
import type { Search } from "../../search/search.ts";

const SAMPLED_RUNS = 16;
/** A longer run takes too long to decode. */
const MAX_SAMPLED_DEPTH = 1_000;
/** Advice that changes what is checked must promise at least this factor. */
const MIN_FACTOR = 1.5;
const MAX_CONSTANTS = 3;

const getName = ({ group }: StateLeaf): string => group.replaceAll("[]", "");

const findLeaves = (variables: Variables, name: string): StateLeaf[] =>
  listLeaves(variables).filter((leaf) => `${getName(leaf)}.`.startsWith(`${name}.`));

export const suggestSmallerVariables = (
  { variables }: Model,
  search: Search,
  factors: readonly GrowthFactor[],
): string[] => {
  const runs = Array.from({ length: search.depth > MAX_SAMPLED_DEPTH ? 0 : SAMPLED_RUNS }, (_, i) =>
    search.traceTo(Math.floor(((i + 1) * (search.states - 1)) / SAMPLED_RUNS)),
  );
  return factors.flatMap(({ of, kind, factor }) => {
    const leaves = findLeaves(variables, of).filter((leaf) => getName(leaf) === of);
    if (factor < MIN_FACTOR || kind !== "variable" || leaves.length === 0) return [];
    return describeVariable(of, leaves, runs) ?? [];
  });
};

const getSize = (value: Untyped): number => (typeof value === "number" ? value : value.length);

const onlyGrows = (leaves: readonly StateLeaf[], runs: readonly PlainState[][]): boolean => {
  const { kind } = leaves[0].schema;
  if (kind !== "range" && kind !== "list") return false;
  const changes = leaves.flatMap(({ read }) =>
    runs.flatMap((run) =>
      run.slice(1).map((state, i) => getSize(read(state)) - getSize(read(run[i]))),
    ),
  );
  return changes.some((change) => change > 0) && changes.every((change) => change >= 0);
};

const describeVariable = (
  name: string,
  leaves: readonly StateLeaf[],
  runs: readonly PlainState[][],
): string | undefined => {
  const [{ schema }] = leaves;
  const grows = onlyGrows(leaves, runs);
  if (schema.kind === "range" && schema.values.length > 2)
    return grows
      ? `${name} only counts up in the sampled runs, so it is mostly history. Stop it at the largest value that a guard or property tells apart, or reset it once it no longer matters`
      : `${name} has ${schema.values.length} possible values. Keep only as many as the guards and properties tell apart`;
  const hasSeveralItems = (state: PlainState) =>
    leaves.some(({ read }) => getSize(read(state)) > 1);
  // A list of one item has neither a history nor an order.
  if (schema.kind === "list" && (runs.length === 0 || runs.flat().some(hasSeveralItems)))
    return grows
      ? `${name} only grows in the sampled runs, so it may be mostly history. If so, keep only what is read later, such as its last item, or a flag that an invariant checks`
      : `${name} has room for ${schema.atMost} items, and each order of them is another state. Allow fewer, or use setOf if the order does not matter`;
  if (schema.kind === "network" && schema.discipline !== "sent")
    return `${name} holds many combinations of messages. Do not send one that is already in flight, and consume those that are out of date`;
  return undefined;
};

const describeTypes = (variables: Variables, name: string): string =>
  findLeaves(variables, name)
    .map(
      ({ schema }) =>
        `${formatSchema(schema)} ${countValues(schema)} ${Reflect.get(schema, "atMost")}`,
    )
    .join();

const listTypes = (schema: Schema): Schema[] => [
  schema,
  ...listChildSchemas(schema).flatMap(listTypes),
];

export const listStateTypes = (variables: Variables): Schema[] => [
  ...new Set(variables.flatMap(({ schema }) => listTypes(schema))),
];

/** With one process, key or value of a kind, the races between them would disappear. */
const countSingletons = (variables: Variables): number =>
  listStateTypes(variables).filter((type) => isScalar(type) && type.values.length === 1).length;

/** Builds the spec with each whole-number constant lowered by one, to see which types shrink. */
export const suggestSmallerConstants = (
  { instance, variables }: Model,
  factors: readonly GrowthFactor[],
): string[] => {
  const createSpec = getSpecFunction(instance);
  if (createSpec === undefined) return [];
  const candidates = Object.entries(instance.constants ?? {}).flatMap(([name, value]) => {
    if (typeof value !== "number" || !Number.isInteger(value) || value < 2) return [];
    const constants = { ...(instance.constants as object), [name]: value - 1 };
    try {
      const smaller = buildVariables(createSpec(constants));
      const shrunk = factors.filter(
        ({ of }) => describeTypes(smaller, of) !== describeTypes(variables, of),
      );
      const losesRaces = countSingletons(smaller) > countSingletons(variables);
      const gain = shrunk.reduce((product, { factor }) => product * factor, 1);
      return shrunk.length === 0 ? [] : [{ name, constants, shrunk, losesRaces, gain }];
    } catch {
      // The spec rejects this value.
      return [];
    }
  });
  return candidates
    .sort(
      (one, other) => Number(one.losesRaces) - Number(other.losesRaces) || other.gain - one.gain,
    )
    .slice(0, MAX_CONSTANTS)
    .map(({ name, constants, shrunk, losesRaces }) => {
      const caveat = losesRaces ? ", but hides every race that needs two" : "";
      return `lowering ${name} shrinks ${shrunk.map(({ of }) => of).join(", ")}${caveat}: --constants ${formatConstantsArgument(constants)}`;
    });
};
