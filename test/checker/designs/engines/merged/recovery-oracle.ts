// Decides the recovery of a generated election on its real states. It shares no code with the checker, so it is an
// oracle for checker/designs/engines/merged/recovery.ts.
import {
  type Election,
  FAULT,
  findHandler,
  LAST_FAULTY_TERM,
  LAST_TERM,
  REQUEST,
  type Rule,
  TICK,
  TIMEOUT,
} from "./random-election.ts";

/** A state is a number: the two nodes in its low 12 bits, and one bit for each message above them. */
const getTerm = (s: number, n: number) => ((s % 4096) >> (6 * n)) & 15;
const getPhase = (s: number, n: number) => ((s % 4096) >> (6 * n + 4)) & 3;
const CEILING = -1;
/** The constraints of fairness are 0 and 1 for timeouts, 2 and 3 for ticks, and 4 on for messages. Faults have -1, and requests -2. */
type Edge = readonly [constraint: number, target: number];

const listSteps = ({ rules, isLossy }: Election, s: number): Edge[] => {
  const edges: Edge[] = [];
  const add = (constraint: number, before: number, n: number, rule: Rule | null, term: number) => {
    let [nodes, inFlight] = [s % 4096, before];
    if (rule !== null) {
      const next = (rule.adopts ? term : getTerm(s, n)) + rule.add;
      if (next > LAST_TERM) return void edges.push([constraint, CEILING]);
      nodes = (nodes & ~(63 << (6 * n))) | ((next | (rule.phase << 4)) << (6 * n));
      if (rule.send >= 0) inFlight |= 1 << (4 * next + 2 * rule.send + 1 - n);
    }
    if (4096 * inFlight + nodes !== s) edges.push([constraint, 4096 * inFlight + nodes]);
  };
  const getRules = (n: number) => rules[getTerm(s, n) > LAST_FAULTY_TERM ? n + 2 : n];
  const inFlight = Math.floor(s / 4096);
  for (const n of [0, 1])
    for (const [first, constraint] of [
      [TIMEOUT, n],
      [TICK, 2 + n],
      [FAULT, -1],
      [REQUEST, -2],
    ])
      add(constraint, inFlight, n, getRules(n)[first + getPhase(s, n)], getTerm(s, n));
  for (let m = 0; inFlight >> m > 0; m++) {
    if (((inFlight >> m) & 1) === 0) continue;
    const [to, term, rest] = [m & 1, m >> 2, inFlight ^ (1 << m)];
    add(
      4 + m,
      rest,
      to,
      getRules(to)[findHandler((m >> 1) & 1, getPhase(s, to), term, getTerm(s, to))],
      term,
    );
    if (isLossy) add(-1, rest, to, null, 0);
  }
  return edges;
};

/** Returns the strongly connected parts in which every constraint is taken, or is disabled somewhere. */
const findFairLoops = (
  states: readonly number[],
  follow: (s: number) => readonly Edge[],
  getEnabled: (s: number) => number,
): number[][] => {
  const among = new Set(states);
  const [index, low, isOpen] = [
    new Map<number, number>(),
    new Map<number, number>(),
    new Set<number>(),
  ];
  const [stack, loops]: [number[], number[][]] = [[], []];
  const visit = (s: number): void => {
    low.set(s, index.size);
    index.set(s, index.size);
    stack.push(s);
    isOpen.add(s);
    for (const [, t] of follow(s)) {
      if (!among.has(t)) continue;
      if (!index.has(t)) visit(t);
      if (isOpen.has(t)) low.set(s, Math.min(low.get(s)!, low.get(t)!));
    }
    if (low.get(s) !== index.get(s)) return;
    const loop = new Set(stack.splice(stack.lastIndexOf(s)));
    let starved = -1;
    for (const one of loop) {
      isOpen.delete(one);
      starved &= getEnabled(one);
      for (const [constraint, t] of follow(one))
        if (constraint >= 0 && loop.has(t)) starved &= ~(1 << constraint);
    }
    if (starved === 0) loops.push([...loop]);
  };
  for (const s of states) if (!index.has(s)) visit(s);
  return loops;
};

export type Outcome =
  | "recovers"
  | "loops within"
  | "loops beyond"
  | "leaves the types"
  | "too large";

/** The runs that a result says it has left out. */
export interface Assumed {
  readonly takesTurns: boolean;
  readonly omitsLaterRequests?: boolean;
  readonly omitsLaterTimeouts?: boolean;
  /** Whether a run that has met the goal beyond the bound is followed only as far as the types reach. */
  readonly mayEndAfterRecovery?: boolean;
}

const MAX_STATES = 20_000;

export const decideRecovery = (election: Election, assumed: Assumed): Outcome => {
  const { kind, requestsEnd } = election;
  const memo = new Map<number, Edge[]>();
  const getSteps = (s: number) => memo.get(s) ?? memo.set(s, listSteps(election, s)).get(s)!;
  const has = (s: number, phase: number) => getPhase(s, 0) === phase || getPhase(s, 1) === phase;
  const isWithin = (s: number) =>
    s !== CEILING && getTerm(s, 0) <= LAST_FAULTY_TERM && getTerm(s, 1) <= LAST_FAULTY_TERM;
  const isOwed = (s: number) => kind === "eventuallyAlways" || !has(s, 2);
  const mayRest = kind === "leadsTo" || kind === "infinitelyOften";
  /** Whether a run owes the goal in `s`, if it did before. */
  const owesIn = (s: number, owed: boolean) =>
    isOwed(s) && (owed || kind === "infinitelyOften" || (kind === "leadsTo" && has(s, 1)));
  const mayRepeat = (c: number) => c >= 0 || (c === -2 && !requestsEnd);
  const getEnabled = (s: number) =>
    getSteps(s).reduce((bits, [c]) => (c < 0 ? bits : bits | (1 << c)), 0);

  /** Finds for each state the timeouts that may fire, and those that stay enabled in its wait. */
  const createWaits = (mayEnter: (s: number) => boolean, takesRequests: boolean) => {
    const listOthers = (s: number) =>
      getSteps(s).filter(
        ([c, t]) =>
          (c >= 2 || (c < 0 && mayRepeat(c) && takesRequests)) && (t === CEILING || mayEnter(t)),
      );
    const findWaits = (states: number[]) =>
      findFairLoops(states, listOthers, (s) => getEnabled(s) & ~3);
    const waits = new Map<number, { mayFire: number; pending: number }>();
    const allow = (wait: number[], mayFire: number) => {
      const pending = wait.reduce((bits, s) => bits & getEnabled(s), 3);
      for (const s of wait)
        waits.set(s, {
          mayFire: waits.get(s)!.mayFire | mayFire,
          pending: waits.get(s)!.pending & pending,
        });
    };
    return (start: number) => {
      if (waits.has(start)) return waits.get(start);
      const fresh = new Set([start]);
      for (const s of fresh)
        for (const [, t] of listOthers(s))
          if (t !== CEILING && !waits.has(t) && fresh.size < MAX_STATES) fresh.add(t);
      for (const s of fresh) waits.set(s, { mayFire: 0, pending: 3 });
      if (waits.size >= MAX_STATES) return undefined;
      for (const wait of findWaits([...fresh]))
        if (mayEnter === isOwed && wait.some((s) => !has(s, 2))) allow(wait, 3);
        else
          for (const n of [0, 1])
            for (const part of findWaits(wait.filter((s) => getEnabled(s) & (1 << n))))
              allow(part, 1 << n);
      return waits.get(start);
    };
  };
  // A run that owes its goal for good waits only among the states that miss it. Until then, any wait will do
  // for a timeout that stays enabled in it.
  const getOwingWait = createWaits(isOwed, true);
  const getAnyWait = createWaits(() => true, !assumed.omitsLaterRequests);

  // A node of the product is 6 * state + 2 * turn + owes, where turn - 1 is the timeout that must let the other go first.
  const getState = (node: number) => Math.floor(node / 6);
  const toNode = (s: number, turn: number, owes: boolean) => 6 * s + 2 * turn + Number(owes);
  const starts = new Set([toNode(0, 0, owesIn(0, kind !== "leadsTo"))]);
  for (const node of starts)
    for (const [, t] of getSteps(getState(node)))
      if (isWithin(t) && (mayRest || isOwed(t)))
        starts.add(toNode(t, 0, owesIn(t, node % 2 === 1)));

  const product = new Map<number, Edge[]>([...starts].map((node) => [node, []]));
  const successors = new Map<number, number[]>();
  for (const [node, edges] of product) {
    const targets: number[] = [];
    successors.set(node, targets);
    const [s, turn, owes] = [getState(node), (node % 6) >> 1, node % 2 === 1];
    const owingWait = owes ? getOwingWait(s) : { mayFire: 0, pending: 3 };
    const followsRest = mayRest && (isWithin(s) || !assumed.omitsLaterTimeouts);
    const anyWait = followsRest ? getAnyWait(s) : { mayFire: 0, pending: 3 };
    if (owingWait === undefined || anyWait === undefined) return "too large";
    for (const [c, t] of getSteps(s)) {
      const isTimeout = c === 0 || c === 1;
      const isOwing = !isTimeout || (owingWait.mayFire & (1 << c)) !== 0;
      const { mayFire, pending } = isOwing ? owingWait : anyWait;
      const isOtherPending = assumed.takesTurns && isTimeout && (pending & (2 >> c)) !== 0;
      if (
        c === -1 ||
        (isTimeout && ((mayFire & (1 << c)) === 0 || (isOtherPending && turn === c + 1)))
      )
        continue;
      const isLater = requestsEnd || (!owes && !isWithin(s));
      if (c === -2 && assumed.omitsLaterRequests && isLater) continue;
      if (t === CEILING) targets.push(CEILING);
      if (t === CEILING || !(mayRest || isOwed(t))) continue;
      const next = toNode(t, isTimeout ? (isOtherPending ? c + 1 : 0) : turn, owesIn(t, owes));
      if (owes && next % 2 === 1 && isOwing && mayRepeat(c)) edges.push([c, next]);
      targets.push(next);
      if (!product.has(next)) product.set(next, []);
    }
  }
  const loops = findFairLoops(
    [...product.keys()].filter((node) => node % 2 === 1),
    (node) => product.get(node)!,
    (node) => getEnabled(getState(node)),
  )
    .map((loop) => loop.map(getState))
    .filter((loop) => loop.some((s) => !has(s, 2)));
  if (loops.some((loop) => loop.every(isWithin))) return "loops within";
  if (loops.length > 0) return "loops beyond";
  const reached = new Set(starts);
  for (const node of reached) {
    const hasRecovered = node % 2 === 0 && !isWithin(getState(node));
    if (node === CEILING || (hasRecovered && assumed.mayEndAfterRecovery)) continue;
    for (const next of successors.get(node)!) reached.add(next);
  }
  return reached.has(CEILING) ? "leaves the types" : "recovers";
};
