// What a finished search never saw, read off the states it stored.

import type { Model } from "../../../model/definition/model.ts";
import { formatScalar } from "../../../model/schema/format.ts";
import { isScalar, type ScalarSchema } from "../../../model/schema/schema.ts";
import { listLossyNetworks } from "../../../model/state/leaves.ts";
import type { SearchCoverage } from "../../../search/search.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Layout, PartLayout } from "../state/encoding/layout.ts";
import { computeMasks, listBitFields } from "../state/encoding/masks.ts";

interface StateField {
  /** `rm[rm1].state`. */
  readonly path: string;
  /** `rm[].state`. */
  readonly pattern: string;
  readonly place: PartLayout;
}

const listFields = (place: PartLayout, path: string, pattern: string): StateField[] => {
  if (place.kind === "record") {
    const below = (base: string, name: string) => (base === "" ? name : `${base}.${name}`);
    return place.fields.flatMap((field, i) =>
      listFields(field, below(path, place.names[i]), below(pattern, place.names[i])),
    );
  }
  if (place.kind === "map") {
    return place.items.flatMap((item, i) =>
      listFields(
        item,
        `${path}[${formatScalar(place.keys, place.keys.values[i])}]`,
        `${pattern}[]`,
      ),
    );
  }
  if (place.kind === "array" && place.schema.kind === "map") {
    const { keys, values } = place.schema;
    return place.items.map((fields, i) => ({
      path: `${path}[${formatScalar(keys, keys.values[i])}]`,
      pattern: `${pattern}[]`,
      place: { kind: "value", schema: values, codec: place.codec, fields },
    }));
  }
  return [{ path, pattern, place }];
};

/** Stored states are read so many at a time: they may be compressed. */
const STATES_PER_BLOCK = 4_096;

/** From both ends in turn: a value that the first states lack is most often in the last ones. */
function* readBlocks(kernel: Kernel): Iterable<Int32Array> {
  const runs = Math.ceil(kernel.count / STATES_PER_BLOCK);
  for (let i = 0; i < runs; i++) {
    const from = STATES_PER_BLOCK * (i % 2 === 0 ? i >> 1 : runs - 1 - (i >> 1));
    yield kernel.arena(from, Math.min(kernel.count, from + STATES_PER_BLOCK));
  }
}

/** The bits in which a word of some of these states differs from the given one. */
const findChangedBits = (run: Int32Array, word: number, words: number, given: number): number => {
  let bits = 0;
  for (let at = word; at < run.length; at += words) bits |= run[at] ^ given;
  return bits;
};

const findUnchangedFields = (
  leaves: readonly StateField[],
  kernel: Kernel,
  words: number,
): string[] => {
  const first = kernel.arena(0, 1).slice();
  const changed = new Int32Array(words);
  let open = leaves.map(({ path, place }) => ({ path, masks: computeMasks(place) }));
  for (const run of readBlocks(kernel)) {
    // Most variables change early, and their words need not be looked at again.
    for (const word of new Set(open.flatMap(({ masks }) => masks.map(({ word }) => word))))
      changed[word] |= findChangedBits(run, word, words, first[word]);
    open = open.filter(({ masks }) =>
      masks.every(({ word, mask }) => (changed[word] & mask) === 0),
    );
    if (open.length === 0) break;
  }
  return open.map(({ path }) => path);
};

/** An enumeration, which is worth saying of that some value was never held. */
const asEnumeration = (place: PartLayout): ScalarSchema | undefined =>
  place.kind === "value" && isScalar(place.schema) && place.schema.kind === "oneOf"
    ? place.schema
    : undefined;

const findUnseenValues = (
  leaves: readonly StateField[],
  kernel: Kernel,
  words: number,
): string[] => {
  const seen = new Map<string, { schema: ScalarSchema; ranks: Uint8Array }>();
  let open = leaves.flatMap(({ pattern, place }) => {
    const schema = asEnumeration(place);
    if (!schema) return [];
    if (!seen.has(pattern))
      seen.set(pattern, { schema, ranks: new Uint8Array(schema.values.length) });
    return [{ ...listBitFields(place)[0], ranks: seen.get(pattern)!.ranks }];
  });
  for (const run of readBlocks(kernel)) {
    for (const { word, shift, width, ranks } of open) {
      const mask = ~(-1 << width);
      if (width === 0) ranks[0] = 1;
      else for (let at = word; at < run.length; at += words) ranks[(run[at] >>> shift) & mask] = 1;
    }
    // Most values are seen early, and the other states need not be looked at.
    open = open.filter(({ ranks }) => ranks.includes(0));
    if (open.length === 0) break;
  }
  return [...seen].flatMap(([pattern, { schema, ranks }]) =>
    schema.values
      .filter((_, rank) => ranks[rank] === 0)
      .map((value) => `${pattern}: ${formatScalar(schema, value)}`),
  );
};

const findAlwaysTrueGuards = (model: Model, kernel: Kernel): string[] => {
  const conditions = model.actions.flatMap(({ name, conditions }) =>
    conditions.map((c) => (c.name === undefined ? name : `${name}.${c.name}`)),
  );
  return conditions.filter((_, i) => kernel.evaluated[i] === 1 && kernel.falsified[i] === 0);
};

export const computeCoverage = (
  model: Model,
  layout: Layout,
  kernel: Kernel,
): Omit<SearchCoverage, "mappingsNeverChanged"> => {
  const leaves = listFields(layout.root, "", "");
  return {
    guardsAlwaysTrue: findAlwaysTrueGuards(model, kernel),
    variablesNeverChanged: findUnchangedFields(leaves, kernel, layout.words),
    valuesNeverSeen: findUnseenValues(leaves, kernel, layout.words),
    premisesNeverHeld: model.invariants
      .filter(({ premise }, i) => premise && kernel.premisesHeld[i] === 0)
      .map(({ name }) => name),
  };
};

// What a kernel has counted, by name.

type CountsByName = Readonly<Record<string, number>>;

export const countActions = ({ actions }: Model, { taken }: Kernel): CountsByName =>
  Object.fromEntries(actions.map(({ name, index }) => [name, taken[index]]));

/** How often each bound has cut the search, initial states included. */
export const countCuts = (
  { within, allow, variables }: Model,
  { withinCut, allowCut }: Kernel,
  initialCut: readonly number[],
): CountsByName =>
  Object.fromEntries([
    ...within.map(({ name }, i) => [name, withinCut[i] + initialCut[i]]),
    ...allow.map(({ name }, i) => [name, allowCut[i]]),
    ...listLossyNetworks(variables).map(({ name }, i) => [name, withinCut[within.length + i]]),
  ]);
