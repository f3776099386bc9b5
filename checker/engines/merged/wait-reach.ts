// Rule 7 for the waits of recovery.ts: a run must get to a wait without its absent messages.
//
// This is the walk of `walkBack` in loops.ts. But a stage has thousands of waits with nearly the same past, so
// each walk uses what the earlier ones have found. A *visit* is a state with the messages that may be in flight
// there. More messages only open more ways, so one visit decides all with fewer, or all with more.
import { CUT } from "../../search/state-graph.ts";
import { listMembers } from "../real/bit-sets.ts";
import { withRoom } from "../real/state-table.ts";
import type { Loop } from "./loops.ts";
import type { StepGraph } from "./step-graph.ts";

/** A wait counts as reachable if its walk needs more visits than this. */
const MAX_VISITS = 200_000;
/** A walk unites its sets of one state once it has this many. That can only add ways. */
const MAX_SETS_PER_STATE = 16;
/** Only the latest visits of a state are compared with a new one. */
const MAX_COMPARED = 48;
const STATES_BETWEEN_PAUSES = 16;

/** The fields of a visit. Its set follows them. */
const STATE = 0;
const EARLIER = 1;
const PARENT = 2;
const SET = 3;
const NONE = 0;

/** For each state, a list of visits. The lists share one array, and a visit is its position there. */
class Visits {
  words: Int32Array = new Int32Array(1_024);
  end = 1;
  readonly latest: Int32Array;

  constructor(states: number) {
    this.latest = new Int32Array(states);
  }

  add(state: number, set: Int32Array, parent: number): number {
    const visit = this.end;
    this.end += SET + set.length;
    this.words = withRoom(this.words, this.end);
    const { words } = this;
    words[visit + STATE] = state;
    words[visit + EARLIER] = this.latest[state];
    words[visit + PARENT] = parent;
    for (let i = 0; i < set.length; i++) words[visit + SET + i] = set[i];
    this.latest[state] = visit;
    return visit;
  }

  /** Whether a visit of the state has all messages of the set or, with `flip` at -1, has no others. */
  hasAround(state: number, set: Int32Array, flip: 0 | -1): boolean {
    const { words } = this;
    let visit = this.latest[state];
    for (let left = MAX_COMPARED; visit !== NONE && left > 0; left--) {
      let i = 0;
      while (i < set.length && ((set[i] ^ flip) & ~(words[visit + SET + i] ^ flip)) === 0) i++;
      if (i === set.length) return true;
      visit = words[visit + EARLIER];
    }
    return false;
  }

  load(visit: number, into: Int32Array): void {
    for (let i = 0; i < into.length; i++) into[i] = this.words[visit + SET + i];
  }

  removeFrom(first: number, width: number): void {
    while (this.end > first) {
      this.end -= SET + width;
      this.latest[this.words[this.end + STATE]] = this.words[this.end + EARLIER];
    }
  }
}

const hasAll = (set: Int32Array, messages: readonly number[]): boolean => {
  for (let i = 0; i < messages.length; i++)
    if ((set[messages[i] >> 5] & (1 << messages[i])) === 0) return false;
  return true;
};

const addAll = (set: Int32Array, messages: readonly number[]): void => {
  for (let i = 0; i < messages.length; i++) set[messages[i] >> 5] |= 1 << messages[i];
};

export class WaitReach {
  readonly #graph: StepGraph;
  /** For each move: the messages that are surely in flight after it, and those that it may remove. */
  readonly #needed: readonly number[][];
  readonly #removed: readonly number[][];
  /** The steps from other states, by their targets. Each is its source, and then its move. */
  readonly #starts: Int32Array;
  readonly #steps: Int32Array;
  /** The visits that no run gets to, and after them those of the current walk. */
  readonly #closed: Visits;
  /** The visits that a run may get to. */
  readonly #open: Visits;
  readonly #set: Int32Array;
  readonly #after: Int32Array;
  readonly #inFlight: Int32Array;
  /** For each state, the messages that every run has in flight there. */
  #sure: Int32Array | undefined;
  #visitCount = 0;

  constructor(graph: StepGraph) {
    const { states, offsets, targets, labels, moves, lanes } = graph;
    this.#graph = graph;
    this.#needed = moves.map((move) =>
      listMembers(move.surelySent | (move.received & ~move.removed)),
    );
    this.#removed = moves.map((move) => listMembers(move.removed).filter((m) => m < lanes.length));
    const width = Math.max(1, Math.ceil(lanes.length / 32));
    [this.#set, this.#after, this.#inFlight] = [0, 1, 2].map(() => new Int32Array(width));
    [this.#closed, this.#open] = [new Visits(states), new Visits(states)];

    const starts = new Int32Array(states + 1);
    const visitSteps = (visit: (source: number, target: number, move: number) => void) => {
      for (let state = 0; state < states; state++)
        for (let edge = offsets[state] | 0; edge < offsets[state + 1]; edge++)
          if (targets[edge] !== CUT && targets[edge] !== state)
            visit(state, targets[edge], labels[edge]);
    };
    visitSteps((_, target) => (starts[target] += 2));
    for (let state = 0; state < states; state++) starts[state + 1] += starts[state];
    const steps = new Int32Array(starts[states]);
    visitSteps((source, target, move) => {
      steps[--starts[target]] = move;
      steps[--starts[target]] = source;
    });
    [this.#starts, this.#steps] = [starts, steps];
  }

  get bytes(): number {
    const arrays = [this.#steps, this.#closed.words, this.#open.words, this.#sure];
    return arrays.reduce((sum, one) => sum + (one?.byteLength ?? 0), 3 * this.#starts.byteLength);
  }

  *mayReach(wait: Loop): Generator<void, boolean> {
    const [closed, set, after] = [this.#closed, this.#set, this.#after];
    // One pass over the graph pays once the walks have cost as much.
    if (this.#visitCount > this.#graph.states) this.#sure ??= yield* this.#findSureMessages();
    const first = closed.end;
    const possible = listMembers(wait.possible);
    const stack: number[] = [];
    for (const state of wait.states) {
      addAll(set.fill(0), possible);
      if (this.#visit(state, NONE, first, stack)) return this.#endAsReached(NONE, first);
    }
    for (let count = 1; stack.length > 0; count++) {
      const visit = stack.pop()!;
      this.#visitCount++;
      if (count > MAX_VISITS) return this.#endAsReached(NONE, first);
      const state = closed.words[visit + STATE];
      closed.load(visit, after);
      for (let at = this.#starts[state]; at < this.#starts[state + 1]; at += 2) {
        const move = this.#steps[at + 1];
        if (!hasAll(after, this.#needed[move])) continue;
        for (let i = 0; i < set.length; i++) set[i] = after[i];
        addAll(set, this.#removed[move]);
        if (this.#visit(this.#steps[at], visit, first, stack))
          return this.#endAsReached(visit, first);
      }
      if (count % STATES_BETWEEN_PAUSES === 0) yield;
    }
    return false;
  }

  /** Returns whether a run may get to the state with only the messages of `#set`. If unsure, it adds a visit. */
  #visit(state: number, parent: number, first: number, stack: number[]): boolean {
    const [closed, set, inFlight] = [this.#closed, this.#set, this.#inFlight];
    const { sets, initialMessages } = this.#graph.merged;
    sets.copyWords(state, inFlight);
    for (let i = 0; i < set.length; i++) set[i] &= inFlight[i];
    for (let i = 0; this.#sure !== undefined && i < set.length; i++)
      if ((this.#sure[state * set.length + i] & ~set[i]) !== 0) return false;
    if (closed.hasAround(state, set, 0)) return false;
    const { words } = closed;
    let count = 0;
    for (let one = closed.latest[state]; one >= first; one = words[one + EARLIER]) count++;
    if (count >= MAX_SETS_PER_STATE)
      for (let one = closed.latest[state]; one >= first; one = words[one + EARLIER])
        for (let i = 0; i < set.length; i++) set[i] |= words[one + SET + i];
    this.#undoStepsInPlace(state);
    // Once every message of a state is allowed, nothing can block the way to it.
    let missing = 0;
    for (let i = 0; i < set.length; i++) missing |= inFlight[i] & ~set[i];
    if (missing === 0 || this.#open.hasAround(state, set, -1)) return true;
    if (initialMessages.get(state)?.some((sent) => hasAll(set, sent))) return true;
    if (!closed.hasAround(state, set, 0)) stack.push(closed.add(state, set, parent));
    return false;
  }

  /** Most waits that no run gets to lack a message that each way there has sent, and none has removed. */
  *#findSureMessages(): Generator<void, Int32Array> {
    const { states, offsets, targets, labels, merged } = this.#graph;
    const set = this.#set;
    const sure = new Int32Array(states * set.length);
    const [isSeen, isQueued] = [new Uint8Array(states), new Uint8Array(states)];
    const queue: number[] = [];
    const narrow = (state: number): void => {
      let hasChanged = isSeen[state] === 0;
      for (let i = 0, at = state * set.length; i < set.length; i++, at++) {
        const both = isSeen[state] === 0 ? set[i] : sure[at] & set[i];
        hasChanged ||= both !== sure[at];
        sure[at] = both;
      }
      isSeen[state] = 1;
      if (hasChanged && isQueued[state] === 0) queue.push(state);
      if (hasChanged) isQueued[state] = 1;
    };
    for (const [state, lists] of merged.initialMessages) {
      for (const sent of lists) {
        addAll(set.fill(0), sent);
        narrow(state);
      }
    }
    for (const [count, state] of queue.entries()) {
      isQueued[state] = 0;
      for (let edge = offsets[state] | 0, end = offsets[state + 1] | 0; edge < end; edge++) {
        if (targets[edge] === CUT) continue;
        for (let i = 0; i < set.length; i++) set[i] = sure[state * set.length + i];
        for (const message of this.#removed[labels[edge]]) set[message >> 5] &= ~(1 << message);
        addAll(set, this.#needed[labels[edge]]);
        narrow(targets[edge]);
      }
      if (count % STATES_BETWEEN_PAUSES === 0) yield;
    }
    return sure;
  }

  /** A step from a state to itself only adds to the set, so taking all of them at once loses no way. */
  #undoStepsInPlace(state: number): void {
    const { offsets, targets, labels } = this.#graph;
    const set = this.#set;
    for (let isBlocked = true, hasGrown = true; isBlocked && hasGrown; ) {
      isBlocked = hasGrown = false;
      for (let edge = offsets[state] | 0, end = offsets[state + 1] | 0; edge < end; edge++) {
        if (targets[edge] !== state || hasAll(set, this.#removed[labels[edge]])) continue;
        if (hasAll(set, this.#needed[labels[edge]])) {
          addAll(set, this.#removed[labels[edge]]);
          hasGrown = true;
        } else isBlocked = true;
      }
    }
  }

  /** The walk was not finished, so its visits are not closed. Those on the way to `last` are open. */
  #endAsReached(last: number, first: number): true {
    const closed = this.#closed;
    for (let visit = last; visit !== NONE; visit = closed.words[visit + PARENT]) {
      closed.load(visit, this.#set);
      this.#open.add(closed.words[visit + STATE], this.#set, NONE);
    }
    closed.removeFrom(first, this.#set.length);
    return true;
  }
}
