// Finds the way of an arrow from its label to its end, around the boxes and dots of other steps.

import { type Box, CHANNEL_WIDTH, type Layout } from "./layout.ts";
import type { Arrow } from "./messages.ts";

export type Point = readonly [x: number, y: number];

export interface Route {
  /** The SVG path. */
  readonly d: string;
  readonly end: Point;
  /** A point from which the path heads straight for its end. */
  readonly approach: Point;
}

/** How far the middle of an arrow may leave the straight line, in the order of preference. */
const BENDS = [0, 10, -10, 20, -20, 32, -32, 48, -48];
const SAMPLE_DISTANCE = 5;
const CORNER_RADIUS = 8;
/** Arrows that run down the same channel take these distances from its middle in turn. */
const TRACK_OFFSETS = [0, -5, 5, -10, 10];

const contains = ([left, top, right, bottom]: Box, [x, y]: Point, margin = 0) =>
  x >= left - margin && x <= right + margin && y >= top - margin && y <= bottom + margin;

export class Router {
  readonly #layout: Layout;
  readonly #obstacles: readonly (readonly Box[])[];
  readonly #usesByChannel = new Map<number, number>();

  /** `obstacles` has the dots, boxes and labels of each row. */
  constructor(layout: Layout, obstacles: readonly (readonly Box[])[]) {
    this.#layout = layout;
    this.#obstacles = obstacles;
  }

  /** `from` is the sender's lane, and `label` the box at which the arrow starts. */
  findRoute({ step, lane, fate }: Arrow, from: number, label: Box): Route {
    const { x, y, lanes } = this.#layout;
    const side = (lane === undefined ? from === lanes.length - 1 : lane < from) ? -1 : 1;
    const start: Point = [side < 0 ? label[0] : label[2], (label[1] + label[3]) / 2];
    // A message that is lost in the step that sends it has no lower row to point at.
    if (fate === "flying" || (fate === "lost" && y(step) < start[1])) {
      const end: Point = [start[0] + (side * CHANNEL_WIDTH) / 2, start[1]];
      return { d: `M${start}L${end}`, end, approach: start };
    }
    const channel = from + side / 2;
    const channelX = x(from) + (side * lanes[from].width) / 2;
    const end: Point = [fate === "lost" ? channelX : x(lane!), y(step)];
    const curve = fate === "received" && lane !== from && this.#findCurve(start, end, label);
    if (curve) return curve;
    const uses = this.#usesByChannel.get(channel) ?? 0;
    this.#usesByChannel.set(channel, uses + 1);
    const trackX = channelX + TRACK_OFFSETS[uses % TRACK_OFFSETS.length];
    return followChannel(start, trackX, fate === "lost" ? [trackX, end[1]] : end);
  }

  /** Returns the least bent quadratic curve that touches no obstacle, if there is one. */
  #findCurve(start: Point, end: Point, label: Box): Route | undefined {
    const [dx, dy] = [end[0] - start[0], end[1] - start[1]];
    const length = Math.hypot(dx, dy);
    const samples = Math.ceil(length / SAMPLE_DISTANCE);
    const isBlocked = (point: Point) =>
      this.#obstacles[this.#layout.rowAt(point[1])].some(
        (box) => contains(box, point, box === label ? 0 : 3) && !contains(box, end),
      );
    for (const bend of BENDS) {
      const control: Point = [
        (start[0] + end[0]) / 2 + (2 * bend * dy) / length,
        (start[1] + end[1]) / 2 - (2 * bend * dx) / length,
      ];
      // Time runs downward, so an arrow never rises.
      if (bend !== 0 && (control[1] < start[1] || control[1] > end[1])) continue;
      const at = (t: number, axis: 0 | 1) =>
        (1 - t) ** 2 * start[axis] + 2 * t * (1 - t) * control[axis] + t * t * end[axis];
      let i = 1;
      while (i < samples && !isBlocked([at(i / samples, 0), at(i / samples, 1)])) i++;
      if (i === samples) return { d: `M${start}Q${control} ${end}`, end, approach: control };
    }
    return undefined;
  }
}

/** Runs down between two lanes, and then across at the level of a dot. No box is on that way. */
const followChannel = (start: Point, x: number, end: Point): Route => {
  const turn = (toward: number) =>
    x + Math.max(-CORNER_RADIUS, Math.min(CORNER_RADIUS, toward - x));
  const down = `M${start}H${turn(start[0])}Q${x},${start[1]} ${x},${start[1] + CORNER_RADIUS}`;
  const across = `V${end[1] - CORNER_RADIUS}Q${x},${end[1]} ${turn(end[0])},${end[1]}H${end[0]}`;
  return { d: down + across, end, approach: [x, end[1]] };
};
