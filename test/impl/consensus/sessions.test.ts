// Replicas store each session's results to deduplicate retries. Session names of this release start
// with "~".
//
// `applyOnce` returns the stored result for a retry, or undefined if that was evicted. A session
// keeps its last 1,000 results. It loses them all if it is idle for a whole period, in which others
// add 20,000.

import fc from "fast-check";
import { expect, test } from "vitest";
import { natural } from "../../../impl/kit/fields.ts";
import {
  applyOnce,
  findResult,
  markChangeStarted,
  useRing,
  withoutRings,
} from "../../../impl/kit/log/sessions.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";

const counter = replicated({
  name: "counter",
  commands: { add: {} },
  results: { count: { count: natural } },
  initial: () => ({ count: 0 }),
  apply: { add: (state) => ({ type: "count", count: ++state.count }) },
});

type State = Parameters<typeof applyOnce>[0];
const createState = (): State => ({ machine: counter.initial(), answered: {} });
const add = (state: State, session: string, seq: number) =>
  applyOnce(state, counter, { session, seq }, { type: "add" });
// Each client with a number in [from, to) sends 500 requests, and is then idle.
const runShortLivedClients = (state: State, { from, to }: { from: number; to: number }) => {
  for (let client = from; client < to; client++)
    for (let seq = 1; seq <= 500; seq++) add(state, `~${client}`, seq);
};
// Each stored result has exactly one "type" field.
const countStoredResults = ({ answered }: State) =>
  JSON.stringify(answered).split('"type"').length - 1;

test("results of departed clients are evicted, and no request is applied twice", () => {
  const state = createState();
  // The marker of a membership change must never be evicted.
  markChangeStarted(state, { session: "~0", seq: 600 });
  runShortLivedClients(state, { from: 0, to: 199 });
  // Of the 199 × 500 = 99,500 results, at most those of two periods remain.
  expect(countStoredResults(state)).toBeLessThanOrEqual(40_000);
  expect(state.answered["~0"][600]).toEqual({ type: "begun" });

  // A retry finds the first client's result evicted, and the last client's still stored.
  expect(add(state, "~0", 500)).toBeUndefined();
  expect(add(state, "~198", 500)).toMatchObject({ count: 99_500 });
  // An idle client can continue its session.
  expect(add(state, "~0", 501)).toMatchObject({ count: 99_501 });
  expect(add(state, "~0", 501)).toMatchObject({ count: 99_501 });
  expect(add(state, "~0", 1)).toBeUndefined();
});

test("a busy client does not evict the results of others", () => {
  const state = createState();
  add(state, "~idle", 1);
  for (let seq = 1; seq <= 50_000; seq++) add(state, "~busy", seq);
  expect(add(state, "~idle", 1)).toMatchObject({ count: 1 });
});

test("results are retained for an active client and for a session of an earlier release", () => {
  const state = createState();
  add(state, "earlier", 1);

  // Others add 15,000 results between the steady client's requests, which is less than a period.
  for (let seq = 1; seq <= 5; seq++) {
    add(state, "~steady", seq);
    runShortLivedClients(state, { from: 30 * seq, to: 30 * (seq + 1) });
  }
  expect([add(state, "earlier", 1), add(state, "~steady", 1)]).toMatchObject([
    { count: 1 },
    { count: 2 },
  ]);
});

test("a replica restored from a snapshot evicts the same results", () => {
  const state = createState();
  runShortLivedClients(state, { from: 0, to: 50 });
  const restored = JSON.parse(JSON.stringify(state));
  for (const replica of [state, restored]) runShortLivedClients(replica, { from: 50, to: 90 });
  expect(JSON.stringify(restored) === JSON.stringify(state)).toBe(true);
});

test("a session stored in a ring buffer returns and evicts the same results as one without", () => {
  // "add" sends `count` requests, starting `offset` from the highest number so far. "begin" marks a
  // membership change, "ring" switches to a ring buffer, and "restore" reloads from JSON.
  const step = fc.record({
    action: fc.constantFrom("add", "add", "add", "begin", "ring", "ring", "restore"),
    session: fc.constantFrom("~a", "~a", "~b", "earlier"),
    offset: fc.oneof(
      fc.constantFrom(-1_001, -1_000, -999, -1, 0, 1, 999, 1_000, 1_001),
      fc.integer({ min: -1_200, max: 2_500 }),
    ),
    count: fc.constantFrom(1, 1, 3, 400, 1_100),
  });
  let runsWithRing = 0;
  const property = fc.property(fc.array(step, { minLength: 15, maxLength: 30 }), (steps) => {
    const [plain, ringed] = [createState(), createState()];
    const highest: Record<string, number> = {};
    for (const { action, session, offset, count } of steps) {
      const first = Math.max(0, (highest[session] ?? 0) + offset);
      const seqs = Array.from({ length: action === "add" ? count : 1 }, (_, i) => first + i);
      if (action === "ring") useRing(ringed.answered, session);
      if (action === "restore")
        ringed.answered = JSON.parse(JSON.stringify(withoutRings(ringed.answered)));
      if (action === "begin")
        for (const state of [plain, ringed]) markChangeStarted(state, { session, seq: first });
      if (action === "add") highest[session] = Math.max(highest[session] ?? 0, first + count - 1);

      const runStep = (state: State) => {
        const results = seqs.map((seq) => ({
          stored: findResult(state.answered, { session, seq }),
          returned: action === "add" && add(state, session, seq),
        }));
        return JSON.stringify({ results, machine: state.machine });
      };
      expect(runStep(ringed)).toBe(runStep(plain));
    }
    if ("ring" in (ringed.answered["~a"] ?? {})) runsWithRing++;
    expect(JSON.stringify(withoutRings(ringed.answered))).toBe(JSON.stringify(plain.answered));
  });
  fc.assert(property, { numRuns: 30, seed: 1 });
  expect(runsWithRing).toBeGreaterThan(5);
});

test("the ring buffer of a departed session is dropped", () => {
  const state = createState();
  for (let seq = 1; seq <= 1_500; seq++) add(state, "~busy", seq);
  useRing(state.answered, "~busy");
  expect(state.answered["~busy"]).toHaveProperty("ring");

  // 45,000 results of other clients are more than two periods.
  runShortLivedClients(state, { from: 0, to: 90 });
  expect(state.answered["~busy"]).toEqual({ dropped: 1_500 });
  expect(add(state, "~busy", 1_500)).toBeUndefined();
});
