// Draws the SVG layer of a diagram: the lanes, the steps, and the arrows.

import type { StepEvent } from "../../trace-events.ts";
import type { TraceData } from "../page-data.ts";
import { type ArrowHandler, drawArrow, drawLabel, drawTransfer } from "./arrows.ts";
import { learnsOfBreak, listParticipants } from "./diagram-content.ts";
import { svg } from "./dom.ts";
import type { Box, DiagramContent, Layout } from "./layout.ts";
import { Router } from "./routes.ts";

interface Scene extends DiagramContent {
  readonly data: TraceData;
  readonly layout: Layout;
}

const drawRing = (cx: number, cy: number) => svg("circle", { class: "ring", cx, cy, r: 4 });

/** Draws a step that belongs to no lane as a line across all of them. */
const drawGlobalEvent = ({ data, getLane, layout: { x, y, lanes } }: Scene, step: number) => {
  const { also = [], environment } = data.facts.steps[step];
  // For a network partition, the arguments may name the processes on one side.
  const named = [...also, ...Object.values(data.steps[step].args).flat()];
  const affected = [...new Set(named.map(getLane))].filter((lane) => lane >= 0);
  return svg(
    "g",
    { class: environment && "outside" },
    svg("path", {
      class: "tie",
      "stroke-dasharray": environment ? "6 4" : "1 4",
      d: `M${x(0) - 16} ${y(step)}H${x(lanes.length - 1) + 16}`,
    }),
    affected.map((lane) => drawRing(x(lane), y(step))),
  );
};

/** Two slashes, as on a line that is interrupted. */
export const drawBreakMark = (cx: number, cy: number): SVGElement =>
  svg("path", { class: "mark", d: `M${cx - 6} ${cy}l12 -5M${cx - 6} ${cy + 5}l12 -5` });

const drawSymbol = (event: StepEvent, cx: number, cy: number) => {
  const patch = svg("rect", { class: "patch", x: cx - 7, y: cy - 7, width: 14, height: 14 });
  if (event.fault === "crashes" || event.fault === "restarts")
    return [patch, svg("path", { class: "mark", d: `M${cx - 5} ${cy - 5}l10 10m0 -10l-10 10` })];
  if (learnsOfBreak(event)) return [patch, drawBreakMark(cx, cy)];
  return svg("circle", { class: "dot", cx, cy, r: 4 });
};

/** Draws a symbol on the acting process, and a ring on each other one that changes. */
const drawEvent = (scene: Scene, step: number) => {
  const { data, getLane, isRace, layout, transfers } = scene;
  const event = data.facts.steps[step];
  const { by, environment } = event;
  if (by === undefined && !isRace) return drawGlobalEvent(scene, step);
  const xs = listParticipants(event)
    .map(getLane)
    .filter((lane) => lane >= 0)
    .map(layout.x);
  const [[cx, ...changed], cy] = [xs, layout.y(step)];
  // The arrows of a step already show which other processes it involves.
  const others = transfers[step].length > 0 ? [] : changed;
  // In a race diagram, the tie would strike through the labels.
  const isTied = others.length > 0 && !isRace;
  const lastY = layout.transferYs[step].at(-1) ?? cy;
  return svg(
    "g",
    { class: environment && "outside" },
    isTied && svg("path", { class: "tie", d: `M${Math.min(...xs)} ${cy}H${Math.max(...xs)}` }),
    lastY > cy && svg("path", { class: "tie during", d: `M${cx} ${cy}V${lastY}` }),
    others.map((x) => drawRing(x, cy)),
    drawSymbol(event, cx, cy),
  );
};

/** Draws the lanes, which are dashed from a crash to the recovery. */
const drawLanes = ({ data: { facts }, getLane, layout: { lanes, x, y, height } }: Scene) => [
  ...lanes.map((_, lane) => svg("path", { class: "lane", d: `M${x(lane)} ${y(0)}V${height}` })),
  ...facts.steps.flatMap(({ by, fault }, step) => {
    if (fault !== "crashes" || by === undefined) return [];
    const recovery = facts.steps.findIndex(
      (later, i) => i > step && later.by === by && later.fault === "recovers",
    );
    const d = `M${x(getLane(by))} ${y(step)}V${recovery < 0 ? height : y(recovery)}`;
    return [svg("path", { class: "down", d })];
  }),
];

/** Draws an arrow from the end of a loop, or of the round that a rising run repeats, back to its start. */
const drawLoop = ({ data, hasLoop, layout: { canvasWidth, tops, height } }: Scene) => {
  if (!hasLoop) return [];
  const [first, last] = data.why?.rising?.example ?? [data.loop! + 1, data.steps.length - 1];
  const right = canvasWidth - 14;
  const [top, bottom] = [
    tops[first] + 4.5,
    (last + 1 < data.steps.length ? tops[last + 1] : height) - 0.5,
  ];
  return [
    svg("path", { class: "loop", d: `M${right - 17} ${bottom}H${right}V${top}H${right - 10}` }),
    svg("path", { class: "loop head", d: `M${right - 17} ${top}l9 -4v8z` }),
  ];
};

/** Returns the nodes in drawing order, and for each step those that its selection highlights. */
export const drawCanvas = (
  scene: Scene,
  followArrow: ArrowHandler,
): { nodes: SVGElement[]; marks: SVGElement[][] } => {
  const { data, getLane, hasRow, isRace, layout, sendings, transfers } = scene;
  const events = data.facts.steps;
  const marks = events.map((): SVGElement[] => []);
  const labels = events.map((_, step) => [
    ...layout.sendingLabels[step],
    ...layout.transferLabels[step],
  ]);
  const obstacles = events.map((event, step) => {
    if (!hasRow[step]) return [];
    const lanes = listParticipants(event)
      .map(getLane)
      .filter((lane) => lane >= 0);
    const y = layout.y(step);
    const dots = lanes.map(layout.x).map((x): Box => [x - 6, y - 6, x + 6, y + 6]);
    const boxes = layout.lanes
      .map((_, lane) => layout.getStateBox(step, lane))
      .filter((box) => box !== undefined);
    return [...dots, ...boxes, ...labels[step].map(({ box }) => box)];
  });
  const drawnSteps = [...events.keys()].filter(
    (step) => step > 0 && hasRow[step] && (isRace || events[step].fault !== "loses"),
  );
  for (const step of drawnSteps) marks[step].push(drawEvent(scene, step));
  const eventNodes = marks.flat();
  const router = new Router(layout, obstacles);
  const arrowNodes = sendings.flatMap((ofStep, sent) =>
    ofStep.flatMap(({ from, arrows }, i) =>
      arrows.map((arrow) => {
        const route = router.findRoute(arrow, from, layout.sendingLabels[sent][i].box);
        const node = drawArrow(arrow, route, followArrow);
        for (const step of new Set([sent, arrow.step])) marks[step].push(node);
        return node;
      }),
    ),
  );
  const transferNodes = transfers.flatMap((ofStep, step) =>
    ofStep.map((transfer, i) => drawTransfer(transfer, layout.transferYs[step][i], layout)),
  );
  const nodes = [
    ...drawLanes(scene),
    ...arrowNodes,
    ...transferNodes,
    ...labels.flat().map(drawLabel),
    ...eventNodes,
    ...drawLoop(scene),
  ];
  return { nodes, marks };
};
