// The geometry of the diagram of a trace: where its rows, lanes and columns are.

import { breakLongWords, type Track, wrapLines } from "./captions.ts";

export type Box = readonly [left: number, top: number, right: number, bottom: number];

/** The texts of a diagram, which do not depend on the size of the window. */
export interface DiagramContent {
  readonly isRace: boolean;
  readonly hasLoop: boolean;
  readonly lanes: readonly Track[];
  readonly columns: readonly Track[];
  readonly stepNames: readonly string[];
  /** The processes that have no lane. */
  readonly idleProcesses: readonly string[];
  /** The lane of each step's dot in a sequence diagram, or -1 if it has none. */
  readonly actorLanes: readonly number[];
  /** Returns the index of a lane, or -1 if the value names none. */
  readonly getLane: (name: unknown) => number;
}

export interface SizedTrack extends Track {
  readonly width: number;
}

interface HorizontalLayout {
  /** The width of the step numbers. */
  readonly gutter: number;
  /** Where the lanes start. `x` is relative to this. */
  readonly left: number;
  /** The distance between two lanes. Only a sequence diagram spaces them evenly. */
  readonly gap?: number;
  /**
   * Set if a sequence diagram has no room to list its steps on the left. Each name is then in the
   * box below its dot, where it takes this many lines.
   */
  readonly nameLines?: readonly number[];
  readonly lanes: readonly SizedTrack[];
  readonly columns: readonly SizedTrack[];
  readonly lanesWidth: number;
  readonly x: (lane: number) => number;
}

interface VerticalLayout {
  readonly minHeight: number;
  readonly heights: readonly number[];
  readonly tops: readonly number[];
  readonly height: number;
  readonly rowAt: (y: number) => number;
  readonly y: (step: number) => number;
}

/** All lengths are in pixels. */
export interface Layout extends HorizontalLayout, VerticalLayout {
  readonly canvasWidth: number;
  readonly columnsLeft: number;
  readonly width: number;
  /** The box below a dot of a sequence diagram, which shows the process's new state. */
  readonly getStateBox: (step: number, lane: number) => Box | undefined;
}

const MONOSPACE = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';
const FONTS = {
  code: `11.5px ${MONOSPACE}`,
  name: `12.5px ${MONOSPACE}`,
  text: "11.5px system-ui, sans-serif",
  heading: "600 14px system-ui",
};
export const LINE_HEIGHT = 14;
const MIN_ROW_HEIGHT = 30;
const MAX_STRETCHED_ROW_HEIGHT = 46;
const MAX_LINES = 6;
const MAX_TEXT_WIDTH = 280;
/** Step names may take all the room that lanes of this width leave. */
const MIN_LANE_WIDTH = 120;

/** The lengths of lines to try, in characters, until the diagram fits the window. */
const LINE_LENGTHS = [36, 26, 20, 15];
const COLUMN_PADDING = 16;

/** The space between a state box's text and its border, on both sides together. */
const BOX_PADDING = 8;
/** In a row with state boxes: the distance from its top to the dots, and from them to the boxes. */
const DOT_OFFSET = 9;
const BOX_OFFSET = 6;

/** The distance from the left edge of a lane to its line, if its labels are all on the right. */
export const LANE_INSET = 12;

const context = document.createElement("canvas").getContext("2d")!;

export const measure = (text: string, font: keyof typeof FONTS): number => {
  context.font = FONTS[font];
  return context.measureText(text).width;
};

const maxOf = (numbers: readonly number[]) => numbers.reduce((a, b) => Math.max(a, b), 0);

const sumOf = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

export const measureLines = (lines: readonly string[]): number =>
  Math.min(MAX_TEXT_WIDTH, maxOf(lines.map((line) => measure(line, "code"))));

/** Returns the start of each of several adjacent sizes, followed by the end of the last. */
const accumulate = (sizes: readonly number[]) => {
  const starts = [0];
  for (const size of sizes) starts.push(starts.at(-1)! + size);
  return starts;
};

/** Wraps each text by itself, so that a long one cannot push the next out of sight. */
const wrapEach = (texts: readonly string[], lineLength: number) =>
  texts.flatMap((text) => wrapLines([text], lineLength, MAX_LINES));

/** Wraps the texts of a lane or a column, and measures the width that they need. */
const fitTexts = ({ name, cells, reads }: Track, lineLength: number): SizedTrack => {
  const wrap = (texts: readonly string[]) =>
    reads.length > 0 ? wrapEach(texts, lineLength) : wrapLines(texts, lineLength, MAX_LINES);
  const wrapped = { name, cells: cells.map(wrap), reads: wrap(reads) };
  // A heading can break after a dot.
  const heading = maxOf(name.split(/(?<=\.)/).map((word) => measure(word, "heading")));
  const text = measureLines([...wrapped.cells.flat(), ...wrapped.reads]);
  const width = Math.max(Math.min(heading, MAX_TEXT_WIDTH), text);
  return { ...wrapped, width: Math.ceil(width) + COLUMN_PADDING };
};

/** Finds the longest lines with which the lanes or columns fit, or else wraps them the most. */
const fitAll = (tracks: readonly Track[], room: number) => {
  let fitted: SizedTrack[] = [];
  for (const lineLength of LINE_LENGTHS) {
    fitted = tracks.map((track) => fitTexts(track, lineLength));
    if (sumOf(fitted.map(({ width }) => width)) <= room) break;
  }
  return fitted;
};

/** Without messages, each lane is as wide as its labels, which replace the list of steps. */
const layOutRace = (
  { lanes, columns }: DiagramContent,
  gutter: number,
  room: number,
): HorizontalLayout => {
  const available = room - gutter - lanes.length * LANE_INSET;
  const fitted = fitAll([...lanes, ...columns], available);
  const spare = Math.max(0, available - sumOf(fitted.map(({ width }) => width)));
  const extra = Math.floor(Math.min(48, spare / fitted.length));
  const tracks = fitted.map((track) => ({ ...track, width: track.width + extra }));
  const ownLanes = tracks.slice(0, lanes.length);
  const starts = accumulate(ownLanes.map(({ width }) => width + LANE_INSET));
  return {
    gutter,
    left: gutter,
    lanes: ownLanes,
    columns: tracks.slice(lanes.length),
    lanesWidth: starts.at(-1)!,
    x: (lane) => starts[lane] + LANE_INSET - 3.5,
  };
};

/** With messages, the lanes are evenly spaced. The steps are listed on the left if there is room. */
const layOutSequence = (
  { lanes, columns, stepNames, actorLanes }: DiagramContent,
  gutter: number,
  room: number,
): HorizontalLayout => {
  const isNarrow = room < 600;
  const longest = maxOf(stepNames.map((name) => measure(name, "name")));
  const textWidth = measureLines(lanes.flatMap(({ cells }) => cells.flat())) + 2 * BOX_PADDING;
  // Long step names, such as SQL, get the room that the lanes and columns do not need. A state box
  // can wrap, and a name cannot.
  const columnsWidth = sumOf(fitAll(columns, room).map(({ width }) => width));
  const spare = room - gutter - columnsWidth - lanes.length * MIN_LANE_WIDTH;
  const left = gutter + (isNarrow ? 0 : Math.ceil(Math.min(longest + 16, Math.max(250, spare))));
  const share = (room - left) / lanes.length;
  // The columns may need scrolling, but must not squeeze the arrows or the state boxes.
  const minGap = Math.max(64, Math.min(150, share), isNarrow ? 84 : Math.min(112, textWidth));
  const fitted = fitAll(columns, room - left - minGap * lanes.length);
  const rest = room - left - sumOf(fitted.map(({ width }) => width));
  const gap = Math.floor(Math.min(240, Math.max(minGap, rest / lanes.length)));
  const lineLength = Math.floor((gap - BOX_PADDING - 2) / measure("0", "code"));
  const wrap = (texts: readonly string[]) =>
    wrapEach(
      texts.map((text) => breakLongWords(text, lineLength)),
      lineLength,
    );
  const names = stepNames.map((name, step) =>
    isNarrow && actorLanes[step] >= 0 ? wrap([name]) : [],
  );
  return {
    gutter,
    left,
    gap,
    ...(isNarrow && { nameLines: names.map(({ length }) => length) }),
    lanes: lanes.map(({ name, cells, reads }, lane) => ({
      name,
      cells: cells.map((texts, step) => [
        ...(actorLanes[step] === lane ? names[step] : []),
        ...wrap(texts),
      ]),
      reads: wrap(reads),
      width: gap,
    })),
    columns: fitted,
    lanesWidth: gap * lanes.length,
    x: (lane) => Math.round(gap * (lane + 0.5)) + 0.5,
  };
};

const countLines = (tracks: readonly Track[], step: number) =>
  maxOf(tracks.map(({ cells }) => cells[step]?.length ?? 0));

const getBoxHeight = (lines: number) => lines * LINE_HEIGHT + 5;

/** Makes each row tall enough for its texts. Short traces get taller rows. */
const layOutRows = (
  { isRace, stepNames }: DiagramContent,
  { lanes, columns, nameLines }: HorizontalLayout,
  freeHeight: number,
): VerticalLayout => {
  const count = stepNames.length;
  // On a narrow screen, a step that belongs to no lane has its name below its line.
  const boxLines = stepNames.map((_, step) =>
    isRace ? 0 : Math.max(countLines(lanes, step), nameLines === undefined ? 0 : 1),
  );
  const needed = boxLines.map((lines, step) =>
    Math.max(
      countLines([...lanes, ...columns], step) * LINE_HEIGHT + 8,
      lines === 0 ? 0 : DOT_OFFSET + BOX_OFFSET + getBoxHeight(lines) + 6,
    ),
  );
  const stretch = (least: number) => needed.map((height) => Math.max(least, height));
  let minHeight = MAX_STRETCHED_ROW_HEIGHT;
  while (minHeight > MIN_ROW_HEIGHT && sumOf(stretch(minHeight)) > freeHeight) minHeight--;
  const heights = stretch(minHeight);
  const tops = accumulate(heights);
  const rowAt = (y: number) => {
    let [low, high] = [0, count - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (tops[middle] <= y) low = middle;
      else high = middle - 1;
    }
    return low;
  };
  const y = (step: number) =>
    tops[step] + (boxLines[step] > 0 ? DOT_OFFSET : Math.floor(heights[step] / 2)) + 0.5;
  return { minHeight, heights, tops, height: tops[count], rowAt, y };
};

export const layOut = (content: DiagramContent, width: number, freeHeight: number): Layout => {
  const { isRace, hasLoop, stepNames } = content;
  const gutter = (width < 600 ? 20 : 32) + String(stepNames.length - 1).length * 8;
  const margin = hasLoop ? 40 : isRace ? 0 : 12;
  const across = (isRace ? layOutRace : layOutSequence)(content, gutter, width - margin);
  const columnsLeft = across.left + across.lanesWidth + margin;
  const rows = layOutRows(content, across, freeHeight);
  const getStateBox = (step: number, lane: number): Box | undefined => {
    const lines = across.lanes[lane]?.cells[step] ?? [];
    if (isRace || lines.length === 0) return undefined;
    const [x, top] = [across.x(lane), rows.y(step) + BOX_OFFSET - 0.5];
    const half = Math.ceil((measureLines(lines) + BOX_PADDING) / 2) + 0.5;
    return [x - half, top, x + half, top + getBoxHeight(lines.length)];
  };
  return {
    ...across,
    ...rows,
    getStateBox,
    canvasWidth: across.lanesWidth + margin,
    columnsLeft,
    width: Math.max(width, columnsLeft + sumOf(across.columns.map((column) => column.width))),
  };
};
