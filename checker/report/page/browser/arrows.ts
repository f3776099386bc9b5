// The arrows of the messages in the diagram of a trace, with their labels and tooltips.

import type { TracedMessage } from "../../trace-events.ts";
import { formatValue, getMessageType, listMessageFields } from "../values.ts";
import { el, svg } from "./dom.ts";
import { type Label, type Layout, LINE_HEIGHT } from "./layout.ts";
import type { Arrow, TransferGroup } from "./messages.ts";
import type { Point, Route } from "./routes.ts";

export type ArrowHandler = (arrow: Arrow, isByKeyboard: boolean) => void;

/** Draws an arrow's head, which stops short of the dot that it points at. */
const drawHead = ([x1, y1]: Point, [x2, y2]: Point) => {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [vx, vy] = [(x2 - x1) / length, (y2 - y1) / length];
  const at = (back: number, side: number) =>
    `${x2 - vx * back - side * vy} ${y2 - vy * back + side * vx}`;
  return svg("path", { class: "head", d: `M${at(4, 0)}L${at(13, 3.5)}L${at(13, -3.5)}Z` });
};

const drawTip = ({ fate }: Arrow, { end, approach }: Route) => {
  const [x, y] = end;
  if (fate === "lost")
    return svg("path", { d: `M${x - 5} ${y - 5}l10 10m0 -10l-10 10`, "stroke-width": 2 });
  if (fate === "flying") return svg("circle", { class: "ring", cx: x, cy: y, r: 3 });
  return drawHead(approach, end);
};

export const drawLabel = ({ lines, box: [left, top, right, bottom] }: Label): SVGElement =>
  svg(
    "g",
    { class: "label" },
    svg("rect", { x: left, y: top, width: right - left, height: bottom - top, rx: 5 }),
    lines.map((line, i) => svg("text", { x: left + 4, y: top + (i + 1) * LINE_HEIGHT - 1 }, line)),
  );

/** Draws a message that is sent and received in one step, as a level line at the height `y`. */
export const drawTransfer = ({ from, to }: TransferGroup, y: number, { x }: Layout): SVGElement =>
  svg(
    "g",
    { class: "transfer" },
    to.map((lane) => [
      svg("path", { d: `M${x(from)} ${y}H${x(lane) - 8 * Math.sign(lane - from)}` }),
      drawHead([x(from), y], [x(lane), y]),
    ]),
  );

/** `follow(arrow, isByKeyboard)` is called when the arrow is activated. */
export const drawArrow = (arrow: Arrow, route: Route, follow: ArrowHandler): SVGElement => {
  const { message, fate } = arrow;
  const fields = listMessageFields(message).map(([name, value]) => `${name} ${formatValue(value)}`);
  return svg(
    "g",
    {
      class: fate === "lost" ? "message lost" : "message",
      role: "button",
      tabindex: -1,
      "aria-label": `${describeMessage(message)}. ${fields.join(", ")}`,
      pointerenter: (event) => showTooltip(message, event.clientX, event.clientY),
      pointerleave: hideTooltip,
      focus: ({ currentTarget }) => {
        const box = (currentTarget as Element).getBoundingClientRect();
        showTooltip(message, box.right, box.top - 16);
      },
      blur: hideTooltip,
      click: () => follow(arrow, false),
      keydown: (event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        follow(arrow, true);
      },
    },
    // A wider, invisible line is easier to point at.
    svg("path", { class: "hit", d: route.d }),
    svg("path", { class: fate === "flying" && "flying", d: route.d }),
    drawTip(arrow, route),
  );
};

const describeMessage = (message: TracedMessage) => {
  const { from, to, sent, received, lost, kept } = message;
  const sender = `${getMessageType(message)}${from === undefined ? "" : ` from ${from}`}${to === undefined ? "" : ` to ${to}`}, ${sent === 0 ? "in the initial state" : `sent in step ${sent}`}`;
  if (lost !== undefined) return `${sender}, lost in step ${lost}`;
  if (received.length === 0)
    return `${sender}, ${kept ? "never received" : "still in flight at the end"}`;
  return `${sender}, received in step ${[...new Set(received.map(({ step }) => step))].join(", ")}`;
};

// The tooltip of a message

let tooltip: HTMLElement | undefined;

export const hideTooltip = (): void => tooltip?.remove();

const showTooltip = (message: TracedMessage, left: number, top: number) => {
  hideTooltip();
  const fields = listMessageFields(message);
  tooltip = el(
    "div",
    { class: "tip", role: "tooltip" },
    el("b", {}, getMessageType(message)),
    describeMessage(message)
      .slice(getMessageType(message).length)
      .replace(/^[, ]+/, ""),
    fields.length > 0 &&
      el(
        "table",
        {},
        fields.map(([name, value]) =>
          el("tr", {}, el("th", {}, name), el("td", {}, formatValue(value))),
        ),
      ),
  );
  document.body.append(tooltip);
  tooltip.style.left = `${Math.max(8, Math.min(left + 12, innerWidth - tooltip.offsetWidth - 8))}px`;
  tooltip.style.top = `${top + 16 + tooltip.offsetHeight > innerHeight ? Math.max(8, top - tooltip.offsetHeight - 12) : top + 16}px`;
};
