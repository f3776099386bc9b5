// The arrows of the messages in the diagram of a trace, with their labels and tooltips.

import type { TracedMessage } from "../../trace-events.ts";
import type { TraceData } from "../page-data.ts";
import { el, svg } from "./dom.ts";
import { type Box, type DiagramContent, type Layout, measure } from "./layout.ts";
import type { OccupiedSpace, Point, Segment } from "./occupied-space.ts";
import { formatValue, getMessageType, isSame, listMessageFields } from "./values.ts";

interface ArrowEnd {
  readonly step: number;
  /** Undefined for a message in flight that names no receiver. */
  readonly lane: number | undefined;
  readonly lost?: boolean;
  readonly flying?: boolean;
}

interface Arrow extends ArrowEnd {
  readonly message: TracedMessage;
  /** The lane of the sender. */
  readonly from: number;
}

interface Curve {
  readonly cx: number;
  readonly cy: number;
  readonly point: (t: number) => Point;
}

interface RoutedArrow extends Arrow {
  readonly ends: Segment;
  readonly curve: Curve;
  readonly segments: readonly Segment[];
}

export type ArrowHandler = (arrow: Arrow, isByKeyboard: boolean) => void;

/** Lists an arrow for each receiver of each message, or for its loss, or for its being in flight. */
export const listArrows = (
  { facts, steps }: TraceData,
  getLane: DiagramContent["getLane"],
): Arrow[] =>
  facts.messages.flatMap((message) => {
    if (message.from === undefined && message.sent === 0) return [];
    // A message may name its ends in other terms than the processes have.
    const isProcess = getLane(message.from) >= 0 || message.sent === 0;
    const from = getLane(isProcess ? message.from : facts.steps[message.sent].by);
    if (from === -1) return [];
    const to = message.to === undefined || !isProcess ? undefined : getLane(message.to);
    // A sender that only looks up its own message in a set of sent ones does not receive it.
    const isDelivery = ({ step, by }: TracedMessage["received"][number]) =>
      by !== message.from ||
      Object.values(steps[step].args).some((arg) => isSame(arg, message.value));
    const seen = new Set();
    const ends: ArrowEnd[] = message.received
      .filter((receipt) => !message.kept || isDelivery(receipt))
      .filter(({ by }) => !seen.has(by) && seen.add(by))
      .map(({ step, by }) => ({ step, lane: getLane(by) }));
    if (message.lost !== undefined)
      ends.push({ step: message.lost, lane: to ?? from + 1, lost: true });
    if (ends.length === 0) ends.push({ step: message.sent, lane: to, flying: true });
    return ends.filter(({ lane }) => lane !== -1).map((end) => ({ message, from, ...end }));
  });

const findEnds = ({ message, from, lane, step, lost, flying }: Arrow, layout: Layout): Segment => {
  const { x, y, gap = 0, minHeight, lanes } = layout;
  // A message leaves from below the sender's new state, so that it does not cross that box.
  const box = flying || step > message.sent ? layout.getStateBox(message.sent, from) : undefined;
  const [x1, y1] = [x(from), box?.[3] ?? y(message.sent)];
  if (lane !== undefined && lost)
    return [x1, y1, x1 + (x(lane) - x1) * (Math.abs(lane - from) > 1 ? 0.75 : 0.5), y(step)];
  if (lane !== undefined && !flying) return [x1, y1, x(lane), y(step)];
  const isLeftward = lane === undefined ? from === lanes.length - 1 : lane < from;
  return [
    x1,
    y1,
    x1 + (isLeftward ? -1 : 1) * gap * 0.42,
    y1 + (box === undefined ? minHeight * 0.62 : 10),
  ];
};

/** Returns a quadratic curve: its control point, and its point at each `t` from 0 to 1. */
const createCurve = ([x1, y1, x2, y2]: Segment, bend: number): Curve => {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [cx, cy] =
    x1 === x2
      ? [x1 + 56, (y1 + y2) / 2]
      : [
          (x1 + x2) / 2 + (2 * bend * (y2 - y1)) / length,
          (y1 + y2) / 2 - (2 * bend * (x2 - x1)) / length,
        ];
  const point = (t: number): Point => [
    (1 - t) ** 2 * x1 + 2 * t * (1 - t) * cx + t * t * x2,
    (1 - t) ** 2 * y1 + 2 * t * (1 - t) * cy + t * t * y2,
  ];
  return { cx, cy, point };
};

/** `obstacles` has the dots and state boxes of each row. Those at the arrow's ends do not count. */
const touchesObstacle = (
  { point }: Curve,
  [x1, y1, x2, y2]: Segment,
  obstacles: readonly Box[][],
  { rowAt, minHeight }: Layout,
) => {
  const contains = ([left, top, right, bottom]: Box, x: number, y: number) =>
    x >= left && x <= right && y >= top && y <= bottom;
  const samples = Math.min(400, 12 + 4 * Math.ceil((y2 - y1) / minHeight));
  for (let i = 1; i < samples; i++) {
    const [px, py] = point(i / samples);
    const isInTheWay = (box: Box) =>
      contains(box, px, py) && !contains(box, x1, y1) && !contains(box, x2, y2);
    if (obstacles[rowAt(py)].some(isInTheWay)) return true;
  }
  return false;
};

/** Bends an arrow around the marks of other steps, or it would seem to end at one of them. */
export const routeArrow = (
  arrow: Arrow,
  obstacles: readonly Box[][],
  layout: Layout,
  space: OccupiedSpace,
): RoutedArrow => {
  const ends = findEnds(arrow, layout);
  const curve =
    [0, 12, -12, 20, -20, 30, -30, 45, -45]
      .map((bend) => createCurve(ends, bend))
      .find((one) => !touchesObstacle(one, ends, obstacles, layout)) ?? createCurve(ends, 0);
  if (arrow.flying || arrow.lost)
    space.addBox([ends[2] - 5, ends[3] - 5, ends[2] + 5, ends[3] + 5]);
  const points = Array.from({ length: 9 }, (_, i) => curve.point(i / 8));
  const segments = points.slice(1).map((point, i): Segment => [...points[i], ...point]);
  for (const segment of segments) space.addSegment(segment);
  return { ...arrow, ends, curve, segments };
};

/**
 * Places a label along a shallow arrow, across a steep one, and at the end of an arrow that never
 * arrives. `box` is the space that it takes, or undefined if there is no room.
 */
const placeLabel = (
  text: string,
  { ends, curve, segments, lost, flying }: RoutedArrow,
  { gap = 0, canvasWidth }: Layout,
  space: OccupiedSpace,
) => {
  const [x1, y1, x2, y2] = ends;
  const textWidth = measure(text, "text");
  const slope = Math.atan2(y2 - y1, Math.abs(x2 - x1));
  const isOpen = lost || flying;
  const isAlong = !isOpen && x1 !== x2 && Math.abs(slope) < 0.45;
  const halfWidth = (isAlong ? textWidth * Math.cos(slope) : textWidth) / 2;
  const halfHeight = isAlong ? 5 + (textWidth / 2) * Math.sin(Math.abs(slope)) : 7;
  const beyond = (x2 < x1 ? -1 : 1) * (10 + textWidth / 2);
  const places: Point[] = isOpen
    ? // On the near side, a long label would cover the arrow.
      (text.includes("=") ? [x2 + beyond] : [x2 + beyond, x2 - beyond]).map((px) => [px, y2])
    : [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74]
        .map(curve.point)
        .map(([px, py]) => [px, py - (isAlong ? 9 : 0)]);
  const boxAt = ([px, py]: Point, margin: number): Box => [
    px - halfWidth - margin,
    py - halfHeight,
    px + halfWidth + margin,
    py + halfHeight,
  ];
  const fits = isOpen || 2 * halfWidth <= Math.max(Math.abs(x2 - x1), gap) - (isAlong ? 20 : 8);
  const isFree = (box: Box) => box[0] >= 0 && box[2] <= canvasWidth && space.isFree(box, segments);
  const spot = fits ? places.find((place) => isFree(boxAt(place, 0))) : undefined;
  const degrees = isAlong ? ((x2 < x1 ? -slope : slope) * 180) / Math.PI : 0;
  const transform = `translate(${(spot ?? places[0]).join(" ")}) rotate(${degrees})`;
  return { text, transform, box: spot && boxAt(spot, 2) };
};

/** The fields that a label has room for: no collections, and no ids that the arrow's ends show. */
const listLabelFields = (message: TracedMessage): string[] => {
  const ends: unknown[] = [message.from, ...message.received.map(({ by }) => by)];
  return listMessageFields(message)
    .filter(([, value]) => typeof value !== "object" && !ends.includes(value))
    .map(([name, value]) => `${name}=${formatValue(value)}`);
};

/**
 * Writes the message's type and its simple fields, or as many of them as fit. A label without any
 * room shows only while its arrow is selected.
 */
const drawLabel = (arrow: RoutedArrow, layout: Layout, space: OccupiedSpace) => {
  const type = getMessageType(arrow.message).split(" ");
  const words = [...type, ...listLabelFields(arrow.message)];
  let label = placeLabel(words.join(" "), arrow, layout, space);
  for (let count = words.length - 1; count > 0 && label.box === undefined; count--) {
    const text = words.slice(0, count).join(" ") + (count < type.length ? "…" : "");
    const shorter = placeLabel(text, arrow, layout, space);
    if (shorter.box !== undefined) label = shorter;
  }
  const { text, transform, box } = label;
  if (box !== undefined) space.addBox(box);
  const attributes = { transform, y: 4, "text-anchor": "middle", class: !box && "spare" };
  return svg("text", attributes, text);
};

/** Draws the line, a wider invisible one for the pointer, and the head, cross or ring. */
const drawLine = ({ ends: [x1, y1, x2, y2], curve: { cx, cy }, lost, flying }: RoutedArrow) => {
  const length = Math.hypot(x2 - cx, y2 - cy) || 1;
  const [vx, vy] = [(x2 - cx) / length, (y2 - cy) / length];
  const [hx, hy] = lost || flying ? [x2, y2] : [x2 - vx * 6, y2 - vy * 6];
  const d = `M${x1} ${y1}Q${cx} ${cy} ${hx} ${hy}`;
  const drawTip = () => {
    if (lost)
      return svg("path", { d: `M${x2 - 5} ${y2 - 5}l10 10m0 -10l-10 10`, "stroke-width": 2 });
    if (flying) return svg("circle", { class: "ring", cx: x2, cy: y2, r: 3 });
    const corner = (side: number) =>
      `${hx - vx * 7 - side * vy * 3.5} ${hy - vy * 7 + side * vx * 3.5}`;
    return svg("path", {
      class: "head",
      d: `M${hx + vx * 2} ${hy + vy * 2}L${corner(1)}L${corner(-1)}Z`,
    });
  };
  return [
    svg("path", { class: "hit", d }),
    svg("path", { class: flying && "flying", d }),
    drawTip(),
  ];
};

/** `follow(arrow, isByKeyboard)` is called when the arrow is activated. */
export const drawArrow = (
  arrow: RoutedArrow,
  layout: Layout,
  space: OccupiedSpace,
  follow: ArrowHandler,
): SVGElement => {
  const { message, lost } = arrow;
  const fields = listMessageFields(message).map(([name, value]) => `${name} ${formatValue(value)}`);
  return svg(
    "g",
    {
      class: `message${lost ? " lost" : ""}`,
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
    drawLine(arrow),
    drawLabel(arrow, layout, space),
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
