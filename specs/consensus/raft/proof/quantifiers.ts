// The predicates and quantifiers in which the lemmas of all five parts are written.
import { range } from "../../../language/index.ts";
import type { Constants } from "../raft-disk.ts";
import { type Queue, type Spec, type State, type Summary, summarize } from "./ghosts.ts";
import { has, isLed, type Log, type Memory, type Sent, type ServerId } from "./state.ts";

export const hasVoted = (s: State, t: number, c: ServerId, voter: ServerId) => s.sent[t].candidate[c].votes.has(voter);
export const isDecided = (s: State, t: number, k: number) => s.proof.term[t].decided[k] >= 0;
/** The leader of a later term `u` inherited nothing from the terms in between. */
export const isNext = (s: State, t: number, u: number) => {
  const { inherited } = s.proof.term[u];
  return t < u && isLed(s, u) && (inherited < 0 || s.sent[u].log[inherited].term <= t);
};
type Servers = (j: ServerId) => boolean;

export const createQuantifiers = ({ state }: Spec, constants: Constants) => {
  const Server = state.server.keys;
  const Term = state.sent.keys;
  const Position = range(-1, constants.entries - 1);
  const founders = Server.values.slice(0, constants.voters);
  const votersAt =
    (log: Log, p: number): Servers =>
    (j) =>
      p >= 0 ? log[p].voters.includes(j) : founders.includes(j);
  const votersOf =
    (log: Log): Servers =>
    (j) =>
      (log.length > 0 ? log[log.length - 1].voters : founders).includes(j);
  const { changesOnApply = false } = constants;
  /** A *seat* is the position of the entry that names the voters in force. */
  const seatOf = ({ log, appliedIndex }: Memory) => (changesOnApply ? appliedIndex : log.length) - 1;
  const electionSeat = (s: State, t: number) => (changesOnApply ? s.proof.term[t].electedWith : s.proof.term[t].inherited);
  const decisionSeat = (s: State, t: number, k: number) => s.proof.term[t].decidedWith[k];
  const anchorOf = (s: State, t: number, p: number) => (changesOnApply ? p : s.proof.term[t].marks[p].anchor);
  /** Whether a log has the anchor that the log of term `t` has at position `p`. */
  const hasAnchor = (s: State, log: Log, t: number, p: number) =>
    anchorOf(s, t, p) < 0 || has(log, anchorOf(s, t, p), s.sent[t].log[anchorOf(s, t, p)].term);
  const votersFor = ({ log, appliedIndex }: Memory): Servers =>
    changesOnApply ? (j) => (appliedIndex > 0 ? log[appliedIndex - 1].voters : founders).includes(j) : votersOf(log);
  const isMajority = (votes: Servers, isFor: Servers) => {
    let margin = 0;
    for (const j of Server) if (votes(j)) margin += isFor(j) ? 1 : -1;
    return margin > 0;
  };
  const eachServer = (holds: (s: State, me: Memory, i: ServerId) => boolean) => (s: State) =>
    Server.every((i) => holds(s, s.server[i], i));
  const eachQueue = (holds: (queue: Queue, me: Memory) => boolean) => eachServer((s, me, i) => holds(s.proof.queue[i], me));
  type Equality = (one: Summary, other: Summary) => boolean;
  return {
    Server,
    Term,
    Position,
    isMajority,
    votersAt,
    votersOf,
    votersFor,
    seatOf,
    electionSeat,
    decisionSeat,
    anchorOf,
    hasAnchor,
    electorateOf: (s: State, t: number) => votersAt(s.sent[t].log, electionSeat(s, t)),
    areEqual: (one: Servers, other: Servers) => Server.every((j) => one(j) === other(j)),
    areNear: (one: Servers, other: Servers) =>
      Server.every((i) => Server.every((j) => i === j || one(i) === other(i) || one(j) === other(j))),
    /** Ranges over the prefixes of each term's log, by their last positions. */
    eachPrefix: (holds: (s: State, log: Log, t: number, p: number) => boolean) => (s: State) =>
      Term.every((t) => Position.every((p) => p >= s.sent[t].log.length || holds(s, s.sent[t].log, t, p))),
    /** A candidate has enough votes, and may become the leader in its next step. */
    isWinner: (s: State, c: ServerId) =>
      s.server[c].role === "candidate" && isMajority(votersFor(s.server[c]), (j) => hasVoted(s, s.server[c].currentTerm, c, j)),
    eachServer,
    eachQueue,
    eachTerm: (holds: (s: State, sent: Sent, t: number) => boolean) => (s: State) => Term.every((t) => holds(s, s.sent[t], t)),
    eachWrite: (holds: (s: State, write: Memory["writes"][number], change: Queue[number], i: ServerId) => boolean) =>
      eachServer((s, me, i) => me.writes.every((write, k) => holds(s, write, s.proof.queue[i][k], i))),
    startsAtDisk: (equal: Equality) =>
      eachQueue((queue, me) =>
        queue.length === 0 ? equal(summarize(me.disk), summarize(me)) : equal(summarize(me.disk), queue[0].before),
      ),
    // With `q !== k + 1`, the prover would eliminate `q`, and then not try other lemmas at that position.
    isLinked: (equal: Equality) =>
      eachQueue((queue) =>
        queue.every((one, k) => queue.every((next, q) => q <= k || q > k + 1 || equal(one.after, next.before))),
      ),
    endsAtMemory: (equal: Equality) =>
      eachQueue((queue, me) => queue.every(({ after }, k) => k + 1 < queue.length || equal(after, summarize(me)))),
  };
};
