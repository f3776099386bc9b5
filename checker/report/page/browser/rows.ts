// Tells which steps have a row. Ticks in a row share the row of the last one (../fold-ticks.ts).
import type { TraceData } from "../page-data.ts";

/** Returns how many steps the row of this one stands for, or 0 if it has none. */
export const getRowSize = ({ facts }: TraceData, step: number): number =>
  facts.rowSizes?.[step] ?? 1;

/** Returns the step whose row shows this one. */
export const findRow = (data: TraceData, step: number): number => {
  let row = step;
  while (getRowSize(data, row) === 0) row++;
  return row;
};

export const findPreviousRow = (data: TraceData, row: number): number =>
  Math.max(0, row - getRowSize(data, row));

/** For example: `, 3 times`. It is empty for a single step. */
export const formatRepetitions = (data: TraceData, step: number): string => {
  const size = getRowSize(data, step);
  return size > 1 ? `, ${size} times` : "";
};
