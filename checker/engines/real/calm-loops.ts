// Confirms that a calm run (calm-graph.ts) is stuck: it has come to a wait, and can loop there without its goal.
//
// The exact check of liveness decides that, as for any violation. But it would also let a timeout fire early on the
// way to the loop. Beyond `faultsWithin` that is a fault, which the proof of recovery does not cover, so the verdict
// would depend on whether the proof or this search came first. The check therefore gets only calm steps.
import type { Finding } from "../../search/search.ts";
import { CURRENT } from "../compiled/state/encoding/words.ts";
import {
  type CalmGraph,
  type CalmStep,
  isPossible,
  isTimeout,
  listPositions,
  type Position,
} from "./calm-graph.ts";
import type { RealLoops } from "./real-loops.ts";

const MAX_POSITIONS = 300;
/** Which timeout is next depends on the way to a state, so a state is examined on several. */
const MAX_VISITS_OF_STATE = 3;

/** For each state, the steps that a run may take there. */
type AllowedSteps = Map<number, Set<CalmStep>>;

/** Returns a violation whose run goes through this position, or the way to it, and is calm beyond the bound. */
export function* findCalmLoop(
  graph: CalmGraph,
  loops: RealLoops,
  position: Position,
): Generator<void, { finding: Finding; end: Position } | undefined> {
  const allowed = yield* collectSteps(graph, position);
  const mayTake = (source: Int32Array, action: number): boolean => {
    const target = graph.find(CURRENT);
    const steps = [...(allowed.get(graph.find(source)) ?? [])];
    return steps.some((step) => step.action === action && step.target === target);
  };
  const run = listPositions(position).map((one) => graph.pack(one));
  const [finding] = yield* loops.examineRun(run, mayTake);
  const end = finding && followFinding(graph, finding, allowed);
  if (end === undefined || !isCalm(graph, end)) return undefined;
  const steps = listPositions(end).map(({ step }) => step!);
  // A timeout often has the same effect as a fault.
  const isTaken: Finding["isTaken"] = (i, action, args) =>
    graph.isSameStep({ action, args }, steps[i]);
  return { finding: { ...finding, isTaken }, end };
}

function* collectSteps(graph: CalmGraph, first: Position): Generator<void, AllowedSteps> {
  const allowed: AllowedSteps = new Map();
  const allowRun = (last: Position, start?: Position): void => {
    for (const { previous, state, step } of listPositions(last, start).slice(1)) {
      const steps = allowed.get(previous!.state) ?? new Set();
      allowed.set(previous!.state, steps.add(step ?? graph.findStepTo(previous!, state)));
    }
  };
  allowRun(first);
  const visits = new Map<number, number>();
  const open = [first];
  for (const at of open) {
    const wait = yield* graph.settle(at);
    const own = graph.listOwnSteps(at).filter(({ type }) => type === "ordinary");
    const successors = [
      ...(wait?.timeouts.filter(isPossible).map((step) => graph.take(wait.position, step)) ?? []),
      ...own.filter(isPossible).map((step) => graph.take(at, step)),
    ];
    if (wait !== undefined) allowRun(wait.position, at);
    for (const next of successors) {
      allowRun(next, next.previous);
      const count = (visits.get(next.state) ?? 0) + 1;
      visits.set(next.state, count);
      const maxVisits = isTimeout(next.step!) ? MAX_VISITS_OF_STATE : 1;
      const mayLoop = next.owes || graph.kind === "eventuallyAlways";
      if (mayLoop && count <= maxVisits && open.length < MAX_POSITIONS) open.push(next);
    }
    yield;
  }
  return allowed;
}

/** Returns the end of the finding's run, after two rounds of its loop. */
const followFinding = (
  graph: CalmGraph,
  finding: Finding,
  allowed: AllowedSteps,
): Position | undefined => {
  const states = finding.run().map((state) => graph.real.encode(state));
  const once = [...states.keys()].slice(1);
  let at = graph.start(states.slice(0, 1));
  for (const i of [...once, ...once.slice(finding.loop)]) {
    const target = graph.find(states[i]);
    const step = [...(allowed.get(at.state) ?? []), ...graph.listSteps(at)].find(
      (one) => one.target === target && (finding.isTaken?.(i, one.action, one.args) ?? true),
    );
    if (step === undefined) return undefined;
    at = graph.take(at, step);
  }
  return at;
};

/** Each step was calm on some run, but together they may let a timeout fire twice while another stays enabled. */
const isCalm = (graph: CalmGraph, end: Position): boolean => {
  /** For each timeout that has fired, the others that have stayed enabled since. */
  const passedOver = new Map<bigint, bigint>();
  for (const at of listPositions(end).filter(({ hasCrossed }) => hasCrossed)) {
    const step = at.step!;
    if (step.type === "fault" && !step.isRequest) return false;
    if (isTimeout(step) && step.constraints !== 0n) {
      if (passedOver.get(step.constraints)) return false;
      passedOver.set(step.constraints, graph.findTimeouts(at.previous!));
    }
    const waiting = graph.findTimeouts(at) & ~step.constraints;
    for (const [fired, others] of passedOver) passedOver.set(fired, others & waiting);
  }
  return true;
};
