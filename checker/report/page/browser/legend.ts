// The legend below a diagram. It explains only the symbols that the diagram has.

import { isWitnessRun } from "../../witness-run.ts";
import type { TraceData } from "../page-data.ts";
import { drawBreakMark } from "./diagram-canvas.ts";
import { learnsOfBreak } from "./diagram-content.ts";
import { type Child, el, svg } from "./dom.ts";
import type { DiagramContent } from "./layout.ts";

type Entry = readonly [isUsed: boolean, symbol: Child, meaning: string];

const line = (kind: string, dashes?: string) =>
  svg("path", { class: kind, "stroke-dasharray": dashes, d: "M2 9H28" });
const circle = (kind: string, cx = 15, r = 4) => svg("circle", { class: kind, cx, cy: 9, r });
const box = (kind: string, rx: number) =>
  svg("g", { class: kind }, svg("rect", { x: 2.5, y: 2.5, width: 25, height: 13, rx }));
const cross = () => svg("path", { class: "mark", d: "M10 4l10 10m0 -10l-10 10" });
const arrow = (d: string, head: string) =>
  svg("g", { class: "transfer" }, svg("path", { d }), svg("path", { class: "head", d: head }));
const byEnvironment = (symbol: Child) => svg("g", { class: "outside" }, symbol);

const listEntries = (data: TraceData, content: DiagramContent): Entry[] => {
  const { isRace, sendings, transfers } = content;
  const steps = data.facts.steps.slice(1);
  const fates = new Set(sendings.flat().flatMap(({ arrows }) => arrows.map(({ fate }) => fate)));
  const faults = new Set(steps.map(({ fault }) => fault));
  const isGlobal = steps.filter(({ by, fault }) => !isRace && !by && fault !== "loses");
  const hasCrash = faults.has("crashes") || faults.has("restarts");
  const hasState = content.lanes.some(({ cells }) => cells.some(({ length }) => length > 0));
  return [
    [true, circle("dot"), "a step; time runs downward"],
    [
      steps.some(
        ({ by, environment, fault }) =>
          environment && (!fault || fault === "recovers") && (isRace || by),
      ),
      byEnvironment(circle("dot")),
      "a step of the environment",
    ],
    [
      steps.some(({ also = [] }, i) => also.length > 0 && transfers[i + 1].length === 0),
      circle("ring"),
      "also changed by the step",
    ],
    [!isRace && hasState, box("state-box", 3), "state: initially, then what changed"],
    [fates.size > 0 || transfers.flat().length > 0, box("label", 5), "a message"],
    [fates.has("received"), arrow("M2 3L24 13", "M29 15l-10 -1l3 -6z"), "received in a later step"],
    [
      transfers.flat().length > 0,
      arrow("M2 9H24", "M29 9l-9 -3.5v7z"),
      "passed or read within one step",
    ],
    [fates.has("flying"), [line("tie", "4 3"), circle("ring", 26, 3)], "sent, but not received"],
    [hasCrash, cross(), "a crash"],
    [steps.some(learnsOfBreak), drawBreakMark(15, 9), "learns that a connection has broken"],
    [
      fates.has("lost"),
      [svg("path", { class: "mark", d: "M0 9H15" }), cross()],
      "a message is lost",
    ],
    [faults.has("crashes"), line("lane", "3 3"), "the process is down"],
    [
      isGlobal.some(({ environment }) => environment),
      byEnvironment(line("tie", "6 4")),
      "a step of the environment, at no one process",
    ],
    [
      isGlobal.some(({ environment }) => !environment),
      line("tie", "1 4"),
      "a step of no one process",
    ],
  ];
};

export const createLegend = (data: TraceData, content: DiagramContent): HTMLElement => {
  const derived = (data.facts.derived ?? []).filter((name) => !data.hidden?.includes(name));
  const hasReads = [...content.lanes, ...content.columns].some(({ reads }) => reads.length > 0);
  return el(
    "div",
    { class: "legend", role: "note", "aria-label": "Legend" },
    listEntries(data, content).map(
      ([isUsed, symbol, meaning]) =>
        isUsed &&
        el(
          "span",
          {},
          svg("svg", { width: 30, height: 18, "aria-hidden": "true" }, symbol),
          meaning,
        ),
    ),
    content.columns.length > 0 && el("span", {}, "Columns on the right: a value where it changes"),
    derived.length > 0 && el("span", {}, `Computed from the state: ${derived.join(", ")}`),
    hasReads &&
      el(
        "span",
        { class: "wrong" },
        `${isWitnessRun(data) ? "Green" : "Red"}: what the property reads in the end`,
      ),
  );
};
