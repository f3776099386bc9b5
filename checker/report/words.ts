/** A name as words: `commitNeedsAll` reads "commit needs all". */
export const splitIntoWords = (name: string): string =>
  name
    .replace(/([a-z0-9])([A-Z])/g, "$1 $2")
    .replace(/[-_]+/g, " ")
    .toLowerCase();

/** A count with its noun: "1 state", "2 states". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;

/** The first names of a long list, and how many more there are. */
export const formatList = (names: readonly string[], most = 8): string =>
  names.length <= most
    ? names.join(", ")
    : `${names.slice(0, most).join(", ")} and ${names.length - most} more`;
