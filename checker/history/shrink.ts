// As little of a history as is still wrong: whoever reads it should look at nothing that was right.

/** Leaves out groups, many at a time at first. `isWrong` must hold of all of them together. */
export const shrink = <G>(
  groups: readonly G[],
  isWrong: (left: readonly G[]) => boolean,
): readonly G[] => {
  let left = groups;
  for (let size = Math.ceil(left.length / 2); size >= 1; ) {
    const before = left.length;
    for (let i = 0; i < left.length; ) {
      const fewer = left.toSpliced(i, size);
      if (fewer.length > 0 && isWrong(fewer)) left = fewer;
      else i += size;
    }
    if (size === 1 && left.length === before) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return left;
};
