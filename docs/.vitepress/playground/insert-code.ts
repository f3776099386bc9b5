export type Insertion = readonly [offset: number, code: string];

/** Insertions at the same offset keep their order. */
export const insertCode = (text: string, insertions: readonly Insertion[]): string => {
  const sorted = insertions.toSorted(([a], [b]) => a - b);
  const pieces = sorted.map(
    ([offset, code], i) => text.slice(sorted[i - 1]?.[0] ?? 0, offset) + code,
  );
  return pieces.join("") + text.slice(sorted.at(-1)?.[0] ?? 0);
};
