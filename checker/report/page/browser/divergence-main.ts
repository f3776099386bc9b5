// Renders the divergence in #data: the reason, and the steps that led to it with a column per node.

import type { DivergenceStep } from "../page-data.ts";
import { code, el, readPageData } from "./dom.ts";

const { title, headline, reasons, facts, command, steps } = readPageData<"divergence">();
const nodes = [...new Set(steps.map(({ node }) => node))].sort();
const lines = (texts: readonly string[]) => texts.map((text) => el("div", {}, code(text)));

const renderStep = ({ number, node, text, isFault, isLast, spec, changes }: DivergenceStep) =>
  el(
    "tr",
    { class: isLast ? "wrong" : isFault && "fault" },
    el("td", { class: "number" }, String(number)),
    nodes.map((column) => el("td", {}, column === node && lines([text, ...changes]))),
    el("td", {}, isLast ? "cannot follow this step" : lines(spec)),
  );

const heads = ["Step", ...nodes.map((node) => (node ? `Node ${node}` : "Event")), "The spec"];
const table = el(
  "table",
  { class: "wide divergence" },
  el(
    "thead",
    {},
    el(
      "tr",
      {},
      heads.map((head) => el("th", { scope: "col" }, head)),
    ),
  ),
  el("tbody", {}, steps.map(renderStep)),
);
const main = el("main", { class: "results", tabindex: 0, "aria-label": "The steps" }, table);
document.body.append(
  el(
    "header",
    {},
    el("h1", {}, `${title}: `, el("span", { class: "wrong" }, headline)),
    el("pre", { class: "code reasons" }, reasons.join("\n")),
    el("p", { class: "facts" }, facts),
    command && el("details", {}, el("summary", {}, "Replay this run"), code(command)),
  ),
  main,
);
document.body.classList.add("single");
main.scrollTop = main.scrollHeight;
