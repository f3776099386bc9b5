/** Lines with their cells below each other. Those of the columns in `right` end below each other. */
export const formatColumns = (
  lines: readonly (readonly string[])[],
  right: readonly number[],
): string => {
  const widths = (lines[0] ?? []).map((_, i) =>
    lines.reduce((width, cells) => Math.max(width, cells[i].length), 0),
  );
  return lines
    .map((cells) =>
      cells
        .map((cell, i) => (right.includes(i) ? cell.padStart(widths[i]) : cell.padEnd(widths[i])))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
};
