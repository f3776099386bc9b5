// The requests of the key-value store's clients in conformance runs.

import type { Tagged } from "../../../kit/schema.ts";
import type { RunProfile } from "../../../runtime/simulator/profile.ts";
import { type Chooser, drawOneOf } from "../../../runtime/simulator/tape.ts";

const KEYS = ["x", "y", "z"];
/** With few values, a compare-and-set often succeeds. Versions still tell all writes apart. */
const VALUES = ["1", "2", "3"];

/**
 * Draws any command of the store. `count`, the number of commands so far, serves as the time.
 * Fields with defaults are written out, because the reference machine runs commands as they are.
 */
export const drawCommand = (draw: Chooser, count: number, profile?: RunProfile): Tagged => {
  const keys = profile?.listKeys(KEYS) ?? KEYS;
  const [key, value, now] = [drawOneOf(draw, keys), drawOneOf(draw, VALUES), count];
  const put = { type: "put", key, value };
  if (profile?.isInBurst()) return put;
  const page = {
    prefix: drawOneOf(draw, ["", "y"]),
    after: drawOneOf(draw, ["", key]),
    most: drawOneOf(draw, [100, 2]),
  };
  const get = { type: "get", key };
  const calls = [
    ["INCR", key],
    ["DEL", drawOneOf(draw, keys)],
  ];
  return drawOneOf<Tagged & Record<string, unknown>>(draw, [
    put,
    put,
    get,
    get,
    { ...put, ttl: 5, now },
    { type: "delete", key },
    { type: "cas", key, expected: null, value },
    { type: "cas", key, expected: value, value: drawOneOf(draw, [null, ...VALUES]) },
    { type: "list", ...page, now },
    { type: "run", calls, whole: true, watched: [], now },
    { type: "read", calls: [["MGET", ...KEYS]], whole: false, now },
    { type: "watch", prefix: "" },
  ]);
};
