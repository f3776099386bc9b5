// The text of a canonicaliser: of all ways to exchange ids those that put the columns in order, and of what they lead to the least.

import type { ScalarSchema } from "../../../model/schema/schema.ts";
import type { BitField } from "../state/encoding/bit-fields.ts";
import type { SymmetricIds } from "./id-values.ts";
import { BitsLeaf, type LeafGroup, listFieldBits, listLeafBits } from "./leaves.ts";
import { groupShifts, type PermutationPlan, type Shift } from "./permuter.ts";

// The bits of a state that are about one id alone, in the same order for all ids of a domain: its column.

export interface Columns {
  /** By id of the domain: the numbers of its bits. */
  readonly bits: readonly (readonly number[])[];
  /** Whether the state says nothing of its ids but what stands in their columns: then to sort these is to exchange them. */
  readonly isSortable: boolean;
}

/** The columns of a domain; `isAmid` tells whether what they hold may also depend on ids of other domains. */
export const findColumns = (
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
  domain: ScalarSchema,
  isAmid: boolean,
): Columns => {
  const first = symmetric.first(domain)!;
  const isOwn = (id: number) => id >= first && id < first + domain.values.length;
  const bits = domain.values.map((): number[] => []);
  let isAll = true;
  /** The one id of the domain to which these lead, or which is among those that stand there. */
  const ownerOf = (keys: readonly number[], ids: Iterable<number>): number | undefined => {
    const all = [...keys, ...ids];
    const own = all.filter(isOwn);
    if (own.length > 1) isAll = false;
    return own.length === 1 && (isAmid || all.length === 1) ? own[0] : undefined;
  };
  for (const { leaves } of places) {
    for (const { leaf, keys } of leaves) {
      if (leaf instanceof BitsLeaf) {
        // The members of the other ids are found from those of the first.
        for (const [rank, value] of leaf.all().entries()) {
          const owner = ownerOf(keys, value.ids);
          if (owner === undefined) continue;
          if (keys.includes(owner)) bits[owner - first].push(leaf.firstBit + rank);
          else if (owner === first) {
            for (let i = 0; i < bits.length; i++) {
              const images = createTransposition(symmetric, first, first + i);
              bits[i].push(leaf.firstBit + leaf.values.image(value, images).ranks[0]);
            }
          }
        }
      } else {
        if (leaf.values.holdsAny(domain)) isAll = false;
        const owner = ownerOf(keys, []);
        const isIts = isAmid ? !leaf.values.holdsAny(domain) : !leaf.values.mentionsAny;
        if (owner !== undefined && isIts) bits[owner - first].push(...listLeafBits(leaf));
      }
    }
  }
  // In the order of the first id's bits, so that those which lie side by side are read as one.
  const order = bits[0].map((_, i) => i).sort((one, other) => bits[0][one] - bits[0][other]);
  return { bits: bits.map((own) => order.map((i) => own[i])), isSortable: isAll };
};

const createTransposition = (symmetric: SymmetricIds, one: number, other: number): Int32Array => {
  const images = Int32Array.from(symmetric.domainOf, (_, id) => id);
  [images[one], images[other]] = [other, one];
  return images;
};

// The text of what exchanges ids in a state's words.

const emitFieldRead = ({ word, shift, width }: BitField): string =>
  `(W[${word}] >>> ${shift}) & ${2 ** width - 1}`;

/** Writes into `M` the words in `W` with ids exchanged. */
export const emitPermutation = (
  { bits, renamed, moved }: PermutationPlan,
  words: number,
  nth: number,
): string => {
  const going = [...bits].filter(([from, to]) => from !== to);
  const kept = new Array<number>(words).fill(-1);
  const arriving = [
    ...going.map(([, to]) => to),
    ...renamed.flatMap(({ to }) => listFieldBits(to)),
    ...moved.flatMap(({ to }) => listLeafBits(to)),
  ];
  for (const bit of arriving) kept[bit >>> 5] &= ~(1 << (bit & 31));
  const shifts = groupShifts(going);
  const lines = kept.map((mask, word) => {
    const own = mask === -1 ? `W[${word}]` : `(W[${word}] & ${mask})`;
    const coming = shifts.filter(({ to }) => to === word);
    return `M[${word}] = ${own}${coming.length === 0 ? "" : ` | ${emitUnion(coming, (from) => `W[${from}]`)}`};`;
  });
  const renames = renamed.flatMap(({ from, to, where }, i) => {
    if (from.width === 0) return [];
    const isThere =
      where === undefined ? "" : `if ((${emitFieldRead(where.length)}) >= ${where.atLeast}) `;
    return [
      `${isThere}M[${to.word}] |= RANKS[${nth}][${i}][${emitFieldRead(from)}] << ${to.shift};`,
    ];
  });
  const moves = moved.map(
    (_, i) => `MOVED[${nth}][${i}].from.move(W, MOVED[${nth}][${i}].to, M, IMAGES[${nth}]);`,
  );
  return [...lines, ...renames, ...moves].join("\n    ");
};

/** What the texts of these exchanges refer to. */
export const collectBindings = (
  exchanges: readonly PermutationPlan[],
): readonly [ranks: unknown, moved: unknown, images: unknown] => [
  exchanges.map(({ renamed }) => renamed.map(({ ranks }) => Int32Array.from(ranks))),
  exchanges.map(({ moved }) => moved),
  exchanges.map(({ images }) => images),
];

export const emitShift = (source: string, { mask, distance }: Shift): string => {
  const bits = mask === -1 ? source : `${source} & ${mask}`;
  if (distance === 0) return `(${bits})`;
  return distance > 0 ? `(${bits}) << ${distance}` : `(${bits}) >>> ${-distance}`;
};

export const emitUnion = (shifts: readonly Shift[], source: (from: number) => string): string =>
  shifts.length === 0
    ? "0"
    : shifts.map((shift) => emitShift(source(shift.from), shift)).join(" | ");

/** By id of a domain, the numbers of the bits of its column. */
type ColumnBits = readonly (readonly number[])[];

/** Bits of a column in one number, few enough for its sign to play no part. */
const COLUMN_BITS = 31;

/** Pairs to be put in order, one after the other: Batcher's odd-even merge sort, for any number of items. */
export const buildSortingNetwork = (items: number): (readonly [number, number])[] => {
  const pairs: [number, number][] = [];
  for (let p = 1; p < items; p *= 2)
    for (let k = p; k >= 1; k = Math.floor(k / 2))
      for (let j = k % p; j + k < items; j += 2 * k)
        for (let i = 0; i < Math.min(k, items - j - k); i++)
          if (Math.floor((i + j) / (p * 2)) === Math.floor((i + j + k) / (p * 2)))
            pairs.push([i + j, i + j + k]);
  return pairs;
};

/** Loads the columns of the words in `from` into variables of their own. */
const emitLoad = (bits: ColumnBits, from: string, name: string): string =>
  bits
    .flatMap((owned, id) =>
      splitColumn(owned).map((part, i) => {
        const shifts = groupShifts(part.map((bit, place) => [bit, place]));
        return `let ${name}${id}_${i} = ${emitUnion(shifts, (word) => `${from}[${word}]`)};`;
      }),
    )
    .join("\n    ");

const splitColumn = (owned: readonly number[]): (readonly number[])[] =>
  Array.from({ length: Math.ceil(owned.length / COLUMN_BITS) }, (_, part) =>
    owned.slice(part * COLUMN_BITS, (part + 1) * COLUMN_BITS),
  );

/** Whether the one column is greater. */
const emitIsGreater = (
  name: string,
  parts: number,
  one: number,
  other: number,
  part = 0,
): string => {
  const [a, b] = [`${name}${one}_${part}`, `${name}${other}_${part}`];
  return part === parts - 1
    ? `${a} > ${b}`
    : `${a} > ${b} || (${a} === ${b} && (${emitIsGreater(name, parts, one, other, part + 1)}))`;
};

/** Sorts the columns of the words in `X`. */
const emitSort = (bits: ColumnBits): string => {
  const parts = bits.length === 0 ? 0 : splitColumn(bits[0]).length;
  if (parts === 0) return "";
  const swap = (one: number, other: number) =>
    Array.from({ length: parts }, (_, part) => {
      const [a, b] = [`c${one}_${part}`, `c${other}_${part}`];
      return `t = ${a}; ${a} = ${b}; ${b} = t;`;
    }).join(" ");
  const sort = buildSortingNetwork(bits.length).map(
    ([one, other]) => `if (${emitIsGreater("c", parts, one, other)}) { ${swap(one, other)} }`,
  );
  return [emitLoad(bits, "X", "c"), "let t = 0;", ...sort, ...emitStore(bits)].join("\n    ");
};

const emitStore = (bits: ColumnBits): string[] => {
  const words = new Map<number, { own: number; texts: string[] }>();
  bits.forEach((owned, id) => {
    splitColumn(owned).forEach((part, i) => {
      for (const shift of groupShifts(part.map((bit, place) => [place, bit]))) {
        const word = words.get(shift.to) ?? { own: 0, texts: [] };
        word.texts.push(emitShift(`c${id}_${i}`, shift));
        words.set(shift.to, word);
      }
      for (const bit of part) words.get(bit >>> 5)!.own |= 1 << (bit & 31);
    });
  });
  return [...words].map(
    ([word, { own, texts }]) => `X[${word}] = (X[${word}] & ${~own}) | ${texts.join(" | ")};`,
  );
};

/** Whether an exchange puts the columns of a domain in order, which are named after it. */
const emitOrderTests = (
  { images }: PermutationPlan,
  { name, first, bits }: PruningColumns,
): string[] => {
  const parts = splitColumn(bits[0]).length;
  if (parts === 0) return [];
  const at = bits.map((_, place) => images.indexOf(first + place) - first);
  return at.slice(1).map((id, i) => `!(${emitIsGreater(name, parts, at[i], id)})`);
};

/** The columns of ids that are exchanged: where they differ, they leave one order alone. */
export interface PruningColumns {
  readonly name: string;
  readonly first: number;
  readonly bits: ColumnBits;
}
/** What a canonicaliser is made of: the columns that are sorted, every exchange of the other ids, the first of which is none, and their columns. */
export interface SortingPlan {
  readonly words: number;
  readonly sorted: ColumnBits;
  readonly permutations: readonly PermutationPlan[];
  readonly pruning: readonly PruningColumns[];
}

/** Puts the least of the states that exchanges lead to, the columns of each sorted, in a state's place. */
export const compileCanonicalizer = ({
  words,
  sorted,
  permutations: exchanges,
  pruning: told,
}: SortingPlan): ((W: Int32Array) => void) => {
  const tries = exchanges.map((exchange, nth) => {
    const conditions = told.flatMap((one) => emitOrderTests(exchange, one));
    return `if (${conditions.join(" && ") || "true"}) {
      exchange${nth}(W, M); sort(M);
      if (L === undefined || isLess(M, L)) { const free = L ?? TWO; L = M; M = free; }
    }`;
  });
  const put =
    exchanges.length === 1
      ? "sort(W);"
      : `let M = ONE, L;
    ${told.map(({ bits, name }) => emitLoad(bits, "W", name)).join("\n    ")}
    ${tries.join("\n    ")}
    for (let i = 0; i < ${words}; i++) W[i] = L[i];`;
  const text = `"use strict";
  const ONE = new Int32Array(${words}), TWO = new Int32Array(${words});
  function sort(X) {
    ${emitSort(sorted)}
  }
  function isLess(one, other) {
    for (let i = 0; i < ${words}; i++) if (one[i] !== other[i]) return one[i] < other[i];
    return false;
  }
  ${exchanges.map((exchange, nth) => `function exchange${nth}(W, M) {\n    ${emitPermutation(exchange, words, nth)}\n  }`).join("\n  ")}
  return (W) => {
    ${put}
  };`;
  return new Function("RANKS", "MOVED", "IMAGES", text)(...collectBindings(exchanges)) as (
    W: Int32Array,
  ) => void;
};
