/**
 * The owner's side of range partitioning; range-table.ts is the directory's side. An owner stops
 * serving a range before the next owner takes it. It takes a range only under a newer epoch than it
 * has ever had there, so a late or duplicate message never makes it the owner again.
 *
 * Spec: specs/partitioning/range-partitioning/range-partitioning.ts, the nodes.
 */
import { overlap, type Span } from "../../transactions/two-phase-locking/lock-manager.ts";

/** The keys from `from` up to the next segment, which all have the same state and epoch. */
export interface RangeSegment {
  readonly from: string;
  /** The epoch under which the segment was last taken or given away, or 0 if it never was. */
  epoch: number;
  /**
   * `closing`: work in progress may finish, and then the segment is given away.
   * `coming`: the segment is being handed to this owner, and some of its data has arrived.
   */
  state: "served" | "closing" | "away" | "coming";
}

/** One owner's view of all keys, as sorted segments. It is plain JSON that is edited in place. */
export type OwnedRanges = RangeSegment[];

/** Returns the state of an owner that serves no keys. */
const initial = (): OwnedRanges => [{ from: "", epoch: 0, state: "away" }];

/** Ensures that a segment begins at the key. */
const splitAt = (ranges: OwnedRanges, key: string | null): void => {
  if (key === null) return;
  const index = ranges.findLastIndex(({ from }) => from <= key);
  if (ranges[index].from !== key) ranges.splice(index + 1, 0, { ...ranges[index], from: key });
};

const segmentsIn = (ranges: OwnedRanges, span: Span): RangeSegment[] =>
  ranges.filter((segment, i) =>
    overlap(span, { from: segment.from, until: ranges[i + 1]?.from ?? null }),
  );

const isolateSpan = (ranges: OwnedRanges, span: Span): RangeSegment[] => {
  splitAt(ranges, span.from);
  splitAt(ranges, span.until);
  return segmentsIn(ranges, span);
};

/** Merges adjacent segments that have the same state and epoch. */
const mergeNeighbours = (ranges: OwnedRanges): void => {
  for (let i = ranges.length - 1; i > 0; i--)
    if (ranges[i].state === ranges[i - 1].state && ranges[i].epoch === ranges[i - 1].epoch)
      ranges.splice(i, 1);
};

/** Returns the most restrictive state of the segments that the span overlaps. */
const stateOf = (ranges: OwnedRanges, span: Span): Exclude<RangeSegment["state"], "coming"> => {
  const states = segmentsIn(ranges, span).map(({ state }) => state);
  return states.includes("away") || states.includes("coming")
    ? "away"
    : states.includes("closing")
      ? "closing"
      : "served";
};

/** Whether the epoch is newer than any that the owner has had in the span. */
const isNews = (ranges: OwnedRanges, span: Span, epoch: number): boolean =>
  segmentsIn(ranges, span).every((segment) => segment.epoch < epoch);

/** Marks a span whose data is arriving, so that the data is not dropped as a leftover. */
const expect = (ranges: OwnedRanges, span: Span): void => {
  for (const segment of isolateSpan(ranges, span))
    if (segment.state === "away") segment.state = "coming";
  mergeNeighbours(ranges);
};

/** Starts serving a span, unless the epoch is outdated. */
const take = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  if (isNews(ranges, span, epoch))
    for (const segment of isolateSpan(ranges, span))
      Object.assign(segment, { epoch, state: "served" });
  mergeNeighbours(ranges);
};

/** Starts closing a span that the directory has given to another owner under this epoch. */
const close = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  for (const segment of isolateSpan(ranges, span))
    if (segment.state === "served" && segment.epoch < epoch) segment.state = "closing";
  mergeNeighbours(ranges);
};

/** Gives a closing span away. Call it once no work is in progress there. */
const leave = (ranges: OwnedRanges, span: Span, epoch: number): void => {
  for (const segment of isolateSpan(ranges, span))
    if (segment.state === "closing" && segment.epoch < epoch)
      Object.assign(segment, { epoch, state: "away" });
  mergeNeighbours(ranges);
};

/** Whether the owner gave the whole span away under this epoch, and has not got it back. */
const hasLeft = (ranges: OwnedRanges, span: Span, epoch: number): boolean =>
  segmentsIn(ranges, span).every((segment) => segment.state === "away" && segment.epoch === epoch);

/** Tracks which key ranges one owner serves while ranges move between owners. */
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
