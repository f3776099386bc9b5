// Applies committed entries to a state machine. Callers see only requests and results, however an
// entry is encoded and the results are stored.

import { defineLimit } from "../../runtime/limit.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";
import { noCopy } from "../values.ts";
import { prefetchBundle, unpackBundle } from "./bundle.ts";
import type { Entry } from "./log.ts";
import { applyOnce, type SessionTable, useRing } from "./sessions.ts";

/** A session with this many requests in one entry keeps its results in a faster ring buffer. */
const MIN_REQUESTS_FOR_RING = defineLimit("log.minRequestsForRing", 16, { tiny: 1 });

/** Applies each request of an entry once. Its result is undefined if that has been forgotten. */
export const applyEntry = (
  state: { machine: unknown; answered: SessionTable },
  machine: AnyStateMachine,
  { request, command, bundle }: Entry,
  onResult: (request: RequestId, result: Tagged | undefined) => void,
): void => {
  if (request !== undefined && command !== undefined)
    onResult(request, applyOnce(state, machine, request, command));
  if (bundle === undefined) return;
  for (const [session, requests] of unpackBundle(bundle)) {
    if (requests.length >= MIN_REQUESTS_FOR_RING.value) useRing(state.answered, session);
    for (const [seq, command] of requests) {
      const request = { session, seq };
      onResult(request, applyOnce(state, machine, request, command, noCopy));
    }
  }
};

/** Hints that an entry will be applied soon, and that the node is idle. It changes no state. */
export const prepareEntry = (entry: Entry | undefined): void => prefetchBundle(entry?.bundle);
