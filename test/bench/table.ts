/** Formats rows as columns. The first is aligned left, and the others right. */
export const formatTable = (rows: readonly (readonly string[])[]): string => {
  const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => row[column].length)));
  const align = (text: string, column: number) =>
    column === 0 ? text.padEnd(widths[0]) : text.padStart(widths[column]);
  return rows.map((row) => row.map(align).join("   ").trimEnd()).join("\n");
};

/** Formats 28700000 as `28.7 M`, and a billion or more as `4.8e21`. */
export const abbreviate = (figure: number): string => {
  if (figure >= 1e9) return figure.toExponential(1).replace("+", "");
  if (figure >= 1e6) return `${(figure / 1e6).toFixed(1)} M`;
  if (figure >= 1e3) return `${(figure / 1e3).toFixed(1)} k`;
  return figure.toFixed(0);
};
