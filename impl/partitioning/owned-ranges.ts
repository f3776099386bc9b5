/**
 * What an owner of ranges knows of them. It stops serving a range before the next owner takes it, and takes one only under a newer
 * epoch than it ever had there: a message that comes late or twice never makes it an owner again.
 *
 * The list is plain JSON that the functions edit in place.
 *
 * Spec: specs/partitioning/range-partitioning.ts, the nodes; `range-table.ts` is the directory's side.
 */
import { overlap, type Span } from "../transactions/lock-manager.ts";

export interface RangeSegment {
  readonly from: string;
  /** Under which it was last taken or given away; 0 if never. */
  epoch: number;
  /**
   * `closing`: whoever has begun something there may end it, and then it is given away. `coming`: it is given back, and some of its data is
   * here already.
   */
  state: "served" | "closing" | "away" | "coming";
}

/** In the order of their keys, from the empty key on. */
export type OwnedRanges = RangeSegment[];

const initial = (): OwnedRanges => [{ from: "", epoch: 0, state: "away" }];

/** Sees to it that a piece begins at the key. */
const splitAt = (ranges: OwnedRanges, key: string | null): void => {
  if (key === null) return;
  const place = ranges.findLastIndex(({ from }) => from <= key);
  if (ranges[place].from !== key) ranges.splice(place + 1, 0, { ...ranges[place], from: key });
};

const segmentsIn = (ranges: OwnedRanges, span: Span): RangeSegment[] =>
  ranges.filter((piece, i) =>
    overlap(span, { from: piece.from, until: ranges[i + 1]?.from ?? null }),
  );

const isolateSpan = (ranges: OwnedRanges, span: Span): RangeSegment[] => {
  splitAt(ranges, span.from);
  splitAt(ranges, span.until);
  return segmentsIn(ranges, span);
};

/** Joins neighbours that do not differ. */
const mergeNeighbours = (ranges: OwnedRanges): void => {
  for (let i = ranges.length - 1; i > 0; i--)
    if (ranges[i].state === ranges[i - 1].state && ranges[i].epoch === ranges[i - 1].epoch)
      ranges.splice(i, 1);
};

/** Of a span that lies in several pieces, the state that leaves the least to do there. */
const stateOf = (ranges: OwnedRanges, span: Span): Exclude<RangeSegment["state"], "coming"> => {
  const states = segmentsIn(ranges, span).map(({ state }) => state);
  return states.includes("away") || states.includes("coming")
    ? "away"
    : states.includes("closing")
      ? "closing"
      : "served";
};

/** Whether it can still take the whole span under this epoch. */
const isNews = (ranges: OwnedRanges, span: Span, epoch: number): boolean =>
  segmentsIn(ranges, span).every((piece) => piece.epoch < epoch);

/** Data of the span arrives. What is there now must not be dropped as if it were left over from before. */
const expect = (ranges: OwnedRanges, span: Span): void => {
  for (const piece of isolateSpan(ranges, span)) if (piece.state === "away") piece.state = "coming";
  mergeNeighbours(ranges);
};

const take = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  if (isNews(ranges, span, epoch))
    for (const piece of isolateSpan(ranges, span)) Object.assign(piece, { epoch, state: "served" });
  mergeNeighbours(ranges);
};

/** The directory gives the span to another owner under this epoch. */
const close = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  for (const piece of isolateSpan(ranges, span))
    if (piece.state === "served" && piece.epoch < epoch) piece.state = "closing";
  mergeNeighbours(ranges);
};

/** Nothing is left to end there. */
const leave = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  for (const piece of isolateSpan(ranges, span))
    if (piece.state === "closing" && piece.epoch < epoch)
      Object.assign(piece, { epoch, state: "away" });
  mergeNeighbours(ranges);
};

/** Whether it gave all of the span away under this epoch, and has not got it back. */
const hasLeft = (ranges: OwnedRanges, span: Span, epoch: number): boolean =>
  segmentsIn(ranges, span).every((piece) => piece.state === "away" && piece.epoch === epoch);

export const ownedRanges = {
  initial,
  stateOf,
  isNews,
  expect,
  take,
  close,
  leave,
  hasLeft,
} as const;
