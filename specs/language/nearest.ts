// Suggests corrections for misspelled names in error messages.

/** Returns up to three names that are similar to an unknown word, best first. */
export const findNearestNames = (word: string, names: readonly string[]): string[] =>
  [...new Set(names)]
    .map((name) => ({ name, distance: getEditDistance(word.toLowerCase(), name.toLowerCase()) }))
    .filter(
      ({ name, distance }) => distance <= Math.max(2, Math.ceil(Math.max(word.length, name.length) / 3)) || name.includes(word),
    )
    .sort((one, other) => one.distance - other.distance)
    .slice(0, 3)
    .map(({ name }) => name);

/** Returns text such as "did you mean …? The actions are …", to follow a semicolon. `kind` is a plural noun. */
export const suggestion = (word: string, names: readonly string[], kind: string): string => {
  const similar = findNearestNames(word, names);
  const available = describeNames([...new Set(names)], kind);
  if (similar.length === 0) return available;
  return `did you mean ${similar.join(" or ")}? ${available[0].toUpperCase()}${available.slice(1)}`;
};

const describeNames = (names: readonly string[], kind: string): string => {
  if (names.length === 0) return `there are no ${kind}.`;
  if (names.length === 1) return `the only ${kind.slice(0, -1)} is ${names[0]}.`;
  return `the ${kind} are ${names.join(", ")}.`;
};

/** Returns the Levenshtein distance: the number of letters to insert, delete or replace. */
const getEditDistance = (one: string, other: string): number => {
  let row = Array.from({ length: other.length + 1 }, (_, i) => i);
  for (let i = 0; i < one.length; i++) {
    const next = [i + 1];
    for (let k = 0; k < other.length; k++) {
      next.push(Math.min(row[k] + (one[i] === other[k] ? 0 : 1), row[k + 1] + 1, next[k] + 1));
    }
    row = next;
  }
  return row[other.length];
};
