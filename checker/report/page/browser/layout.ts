// The geometry of the diagram of a trace: where its rows, lanes and columns are.

import { breakLongWords, type Track, wrapLines } from "./captions.ts";
import type { Sending, TransferGroup } from "./messages.ts";

export type Box = readonly [left: number, top: number, right: number, bottom: number];

/** The texts of a diagram, which do not depend on the size of the window. */
export interface DiagramContent {
  readonly isRace: boolean;
  /** Whether some steps repeat forever. None does if the run stays in its last state. */
  readonly hasLoop: boolean;
  readonly lanes: readonly Track[];
  readonly columns: readonly Track[];
  readonly stepNumbers: readonly string[];
  readonly stepNames: readonly string[];
  /** False for each tick that the row of a later one stands for. It takes no room. */
  readonly hasRow: readonly boolean[];
  /** The note on each step, or "". */
  readonly notes: readonly string[];
  /** The messages that each step puts into a network. */
  readonly sendings: readonly (readonly Sending[])[];
  /** The messages that are sent and received within each step. */
  readonly transfers: readonly (readonly TransferGroup[])[];
  /** The processes that have no lane. */
  readonly idleProcesses: readonly string[];
  /** The lane of each step's dot in a sequence diagram, or -1 if it has none. */
  readonly actorLanes: readonly number[];
  /** Returns the index of a lane, or -1 if the value names none. */
  readonly getLane: (name: unknown) => number;
}

/** How tightly the texts are set. */
export interface Density {
  /** The lengths of lines to try, in characters, until the diagram fits the window. */
  readonly lineLengths: readonly number[];
  /** A longer word is broken, so that one value cannot make its lane wider than a window. */
  readonly maxWordLength: number;
  readonly minLaneWidth: number;
  /** Whether a sequence diagram lists its steps on the left, or else names them in their lanes. */
  readonly listsSteps: boolean;
}

export const SPACIOUS: Density = {
  lineLengths: [36, 30, 26, 22, 18],
  maxWordLength: 40,
  minLaneWidth: 100,
  listsSteps: true,
};

export interface SizedTrack extends Track {
  readonly width: number;
}

interface HorizontalLayout {
  /** The width of the step numbers. */
  readonly gutter: number;
  /** Where the lanes start. `x` is relative to this. */
  readonly left: number;
  /** Breaks the label of a message into lines. */
  readonly wrapLabel: (text: string) => string[];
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
  readonly heights: readonly number[];
  readonly tops: readonly number[];
  readonly height: number;
  readonly rowAt: (y: number) => number;
  readonly y: (step: number) => number;
  /** The height of each arrow within a step. The first is level with the dot. */
  readonly transferYs: readonly (readonly number[])[];
}

/** A message's label. It has a place of its own, so that no other text can cover or crowd it. */
export interface Label {
  readonly lines: readonly string[];
  readonly box: Box;
}

/** All lengths are in pixels. */
export interface Layout extends HorizontalLayout, VerticalLayout {
  readonly canvasWidth: number;
  readonly columnsLeft: number;
  readonly width: number;
  /** The box below a dot of a sequence diagram, which shows the process's new state. */
  readonly getStateBox: (step: number, lane: number) => Box | undefined;
  /** For each of `sendings`: its label, below the sender's state. */
  readonly sendingLabels: readonly (readonly Label[])[];
  /** For each of `transfers`: its label, above the arrow and next to the sender. */
  readonly transferLabels: readonly (readonly Label[])[];
}

const MONOSPACE = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';
const FONTS = {
  code: `11.5px ${MONOSPACE}`,
  name: `12.5px ${MONOSPACE}`,
  note: '13px system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", sans-serif',
  heading: "600 14px system-ui",
};
/** A narrower window has no room for a list of the steps. */
const PHONE_WIDTH = 600;
export const LINE_HEIGHT = 14;
const MIN_ROW_HEIGHT = 30;
const MAX_STRETCHED_ROW_HEIGHT = 46;
const MAX_STRETCHED_LANE_WIDTH = 240;
/** The list of steps wraps at this width, unless the lanes leave it more. */
const STEP_LIST_WIDTH = 230;
const STEP_LINE_HEIGHT = 17;
/** The space between the boxes of neighbouring lanes, in which arrows can pass them. */
export const CHANNEL_WIDTH = 32;
const COLUMN_PADDING = 16;
/** The text of a listed step may reach this far into the padding of its column. */
const STEP_LIST_OVERHANG = 2;
/** A lane or a column of a race takes at most this much of the width that is left over. */
const MAX_TRACK_STRETCH = 48;
/** The space above and below the text of a row together. */
const ROW_PADDING = 8;
/** The space below the last box of a row. */
const ROW_BOTTOM_GAP = 6;

/** The gutter has room for the longest number of a row, and this padding. */
const GUTTER_PADDING = 32;
const PHONE_GUTTER_PADDING = 20;
const DIGIT_WIDTH = 8;
/** The space on the right of the lanes. A loop needs more, for the arrow that leads back. */
const SEQUENCE_MARGIN = 12;
const LOOP_MARGIN = 40;

/** A line of one pixel is sharp only if it runs through the middle of the pixels. */
const HALF_PIXEL = 0.5;

/** The space between a state box's text and its border, on both sides together. */
const BOX_PADDING = 8;
/** The same above and below the text. */
const BOX_VERTICAL_PADDING = 5;
/** In a row with state boxes: the distance from its top to the dots, and from them to the boxes. */
const DOT_OFFSET = 9;
const BOX_OFFSET = 8;
const BOX_GAP = 3;

/** For the label of an arrow within a step: the space between it and both lanes' lines together. */
const TRANSFER_LABEL_MARGIN = 16;
/** The height that each such arrow needs beside its label, and the part of it below the label. */
const TRANSFER_SPACING = 6;
const TRANSFER_LABEL_GAP = 2;

/** The distance from the left edge of a lane to its line, if its labels are all on the right. */
export const LANE_INSET = 12;
/** The line stands this far to the left of that, so that its dots do not touch the labels. */
const LANE_LINE_SHIFT = 4;

const context = document.createElement("canvas").getContext("2d")!;

/** A crowded diagram is laid out many times, with the same texts. */
const measuredWidths = new Map<string, number>();

export const measure = (text: string, font: keyof typeof FONTS): number => {
  const key = `${font} ${text}`;
  if (!measuredWidths.has(key)) {
    context.font = FONTS[font];
    measuredWidths.set(key, context.measureText(text).width);
  }
  return measuredWidths.get(key)!;
};

const maxOf = (numbers: readonly number[]) => numbers.reduce((a, b) => Math.max(a, b), 0);

const sumOf = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

export const measureLines = (lines: readonly string[]): number =>
  maxOf(lines.map((line) => measure(line, "code")));

/** Counts the lines that the browser needs at most for a text that it wraps itself. */
export const countWrappedLines = (
  text: string,
  font: keyof typeof FONTS,
  width: number,
): number => {
  let [lines, used] = [0, Number.POSITIVE_INFINITY];
  for (const word of text.split(/\s+/).filter(Boolean)) {
    const length = measure(word, font);
    used += measure(" ", font) + length;
    if (used <= width) continue;
    lines += Math.ceil(length / width);
    used = length % width;
  }
  return lines;
};

/** Returns the start of each of several adjacent sizes, followed by the end of the last. */
const accumulate = (sizes: readonly number[]) => {
  const starts = [0];
  for (const size of sizes) starts.push(starts.at(-1)! + size);
  return starts;
};

type Wrapper = (texts: readonly string[]) => string[];

/** Returns a function that wraps texts for each length of lines. */
const listWrappers = ({ lineLengths, maxWordLength }: Density): Wrapper[] =>
  lineLengths.map(
    (lineLength) => (texts) =>
      wrapLines(
        texts.map((text) => breakLongWords(text, maxWordLength)),
        lineLength,
      ),
  );

/** Wraps the texts of a lane or a column, and measures the width that they need. */
const fitTexts = ({ name, cells, reads }: Track, wrap: Wrapper): SizedTrack => {
  const wrapped = { name, cells: cells.map(wrap), reads: wrap(reads) };
  // A heading can break at a space or after a dot.
  const words = wrap([name]).flatMap((line) => line.split(/ |(?<=\.)/));
  const heading = maxOf(words.map((word) => measure(word, "heading")));
  const text = measureLines([...wrapped.cells.flat(), ...wrapped.reads]);
  const width = Math.max(Math.min(heading, MAX_STRETCHED_LANE_WIDTH), text);
  return { ...wrapped, width: Math.ceil(width) + COLUMN_PADDING };
};

/** Finds the longest lines with which the lanes or columns fit, or else wraps them the most. */
const fitAll = (tracks: readonly Track[], room: number, density: Density) => {
  let fitted: SizedTrack[] = [];
  for (const wrap of listWrappers(density)) {
    fitted = tracks.map((track) => fitTexts(track, wrap));
    if (sumOf(fitted.map(({ width }) => width)) <= room) break;
  }
  return fitted;
};

/** Without messages, each lane is as wide as its labels, which replace the list of steps. */
const layOutRace = (
  { lanes, columns, notes }: DiagramContent,
  gutter: number,
  room: number,
  density: Density,
): HorizontalLayout => {
  const left = gutter + (notes.some(Boolean) ? STEP_LIST_WIDTH : 0);
  const available = room - left - lanes.length * LANE_INSET;
  const fitted = fitAll([...lanes, ...columns], available, density);
  const spare = Math.max(0, available - sumOf(fitted.map(({ width }) => width)));
  const extra = Math.floor(Math.min(MAX_TRACK_STRETCH, spare / fitted.length));
  const tracks = fitted.map((track) => ({ ...track, width: track.width + extra }));
  const ownLanes = tracks.slice(0, lanes.length);
  const starts = accumulate(ownLanes.map(({ width }) => width + LANE_INSET));
  return {
    gutter,
    left,
    wrapLabel: (text) => [text],
    lanes: ownLanes,
    columns: tracks.slice(lanes.length),
    lanesWidth: starts.at(-1)!,
    x: (lane) => starts[lane] + LANE_INSET - LANE_LINE_SHIFT + HALF_PIXEL,
  };
};

const measureBox = (lines: readonly string[]) => Math.ceil(measureLines(lines)) + BOX_PADDING;

/** Returns the lane next to the sender in the direction of its arrow. The label is between the two. */
const findNeighbour = ({ from, to }: TransferGroup) => from + Math.sign(to[0] - from);

/** Wraps the texts of a sequence diagram's lanes, and makes each lane wide enough for all of them. */
const fitLanes = (
  { lanes, sendings, transfers }: DiagramContent,
  wrap: Wrapper,
  minWidth: number,
  names: (lane: number, step: number) => readonly string[],
): SizedTrack[] => {
  const measureLabel = (text: string) => measureBox(wrap([text]));
  const fitted = lanes.map((track, lane) => {
    const { cells, width, ...rest } = fitTexts(track, wrap);
    const named = cells.map((lines, step) => [...names(lane, step), ...lines]);
    const sent = sendings.flat().filter(({ from }) => from === lane);
    const boxes = [...named.map(measureBox), ...sent.map(({ label }) => measureLabel(label))];
    const needed = Math.max(minWidth, width, maxOf(boxes) + CHANNEL_WIDTH);
    return { ...rest, cells: named, width: needed };
  });
  for (const transfer of transfers.flat()) {
    const pair = [fitted[transfer.from], fitted[findNeighbour(transfer)]];
    const lacking =
      measureLabel(transfer.label) + TRANSFER_LABEL_MARGIN - (pair[0].width + pair[1].width) / 2;
    for (const lane of pair) lane.width += Math.max(0, Math.ceil(lacking));
  }
  return fitted;
};

/** With messages, the steps are listed on the left if there is room. What does not fit scrolls. */
const layOutSequence = (
  content: DiagramContent,
  gutter: number,
  room: number,
  density: Density,
): HorizontalLayout => {
  const { stepNames, actorLanes, notes } = content;
  const isNarrow = room < PHONE_WIDTH || !density.listsSteps;
  const sumWidths = (tracks: readonly SizedTrack[]) => sumOf(tracks.map(({ width }) => width));
  const longest = maxOf([
    ...stepNames.map((name) => measure(name, "name")),
    ...notes.map((note) => Math.min(STEP_LIST_WIDTH, measure(note, "note"))),
  ]);
  const wanted = isNarrow ? 0 : Math.ceil(longest) + COLUMN_PADDING;
  const least = Math.min(wanted, STEP_LIST_WIDTH);
  const fitWith = (wrap: Wrapper) => {
    const names = stepNames.map((name, step) =>
      isNarrow && actorLanes[step] >= 0 ? wrap([name]) : [],
    );
    const lanes = fitLanes(content, wrap, density.minLaneWidth, (lane, step) =>
      actorLanes[step] === lane ? names[step] : [],
    );
    const columns = content.columns.map((column) => fitTexts(column, wrap));
    const spare = room - gutter - least - sumWidths(lanes) - sumWidths(columns);
    return { wrap, names, lanes, columns, spare };
  };
  const [widest, ...narrower] = listWrappers(density);
  let fitted = fitWith(widest);
  for (const wrap of narrower) if (fitted.spare < 0) fitted = fitWith(wrap);
  // Long step names, such as SQL, get the room that is left, and the lanes get the rest.
  const spare = Math.max(0, fitted.spare);
  const forNames = Math.min(spare, wanted - least);
  const extra = Math.floor((spare - forNames) / fitted.lanes.length);
  const lanes = fitted.lanes.map((lane) => ({
    ...lane,
    width: Math.max(lane.width, Math.min(MAX_STRETCHED_LANE_WIDTH, lane.width + extra)),
  }));
  const starts = accumulate(lanes.map(({ width }) => width));
  return {
    gutter,
    left: gutter + least + forNames,
    wrapLabel: (text) => fitted.wrap([text]),
    ...(isNarrow && { nameLines: fitted.names.map(({ length }) => length) }),
    lanes,
    columns: fitted.columns,
    lanesWidth: starts.at(-1)!,
    x: (lane) => Math.round(starts[lane] + lanes[lane].width / 2) + HALF_PIXEL,
  };
};

const countLines = (tracks: readonly Track[], step: number) =>
  maxOf(tracks.map(({ cells }) => cells[step]?.length ?? 0));

const getBoxHeight = (lines: number) => lines * LINE_HEIGHT + BOX_VERTICAL_PADDING;

/** Lists the lines of each box below a lane's dot: the new state, and then each sent message. */
const listBoxes = (
  { sendings }: DiagramContent,
  { lanes, wrapLabel }: HorizontalLayout,
  step: number,
  lane: number,
) => [
  lanes[lane].cells[step],
  ...sendings[step].filter(({ from }) => from === lane).map(({ label }) => wrapLabel(label)),
];

/** Returns the distance from the first of some stacked boxes to each, and to their end. */
const stackBoxes = (boxes: readonly (readonly string[])[]) =>
  accumulate(boxes.map(({ length }) => (length === 0 ? 0 : getBoxHeight(length) + BOX_GAP)));

/** Measures a row: its height, and the distance from its top to its dot and to each of its arrows. */
const measureRow = (content: DiagramContent, across: HorizontalLayout, step: number) => {
  const { isRace, stepNames, notes, transfers } = content;
  const { lanes, columns, nameLines, left, gutter, wrapLabel } = across;
  const listWidth = left - gutter - COLUMN_PADDING + STEP_LIST_OVERHANG;
  const isListed = !isRace && nameLines === undefined;
  const listLines =
    (isListed ? countWrappedLines(stepNames[step], "name", listWidth) : 0) +
    countWrappedLines(notes[step], "note", listWidth);
  const cellsHeight = countLines(isRace ? [...lanes, ...columns] : columns, step) * LINE_HEIGHT;
  const textHeight = Math.max(cellsHeight, listLines * STEP_LINE_HEIGHT) + ROW_PADDING;
  if (isRace) return { height: textHeight, arrows: [] };
  const arrows = accumulate(
    transfers[step].map(({ label }) => getBoxHeight(wrapLabel(label).length) + TRANSFER_SPACING),
  ).slice(1);
  const dot = arrows[0] ?? DOT_OFFSET;
  const stacks = lanes.map((_, lane) => stackBoxes(listBoxes(content, across, step, lane)).at(-1)!);
  // On a narrow screen, a step that belongs to no lane has its name below its line.
  const boxes = Math.max(...stacks, nameLines === undefined ? 0 : getBoxHeight(1));
  const height = Math.max(
    dot - DOT_OFFSET + textHeight,
    (arrows.at(-1) ?? dot) + BOX_OFFSET + boxes + ROW_BOTTOM_GAP,
  );
  return { height, dot, arrows };
};

/** Makes each row tall enough for its texts. Short traces get taller rows. */
const layOutRows = (
  content: DiagramContent,
  across: HorizontalLayout,
  freeHeight: number,
): VerticalLayout => {
  const rows = content.stepNames.map((_, step) => measureRow(content, across, step));
  const stretch = (least: number) =>
    rows.map(({ height }, step) => (content.hasRow[step] ? Math.max(least, height) : 0));
  let minHeight = MAX_STRETCHED_ROW_HEIGHT;
  while (minHeight > MIN_ROW_HEIGHT && sumOf(stretch(minHeight)) > freeHeight) minHeight--;
  const heights = stretch(minHeight);
  const tops = accumulate(heights);
  const rowAt = (y: number) => {
    let [low, high] = [0, rows.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (tops[middle] <= y) low = middle;
      else high = middle - 1;
    }
    return low;
  };
  const y = (step: number) =>
    tops[step] + (rows[step].dot ?? Math.floor(heights[step] / 2)) + HALF_PIXEL;
  const transferYs = rows.map(({ arrows }, step) =>
    arrows.map((down) => tops[step] + down + HALF_PIXEL),
  );
  return { heights, tops, height: tops[rows.length], rowAt, y, transferYs };
};

const createBox = (lines: readonly string[], x: number, top: number): Box => {
  const half = Math.ceil(measureBox(lines) / 2) + HALF_PIXEL;
  return [x - half, top, x + half, top + getBoxHeight(lines.length)];
};

export const layOut = (
  content: DiagramContent,
  width: number,
  freeHeight: number,
  density: Density = SPACIOUS,
): Layout => {
  const { isRace, hasLoop, stepNumbers } = content;
  const padding = width < PHONE_WIDTH ? PHONE_GUTTER_PADDING : GUTTER_PADDING;
  const gutter = padding + maxOf(stepNumbers.map(({ length }) => length)) * DIGIT_WIDTH;
  const margin = hasLoop ? LOOP_MARGIN : isRace ? 0 : SEQUENCE_MARGIN;
  const across = (isRace ? layOutRace : layOutSequence)(content, gutter, width - margin, density);
  const columnsLeft = across.left + across.lanesWidth + margin;
  const rows = layOutRows(content, across, freeHeight);
  const { x, wrapLabel } = across;
  const placeBox = (step: number, lane: number, index: number): Label => {
    const boxes = listBoxes(content, across, step, lane);
    const top = (rows.transferYs[step].at(-1) ?? rows.y(step)) + BOX_OFFSET - HALF_PIXEL;
    const lines = boxes[index];
    return { lines, box: createBox(lines, x(lane), top + stackBoxes(boxes)[index]) };
  };
  const getStateBox = (step: number, lane: number): Box | undefined =>
    isRace || !across.lanes[lane]?.cells[step].length ? undefined : placeBox(step, lane, 0).box;
  const sendingLabels = content.sendings.map((sendings, step) =>
    sendings.map(({ from }, i) =>
      placeBox(step, from, sendings.slice(0, i + 1).filter((one) => one.from === from).length),
    ),
  );
  const transferLabels = content.transfers.map((transfers, step) =>
    transfers.map((transfer, i) => {
      const lines = wrapLabel(transfer.label);
      const top = rows.transferYs[step][i] - getBoxHeight(lines.length) - TRANSFER_LABEL_GAP;
      return {
        lines,
        box: createBox(lines, (x(transfer.from) + x(findNeighbour(transfer))) / 2, top),
      };
    }),
  );
  return {
    ...across,
    ...rows,
    getStateBox,
    sendingLabels,
    transferLabels,
    canvasWidth: across.lanesWidth + margin,
    columnsLeft,
    width: Math.max(width, columnsLeft + sumOf(across.columns.map((column) => column.width))),
  };
};
