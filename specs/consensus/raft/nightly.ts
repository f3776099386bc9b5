// The largest instance that has been checked exhaustively. It runs only when it is selected by name.
import { instance } from "./raft-instance.ts";

/**
 * Three servers, two terms, logs of two entries and two messages in flight. Any server may crash at any time.
 *
 * This does not cover runs that need a third term, such as the whole of Figure 8 of the paper, or a third entry. Nor does it
 * cover a third message in flight, as when a leader's requests to both followers overlap with a response. Messages are not lost
 * or duplicated, although one that stays in flight forever is effectively lost. Optional features are off.
 *
 * All invariants and step properties hold, and all witnesses are reached. With `--symmetry` there are 6,576,022 states.
 */
export const nightly = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 2, crashes: true },
  { default: false, expect: { states: 39_448_739, generated: 306_348_820, depth: 54 } },
);
