// Counts the stored states as if some of their bits did not exist. It hashes each state to one bit
// of a large bitmap, and corrects the number of set bits for collisions (linear counting).
import { AT } from "../../../../specs/language/process-metadata.ts";
import type { ScalarSchema } from "../../../model/schema/schema.ts";
import type { ProjectionCounter, StatePart } from "../../../search/search.ts";
import type { BitField } from "../state/encoding/bit-fields.ts";
import type { PartLayout, ValueLayout } from "../state/encoding/layout.ts";
import type { Stepper } from "./stepper.ts";

/** Each count reads all the words, so fewer states are counted if they are wide. */
const MAX_WORDS = 8_000_000;
/** Enough for a few million states. */
const BITMAP_BITS = 2 ** 23;

/** Bits of one word that are ignored only while a process is at some positions. */
interface ConditionalMask {
  readonly at: BitField;
  readonly word: number;
  /** For each position, the bits of the word that count there. */
  readonly keptAt: Int32Array;
}

export const createProjectionCounter = (
  { kernel, layout: { root, words } }: Stepper,
  maxStates: number,
): ProjectionCounter => {
  const states = Math.min(kernel.count, maxStates, Math.floor(MAX_WORDS / words));
  const arena = kernel.arena(0, states).slice(0, states * words);
  const listConditions = ({ path, positions }: StatePart): ConditionalMask[] => {
    if (positions === undefined) return [];
    const locals = findParts(root, path);
    return (findParts(root, [path[0], AT]) as ValueLayout[]).flatMap(({ schema, fields }, i) =>
      [...buildMask([locals[i]], words)].flatMap((mask, word) => {
        if (mask === 0) return [];
        const keptAt = Int32Array.from((schema as ScalarSchema).values, (value) =>
          positions.includes(value as string) ? ~mask : -1,
        );
        return { at: fields[0], word, keptAt };
      }),
    );
  };
  return {
    states,
    countValues: ({ path }) => countDistinct(arena, buildMask(findParts(root, path), words), []),
    countWithout: (parts) => {
      const ignored = parts.flatMap(({ path, positions }) =>
        positions ? [] : findParts(root, path),
      );
      return countDistinct(
        arena,
        buildMask(ignored, words).map((bits) => ~bits),
        parts.flatMap(listConditions),
      );
    },
  };
};

const findParts = (part: PartLayout, path: readonly string[]): PartLayout[] => {
  if (part.kind === "map") return part.items.flatMap((item) => findParts(item, path));
  if (part.kind !== "record" || path.length === 0) return [part];
  return findParts(part.fields[part.names.indexOf(path[0])], path.slice(1));
};

const listFields = (part: PartLayout): readonly BitField[] => {
  switch (part.kind) {
    case "value":
      return part.fields;
    case "record":
      return part.fields.flatMap(listFields);
    case "map":
      return part.items.flatMap(listFields);
    case "array":
      return [part.length ?? [], ...part.items].flat();
    case "slots":
      return part.slots.flat();
    case "queues":
      return part.queues.flatMap(({ length, items }) => [length, ...items.flat()]);
    case "bits":
      return Array.from({ length: part.size }, (_, i) => ({
        word: (part.firstBit + i) >>> 5,
        shift: (part.firstBit + i) & 31,
        width: 1,
      }));
  }
};

const buildMask = (parts: readonly PartLayout[], words: number): Int32Array => {
  const mask = new Int32Array(words);
  for (const { word, shift, width } of parts.flatMap(listFields))
    mask[word] |= (2 ** width - 1) << shift;
  return mask;
};

const countDistinct = (
  arena: Int32Array,
  kept: Int32Array,
  conditions: readonly ConditionalMask[],
): number => {
  const words = kept.length;
  const bitmap = new Int32Array(BITMAP_BITS / 32);
  const state = new Int32Array(words);
  let setBits = 0;
  for (let start = 0; start < arena.length; start += words) {
    for (let i = 0; i < words; i++) state[i] = arena[start + i] & kept[i];
    for (let i = 0; i < conditions.length; i++) {
      const { at, word, keptAt } = conditions[i];
      state[word] &= keptAt[(arena[start + at.word] >>> at.shift) & ((1 << at.width) - 1)];
    }
    let hash = 0;
    for (let i = 0; i < words; i++) {
      hash = Math.imul(hash ^ state[i], 0x9e3779b1);
      hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b);
      hash ^= hash >>> 13;
    }
    const slot = (hash & (BITMAP_BITS - 1)) >>> 5;
    setBits += (~bitmap[slot] >>> hash) & 1;
    bitmap[slot] |= 1 << hash;
  }
  const estimate = -BITMAP_BITS * Math.log1p(-setBits / BITMAP_BITS);
  return Math.min(arena.length / words, Math.round(estimate));
};
