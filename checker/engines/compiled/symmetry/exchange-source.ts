// The text of what exchanges ids in a state's words.
import type { BitField } from "../state/encoding/allocator.ts";
import type { PermutationPlan } from "./exchanges.ts";
import { listFieldBits, listLeafBits } from "./leaves.ts";
import { emitUnion, groupShifts } from "./shifts-source.ts";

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
