/** Returns the earlier of two span ends, where null means that the span has no end. */
export const earlierEnd = (one: string | null, other: string | null): string | null =>
  one === null || (other !== null && other < one) ? other : one;
