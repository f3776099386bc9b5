/** The known names most similar to an unknown word, best first: at most three. */
export const findNearestNames = (word: string, names: readonly string[]): string[] =>
  [...new Set(names)]
    .map((name) => ({ name, far: getEditDistance(word.toLowerCase(), name.toLowerCase()) }))
    .filter(({ name, far }) => far <= Math.max(2, Math.ceil(Math.max(word.length, name.length) / 3)) || name.includes(word))
    .sort((one, other) => one.far - other.far)
    .slice(0, 3)
    .map(({ name }) => name);

/** "did you mean …? The actions are …", to follow a semicolon. */
export const suggestion = (word: string, names: readonly string[], kind: string): string => {
  const close = findNearestNames(word, names);
  const all = [...new Set(names)];
  const known =
    all.length > 1
      ? `he ${kind} are ${all.join(", ")}.`
      : all.length === 1
        ? `he only ${kind.slice(0, -1)} is ${all[0]}.`
        : `here are no ${kind}.`;
  return close.length > 0 ? `did you mean ${close.join(" or ")}? T${known}` : `t${known}`;
};

/** The number of letters to insert, delete or replace (Levenshtein). */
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
