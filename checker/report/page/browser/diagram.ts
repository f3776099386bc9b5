// Draws a trace with a row for each step, a lane for each process and a column for each shared
// variable. A trace with messages is a sequence diagram, with its steps listed on the left and
// the state of each process in boxes on its lane. A trace without is a race diagram, in which the
// steps are written in the lanes.

import type { StepEvent } from "../../trace-events.ts";
import { isWitnessRun } from "../../witness-run.ts";
import type { State, TraceData } from "../page-data.ts";
import { formatAction } from "../values.ts";
import type { ArrowHandler } from "./arrows.ts";
import { listCulprits } from "./captions.ts";
import { drawCanvas } from "./diagram-canvas.ts";
import { buildContent, isFault, labelStep } from "./diagram-content.ts";
import { type Attributes, type Child, el, svg } from "./dom.ts";
import { fitDiagram, layOutInView } from "./fit-diagram.ts";
import {
  countWrappedLines,
  LANE_INSET,
  type Layout,
  LINE_HEIGHT,
  layOut,
  type SizedTrack,
} from "./layout.ts";
import { createLegend } from "./legend.ts";
import { formatRepetitions, formatRowNumber, getRowSize } from "./rows.ts";

export interface Diagram {
  readonly nodes: readonly HTMLElement[];
  readonly rows: readonly HTMLElement[];
  readonly hasColumns: boolean;
  /** Whether it has to fold lanes or squeeze texts at this width. */
  isCrowdedAt(width: number): boolean;
  draw(width: number, freeHeight: number): void;
  highlight(step: number): void;
}

interface PlacedTrack extends SizedTrack {
  readonly left: number;
  /** The CSS classes of its texts. */
  readonly kind: string;
}

const HEADING_LINE_HEIGHT = 16;

/** Sets lengths in pixels. The page's security policy forbids `style` attributes. */
const place = <E extends ElementCSSInlineStyle>(
  node: E,
  lengths: Readonly<Record<string, number>>,
): E => {
  for (const [name, length] of Object.entries(lengths)) node.style.setProperty(name, `${length}px`);
  return node;
};

const createRow = (data: TraceData, step: number, select: (step: number) => void) =>
  el(
    "li",
    {
      role: "option",
      id: `step-${step}`,
      "aria-selected": "false",
      "aria-label": `${formatRowNumber(data, step)} ${step === 0 ? "initially" : (data.steps[step].title ?? formatAction(data.steps[step]))}${formatRepetitions(data, step)}`,
      hidden: getRowSize(data, step) === 0,
      class: isFault(data.facts.steps[step]) && "fault",
      click: () => select(step),
    },
    el(
      "span",
      {},
      el("span", { class: "number" }, formatRowNumber(data, step)),
      el(
        "span",
        { class: "caption" },
        el(
          "span",
          { class: "name" },
          labelStep(data, step)[0],
          step > 0 && el("i", {}, labelStep(data, step)[1]),
        ),
        data.annotations?.notes[step] &&
          el("span", { class: "note" }, data.annotations.notes[step]),
      ),
    ),
  );

const sizeRows = (
  rows: readonly HTMLElement[],
  { width, left, gutter, heights, tops, y, nameLines }: Layout,
) =>
  rows.forEach((row, step) => {
    // The step's number and name are level with its dot.
    place(row, { width, "--row": heights[step], "--line": 2 * Math.floor(y(step) - tops[step]) });
    row.classList.toggle("laneless", step > 0 && nameLines?.[step] === 0);
    place(row.querySelector("span")!, { width: left });
    place(row.querySelector<HTMLElement>(".number")!, { width: gutter });
  });

const describeEnding = (data: TraceData): Child => {
  const { loop, kind, why, property, steps, facts } = data;
  if (isWitnessRun(data))
    return `${property} ${data.annotations === undefined ? "is reached" : "holds"} here`;
  if (loop === steps.length - 1) return "stays in this state forever";
  if (loop !== undefined)
    return [
      "repeats forever from ",
      el("a", { href: `#step-${loop + 1}` }, `step ${loop + 1}`),
      facts.loopDuration !== undefined && `, ${facts.loopDuration} later each time`,
    ];
  if (facts.hasTimeStopped) return "time has stopped";
  if (kind === "deadlock") return why?.waiting ? "no run can finish" : "no action is enabled";
  if (why?.error !== undefined) return "an error occurs here";
  if (why?.rising !== undefined)
    return `the run is shown up to here, and ${property} is not decided`;
  return kind !== undefined && `${property} is violated here`;
};

const createEnding = (data: TraceData) => {
  const isWrong = !isWitnessRun(data) && (data.kind ?? data.why?.error) !== undefined;
  const [outcome, ending] = [data.annotations?.outcome, describeEnding(data)];
  return el(
    "div",
    { class: isWrong ? "end wrong" : "end good" },
    outcome === undefined ? ending : [outcome, ending !== false && el("small", {}, ending)],
  );
};

const describeIdle = (names: readonly string[]) =>
  names.length === 0 ? "" : `Not drawn, because they take no part: ${names.join(", ")}.`;

/** Lists the lanes and then the columns, each with the left edge of its texts. */
const listTracks = (
  { lanes, columns, left, columnsLeft, x }: Layout,
  isRace: boolean,
): PlacedTrack[] => {
  let next = columnsLeft;
  return [
    ...lanes.map((lane, i) =>
      isRace
        ? { ...lane, left: left + x(i) + LANE_INSET - 8, kind: "lane-text" }
        : { ...lane, left: left + x(i) - lane.width / 2, kind: "lane-text centered" },
    ),
    ...columns.map((column) => {
      next += column.width;
      return { ...column, left: next - column.width, kind: "variable" };
    }),
  ];
};

const createHeading = (
  { name, left, width, kind, reads }: PlacedTrack,
  culprits: ReadonlySet<string>,
) => {
  const isVariable = kind === "variable";
  const isWrong = isVariable ? reads.length > 0 : culprits.has(name);
  // A long name may break after a dot, or before a capital or its number.
  const words = name.split(/(?<=\.)|(?=[A-Z])|(?<=\D)(?=\d+$)/);
  const heading = el(
    "span",
    { title: name, class: isWrong ? `${kind} wrong` : kind },
    words.map((word) => [word, el("wbr")]),
  );
  return place(heading, { left, width });
};

const createLines = (lines: readonly string[], attributes: Attributes) =>
  el(
    "div",
    attributes,
    lines.map((line) => el("code", {}, line)),
  );

/** Writes the state boxes of a lane in a sequence diagram. */
const createStateBoxes = (
  lane: number,
  layout: Layout,
  events: readonly StepEvent[],
  actorLanes: readonly number[],
) => {
  const { name, cells } = layout.lanes[lane];
  const boxes = cells.flatMap((lines, step) => {
    const box = layout.getStateBox(step, lane);
    if (box === undefined) return [];
    const [left, top, right, bottom] = box;
    const nameLines = actorLanes[step] === lane ? (layout.nameLines?.[step] ?? 0) : 0;
    const node = el(
      "div",
      { class: isFault(events[step]) ? "cell box fault" : "cell box", "data-step": step },
      lines.map((line, i) => el("code", { class: i < nameLines && "name" }, line)),
    );
    return [place(node, { left, top, width: right - left, height: bottom - top })];
  });
  return place(el("div", { class: "track", "data-name": name }, boxes), { left: layout.left });
};

/** Writes the texts of a column, or of a lane in a race diagram. */
const createTrack = (
  { name, cells, left, width, kind }: PlacedTrack,
  { tops, heights, height, y }: Layout,
  isRace: boolean,
  events: readonly StepEvent[],
  isActor: (step: number) => boolean,
) => {
  const nodes = cells.flatMap((lines, step) => {
    if (lines.length === 0) return [];
    const isStep = kind !== "variable" && step > 0 && isActor(step);
    const classes = ["cell", isStep && "action", isStep && isFault(events[step]) && "fault"];
    const cell = createLines(lines, {
      class: classes.filter(Boolean).join(" "),
      "data-step": step,
    });
    // In a sequence diagram, the first line is level with the step's dot.
    const top = isRace ? tops[step] : Math.floor(y(step) - LINE_HEIGHT / 2);
    return [place(cell, { top, height: isRace ? heights[step] : lines.length * LINE_HEIGHT })];
  });
  return place(el("div", { class: `track ${kind}`, "data-name": name }, nodes), {
    left,
    width,
    height,
  });
};

/** Repeats below each lane and column the values that the violated property read there. */
const fillReads = (
  footer: HTMLElement,
  tracks: readonly PlacedTrack[],
  culprits: ReadonlySet<string>,
) => {
  const read = tracks.filter(({ reads }) => reads.length > 0);
  const hasCulprit = read.some(({ name }) => culprits.has(name));
  const lines = Math.max(0, ...read.map(({ reads }) => reads.length));
  footer.replaceChildren(
    ...read.map(({ name, reads, left, width, kind }) => {
      const isBystander = hasCulprit && kind !== "variable" && !culprits.has(name);
      const classes = `cell ${kind}${isBystander ? " bystander" : ""}`;
      return place(createLines(reads, { class: classes }), { left, width });
    }),
  );
  place(footer, { height: lines === 0 ? 0 : lines * LINE_HEIGHT + 12 });
};

/** `select(step)` is called when the reader chooses a step. */
export const createDiagram = (
  data: TraceData,
  states: readonly State[],
  select: (step: number) => void,
): Diagram => {
  const whole = buildContent(data, states);
  const crowded = buildContent(data, states, true);
  const culprits = listCulprits(data);
  const events = data.facts.steps;
  const rows = data.steps.map((_, step) => createRow(data, step, select));
  const list = el("ol", { role: "listbox", tabindex: 0, "aria-label": "Steps of the trace" }, rows);
  const heads = el("div", { class: "heads" });
  const canvas = svg("svg", { class: "lanes" });
  const texts = el("div", { class: "tracks" });
  const band = el("div", { class: "band" });
  const footer = el("div", { class: "reads" });
  const idleNote = el("p", { class: "idle" });
  const body = el(
    "div",
    { class: whole.isRace ? "steps race" : "steps" },
    list,
    canvas,
    texts,
    band,
  );
  let layout: Layout;
  let marks: SVGElement[][] = [];
  let selected = rows.length - 1;

  const followArrow: ArrowHandler = ({ message, step }, isByKeyboard) => {
    select(selected === step ? message.sent : step);
    if (isByKeyboard) list.focus();
  };
  const markSelection = (isOn: boolean) => {
    rows[selected].setAttribute("aria-selected", String(isOn));
    for (const node of marks[selected]) {
      const isMessage = node.classList.contains("message");
      node.classList.toggle(isMessage ? "near" : "chosen", isOn);
      if (isMessage) node.setAttribute("tabindex", isOn ? "0" : "-1");
    }
  };
  const highlight = (step: number) => {
    markSelection(false);
    selected = step;
    markSelection(true);
    list.setAttribute("aria-activedescendant", `step-${step}`);
    place(band, { top: layout.tops[step], height: layout.heights[step] });
  };
  const draw = (width: number, freeHeight: number) => {
    // A picture is as wide as it needs to be.
    const fitted = data.annotations
      ? { content: whole, layout: layOut(whole, width, freeHeight) }
      : fitDiagram(whole, crowded, width, freeHeight);
    const { content } = fitted;
    layout = fitted.layout;
    idleNote.textContent = describeIdle(content.idleProcesses);
    idleNote.hidden = content.idleProcesses.length === 0;
    sizeRows(rows, layout);
    for (const node of [heads, band, footer]) place(node, { width: layout.width });
    const tracks = listTracks(layout, content.isRace);
    const headingLines = tracks.map(({ name, width }) =>
      countWrappedLines(name, "heading", width - 12),
    );
    place(heads, { height: Math.max(2, ...headingLines) * HEADING_LINE_HEIGHT + 8 });
    heads.replaceChildren(...tracks.map((track) => createHeading(track, culprits)));
    texts.replaceChildren(
      ...tracks.map((track, i) =>
        content.isRace || track.kind === "variable"
          ? createTrack(
              track,
              layout,
              content.isRace,
              events,
              (step) => content.getLane(events[step].by) === i,
            )
          : createStateBoxes(i, layout, events, content.actorLanes),
      ),
    );
    body.classList.toggle("narrow", layout.nameLines !== undefined);
    fillReads(footer, tracks, culprits);
    const scene = { ...content, data, layout };
    const drawn = drawCanvas(scene, followArrow);
    place(canvas, { left: layout.left, width: layout.canvasWidth, height: layout.height });
    canvas.replaceChildren(...drawn.nodes);
    marks = drawn.marks;
    highlight(selected);
  };
  return {
    nodes: [heads, body, footer, createEnding(data), idleNote, createLegend(data, whole)],
    rows,
    hasColumns: whole.columns.length > 0,
    isCrowdedAt: (width) => !data.annotations && layOutInView(whole, width, 0).width > width,
    draw,
    highlight,
  };
};
