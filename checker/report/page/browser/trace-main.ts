// Renders the trace in #data as three parts: a header with the verdict, a diagram, and a panel with
// the selected step's details. This file connects them to the keyboard, the URL and the window.

import { isWitnessRun } from "../../witness-run.ts";
import { applyPatch } from "../values.ts";
import { hideTooltip } from "./arrows.ts";
import { createDiagram } from "./diagram.ts";
import { el, readPageData } from "./dom.ts";
import { createExplorePanel } from "./explore-panel.ts";
import { createHeader } from "./header.ts";
import { createHelpDialog } from "./help.ts";
import { findPreviousRow, findRow, getRowSize } from "./rows.ts";
import { createStepPanel } from "./step-panel.ts";

const data = readPageData<"trace">();
const last = data.steps.length - 1;

// Each state shares its unchanged parts with the previous one.
const states = [data.initial];
for (let i = 1; i <= last; i++) states.push(applyPatch(states[i - 1], data.steps[i].patch));
// A tick without a row shows no change, so the last of its row shows the changes of all.
for (let i = 1; i <= last; i++) if (getRowSize(data, i) === 0) states[i] = states[i - 1];

/** The panel of enabled steps, which only the explore page has. */
const explorer = data.explore && createExplorePanel(data.explore, data.facts, states[last]);
const help = createHelpDialog(explorer !== undefined);
const header = createHeader(data, () => help.showModal());

// The diagram

const phone = matchMedia("(max-width: 960px)");

const diagram = createDiagram(data, states, (step) => select(step));
const run = el(
  "section",
  { class: isWitnessRun(data) ? "run good-run" : "run", "aria-label": "The trace" },
  diagram.nodes,
  explorer?.panel,
);
/** The width for which the diagram was drawn. */
let drawnWidth = 0;
const draw = () => {
  const { classList } = document.body;
  classList.remove("crowded");
  classList.toggle("crowded", diagram.isCrowdedAt(run.clientWidth));
  drawnWidth = run.clientWidth;
  diagram.draw(drawnWidth, phone.matches ? 0 : run.clientHeight - 150);
};

// The selected step

/** The room on each side of a step's dot that its state and its messages usually need. */
const LANE_MARGIN = 120;

let selected = last;
const stepPanel = createStepPanel(data, states, (step) => select(step), explorer);

const select = (step: number, url: "replace" | "keep" = "replace"): void => {
  selected = findRow(data, Math.max(0, Math.min(last, step)));
  diagram.highlight(selected);
  if (url === "replace") updateUrl();
  scrollToSelection();
  if (!isFirst || !phone.matches) scrollSideways();
  stepPanel.showStep(selected);
  hideTooltip();
};

const updateUrl = () => {
  try {
    history.replaceState(null, "", `#step-${selected}`);
  } catch {
    // A sandboxed frame may forbid this. The URL then does not track the selection.
  }
};

/** Scrolls vertically, just far enough to show the selected step. */
const scrollToSelection = () => {
  if (isFirst && phone.matches) return;
  const row = diagram.rows[selected];
  const [box, frame] = [row.getBoundingClientRect(), run.getBoundingClientRect()];
  // Leave room for the headings and a row above, and for the verdict below the last row.
  const top = frame.top + 80;
  const bottom = frame.bottom - (selected === last ? 110 : 36);
  if (box.top < top) run.scrollTop += box.top - top;
  else if (box.bottom > bottom) run.scrollTop += box.bottom - bottom;
  if (explorer === undefined || selected < last) return;
  // Show as much of the enabled steps as possible while the last step stays visible.
  const below = explorer.panel.getBoundingClientRect().bottom - frame.bottom;
  const above = row.getBoundingClientRect().top - top;
  if (below > 0 && above > 0) run.scrollTop += Math.min(below, above);
};

/** Moves the selected step up, so that the steps after it are visible, and the one before it. */
const scrollToFollowingSteps = () => {
  const [heads] = diagram.nodes;
  const previous = findPreviousRow(data, selected);
  const row = diagram.rows[previous];
  if (previous === 0) run.scrollTop = 0;
  else run.scrollTop += row.getBoundingClientRect().top - heads.getBoundingClientRect().bottom;
};

/** In a diagram that is wider than the window, scrolls to the selected step and what it changed. */
const scrollSideways = () => {
  const findBoxes = (selector: string) =>
    Array.from(run.querySelectorAll(selector), (node) => node.getBoundingClientRect());
  const [dot] = findBoxes(".lanes .chosen > :last-child");
  if (dot === undefined) return;
  const boxes = [dot, ...findBoxes(`.cell[data-step="${selected}"], .lanes .near`)];
  const edge = run.getBoundingClientRect().left;
  const rightmost = Math.max(...boxes.map(({ right }) => right), dot.right + LANE_MARGIN);
  // If not all of it fits, the process that takes the step matters most.
  run.scrollLeft += Math.min(rightmost - edge - run.clientWidth, dot.left - LANE_MARGIN - edge);
};

const MAX_ALIGNING_SCROLL = 120;

/** Scrolls a little, so that the page does not open with a row half hidden under the headings. */
const alignTopRow = () => {
  const [heads] = diagram.nodes;
  const edge = heads.getBoundingClientRect().bottom;
  const boxes = diagram.rows.map((row) => row.getBoundingClientRect());
  const cut = boxes.findIndex(({ top, bottom }) => top < edge - 1 && bottom > edge + 1);
  if (cut < 0 || cut >= selected) return;
  // Showing the whole row is best, if the line below the selected step stays visible.
  const roomBelow = run.getBoundingClientRect().bottom - boxes[selected].bottom - 40;
  const hiddenHeight = Math.ceil(edge - boxes[cut].top);
  if (hiddenHeight <= roomBelow) {
    run.scrollTop -= hiddenHeight;
    return;
  }
  const distance = Math.ceil(boxes[cut].bottom - edge);
  // A tall row, such as that of a step with several messages, is worth seeing even in part.
  if (distance > MAX_ALIGNING_SCROLL) return;
  // Without the padding, the end of the page could stop the scrolling short.
  run.style.paddingBottom = `${distance}px`;
  run.scrollTop += distance;
};

// The keyboard, the URL and the window

document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || help.open) return;
  if (event.target instanceof HTMLInputElement) return;
  if (event.key === "Escape") return hideTooltip();
  if (event.key === "?") return help.showModal();
  const url = explorer?.urlForKey(event.key);
  if (url !== undefined) {
    event.preventDefault();
    location.assign(url);
    return;
  }
  // The arrow keys scroll the details while those have the focus. j and k always change the step.
  const { activeElement } = document;
  const isInDetail = stepPanel.element.contains(activeElement) && !activeElement!.closest("nav");
  const [next, previous] = [selected + 1, findPreviousRow(data, selected)];
  const to = {
    j: next,
    k: previous,
    ...(!isInDetail && {
      ArrowDown: next,
      ArrowRight: next,
      ArrowUp: previous,
      ArrowLeft: previous,
      Home: 0,
      End: last,
    }),
  }[event.key];
  if (to !== undefined) {
    event.preventDefault();
    select(to);
  } else if (event.key === "s") {
    stepPanel.toggleFullState();
  }
});

const fromUrl = () => /^#step-(\d+)$/.exec(location.hash)?.[1];
addEventListener("hashchange", () => fromUrl() !== undefined && select(Number(fromUrl()), "keep"));
const arrange = () => (phone.matches ? run : document.body).prepend(header);
document.body.classList.toggle("has-columns", diagram.hasColumns);
document.body.append(run, stepPanel.element, help);
arrange();
phone.addEventListener("change", arrange);
draw();
// The first drawing may have added a scroll bar.
const redraw = () => run.clientWidth !== drawnWidth && draw();
redraw();
// Drawing may resize the observed element, which must not happen in the observer's own callback.
new ResizeObserver(() => requestAnimationFrame(redraw)).observe(run);
// On a phone, start at the header and not at the last step.
let isFirst = fromUrl() === undefined;
select(Number(fromUrl() ?? data.facts.openingStep ?? last), "keep");
if (isFirst && selected < last && !phone.matches) scrollToFollowingSteps();
if (!phone.matches) alignTopRow();
isFirst = false;
