// Renders the results in #data: the properties, the coverage, and the graphs of small instances.

import type { ActionData, ConditionData, PropertyData, ResultData } from "../page-data.ts";
import { type Child, code, el, readPageData } from "./dom.ts";
import { type GraphView, renderStateGraph } from "./graph.ts";

const { results } = readPageData<"results">();
const formatCount = (n: number, noun: string) =>
  `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;
const detail = el("section", { class: "step", tabindex: 0, "aria-label": "The selected state" });
const table = (heads: readonly string[], rows: Child) =>
  el(
    "table",
    { class: "wide" },
    el(
      "thead",
      {},
      el(
        "tr",
        {},
        heads.map((head) => el("th", { scope: "col" }, head)),
      ),
    ),
    el("tbody", {}, rows),
  );

const formatVerdict = ({
  verdict,
  kind,
  after = 0,
}: Pick<PropertyData, "verdict" | "kind" | "after">) => {
  if (kind !== "witness" || verdict !== "verified") return verdict;
  return after === 0 ? "reached initially" : `reached after ${formatCount(after, "step")}`;
};

const propertyRow =
  (isAsExpected: boolean) =>
  ({ name, says, at, ...property }: PropertyData) =>
    el(
      "tr",
      {},
      el("th", { scope: "row" }, code(name)),
      el(
        "td",
        { class: !isAsExpected && property.verdict !== "verified" && "wrong" },
        formatVerdict(property),
      ),
      el("td", {}, says, at !== undefined && el("small", {}, code(at))),
    );

const conditionText = ({ name, refused, neverFalse }: ConditionData) =>
  el(
    "div",
    { class: neverFalse && "fault" },
    code(name),
    neverFalse
      ? " was never false"
      : refused !== undefined && ` disabled ${formatCount(refused, "step")}`,
  );

const actionRow = ({ name, environment, taken, conditions }: ActionData) =>
  el(
    "tr",
    {},
    el("th", { scope: "row" }, code(name), environment && el("small", {}, "environment")),
    el(
      "td",
      { class: taken === 0 ? "number fault" : "number" },
      taken === 0 ? "never" : taken.toLocaleString("en"),
    ),
    el("td", {}, conditions.map(conditionText)),
  );

const graphs: GraphView[] = [];
const section = (result: ResultData) => {
  const {
    target,
    mutant,
    verdict,
    expected,
    isAsExpected,
    states,
    depth,
    message,
    properties,
    actions,
    notes,
  } = result;
  const steps = actions.reduce((sum, { taken }) => sum + taken, 0);
  const graph = result.graph && renderStateGraph(result.graph, result, detail);
  if (graph) graphs.push(graph);
  return el(
    "section",
    { class: "result", "aria-label": target },
    results.length > 1 && el("h2", { class: !isAsExpected && "wrong" }, `${target}: ${verdict}`),
    mutant !== undefined && el("p", {}, `Mutant “${mutant}”`),
    el(
      "p",
      {},
      `${formatCount(states, "state")}, ${formatCount(steps, "step")} taken, at most ${formatCount(Math.max(0, depth - 1), "step")} from the start. `,
      !isAsExpected && `Expected: ${expected}. `,
      message,
    ),
    el("h3", {}, "Properties"),
    table(["property", "verdict", ""], properties.map(propertyRow(isAsExpected))),
    el("h3", {}, "Actions"),
    table(["action", "taken", "guard conditions"], actions.map(actionRow)),
    notes.length > 0 && [
      el("h3", {}, "What the check did not exercise"),
      el(
        "table",
        { class: "wide" },
        notes.map(([title, text]) =>
          el("tr", {}, el("th", { scope: "row" }, title), el("td", {}, text)),
        ),
      ),
    ],
    graph !== undefined && [
      el("h3", {}, "States"),
      el(
        "p",
        {},
        "Each line is a step. Steps lead downward unless the line is bent. Select a state to see its values and a path to it.",
      ),
      graph.frame,
    ],
  );
};

const [first] = results;
const headline = () => {
  if (results.length > 1) {
    const good = results.filter(({ isAsExpected }) => isAsExpected).length;
    return `${good} of ${results.length} targets have the expected result.`;
  }
  if (first.verdict === "verified") return "Every property holds.";
  return [el("span", { class: "wrong" }, first.verdict), "."];
};

const header = el(
  "header",
  {},
  el("p", {}, results.length === 1 ? first.target : "quorate check"),
  el("h1", {}, headline()),
);
const all = el("main", { class: "results", tabindex: 0 }, results.map(section));
document.body.classList.add("report");
document.body.append(header, all);
if (graphs.length === 0) {
  document.body.classList.add("single");
} else {
  document.body.append(detail);
  // Keys go to the graph whose state is shown.
  let current = graphs[0];
  for (const graph of graphs) graph.frame.addEventListener("click", () => (current = graph), true);
  current.select(0);
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (current.handleKey(event.key)) event.preventDefault();
  });
}
