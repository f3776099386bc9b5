// Tells which steps have a row. Ticks in a row share the row of the last one (../fold-ticks.ts),
// and so do a node's call to its store and the return.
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

export const findPreviousRow = (data: TraceData, row: number): number => {
  let previous = Math.max(0, row - 1);
  while (getRowSize(data, previous) === 0) previous--;
  return previous;
};

/** For example: `4–8`, or `3` for a single step. */
export const formatRowNumber = (data: TraceData, step: number): string => {
  const size = getRowSize(data, step);
  return size > 1 ? `${step - size + 1}–${step}` : String(step);
};

/** For example: `, 3 times`. It is empty for a single step, and for the row of a call to a store. */
export const formatRepetitions = (data: TraceData, step: number): string => {
  const size = getRowSize(data, step);
  return size > 1 && data.facts.hasFoldedTicks ? `, ${size} times` : "";
};
