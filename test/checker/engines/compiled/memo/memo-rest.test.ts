// These tests play a search of one action, at made-up speeds, so that no real clock is involved.
import { expect, test } from "vitest";
import {
  MemoRest,
  type RestPhase,
} from "../../../../../checker/engines/compiled/memo/memo-rest.ts";

interface Behavior {
  /** The paths that the memo needs for each state, until it has `maxPaths`. */
  readonly pathsPerState: number;
  readonly maxPaths?: number;
  readonly inlinedMsPerState?: number;
  readonly canRest?: (states: number) => boolean | undefined;
}

const STATES_PER_RUN = 16;
const MS_PER_PATH = 0.1;
const MEMO_MS_PER_STATE = 0.001;

const search = (states: number, behavior: Behavior) => {
  const { pathsPerState, maxPaths = Number.POSITIVE_INFINITY } = behavior;
  const { inlinedMsPerState = 0.003, canRest = () => true } = behavior;
  const meter = { learnt: 0 };
  const effort = { states: 0, ms: 0 };
  const rest = new MemoRest([meter], () => canRest(effort.states));
  const changes: { phase: RestPhase; at: number }[] = [];
  for (; effort.states < states; effort.states += STATES_PER_RUN) {
    const before = rest.phase;
    const phase = rest.review({ ...effort });
    if (phase !== before) changes.push({ phase, at: effort.states });
    if (phase === "rest") effort.ms += STATES_PER_RUN * inlinedMsPerState;
    else {
      const paths = Math.min(STATES_PER_RUN * pathsPerState, maxPaths - meter.learnt);
      meter.learnt += paths;
      effort.ms += STATES_PER_RUN * MEMO_MS_PER_STATE + paths * MS_PER_PATH;
    }
  }
  return { changes, phases: changes.map(({ phase }) => phase), paths: meter.learnt };
};

test.for([
  { name: "has few paths", pathsPerState: 1, maxPaths: 2_000 },
  { name: "seldom needs a path", pathsPerState: 1 / 32 },
  { name: "cannot be inlined", pathsPerState: 1, canRest: () => false },
])("memos never rest for an action that $name", (behavior) => {
  expect(search(200_000, behavior).changes).toEqual([]);
});

test("memos that keep needing paths rest for nearly all of a search", () => {
  const { changes, phases, paths } = search(1_000_000, { pathsPerState: 1 });
  expect(changes[0]).toEqual({ phase: "rest", at: 2_048 });
  expect(phases).toEqual(["rest", "trial", "rest", "trial", "rest"]);
  expect(paths).toBe(2_048 + 2 * 512);
});

test("a rest starts as soon as the inliner has been imported", () => {
  const canRest = (states: number) => (states < 2_100 ? undefined : true);
  expect(search(3_000, { pathsPerState: 1, canRest }).changes).toEqual([
    { phase: "rest", at: 2_112 },
  ]);
});

test("a memo that needs 10,000 paths and no more is completed in a long search", () => {
  const { phases, paths } = search(5_000_000, { pathsPerState: 1, maxPaths: 10_000 });
  expect([phases.at(-1), paths]).toEqual(["memos", 10_000]);
});

test("a rest that is slower than the memos ends early, and is seldom tried again", () => {
  const { changes, phases } = search(200_000, { pathsPerState: 1, inlinedMsPerState: 0.5 });
  expect(phases).toEqual(["rest", "memos", "rest", "memos", "rest", "memos"]);
  for (let i = 0; i < changes.length; i += 2) expect(changes[i + 1].at - changes[i].at).toBe(2_048);
});
