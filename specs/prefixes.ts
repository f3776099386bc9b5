// Helpers for comparing logs. Entries are compared by identity unless `isSame` is given.

type Same<E> = (one: E, other: E) => boolean;

/** The length of the longest prefix that two logs share. */
export const sharedLength = <E>(one: readonly E[], other: readonly E[], isSame: Same<E> = Object.is): number => {
  const most = Math.min(one.length, other.length);
  let length = 0;
  while (length < most && isSame(one[length], other[length])) length++;
  return length;
};

export const isPrefix = <E>(one: readonly E[], other: readonly E[], isSame?: Same<E>): boolean =>
  one.length === 0 || (one.length <= other.length && sharedLength(one, other, isSame) === one.length);

/** Returns whether one of the logs is a prefix of the other. */
export const agree = <E>(one: readonly E[], other: readonly E[], isSame?: Same<E>): boolean =>
  isPrefix(one, other, isSame) || isPrefix(other, one, isSame);

/** Compares lexicographically, as elections compare logs: for example by last epoch, then by length. */
export const isAtLeast = (one: readonly number[], other: readonly number[]): boolean => {
  const shared = sharedLength(one, other);
  return shared === other.length || one[shared] > other[shared];
};
