/**
 * An exercise with five servers, A to E. A leads term 3, and an entry of that term is stored on A, B and C. Then A crashes and
 * stays down. Who can be elected? Is the entry committed? Does a new leader keep it?
 *
 * Each answer is a property, checked in coarse steps over all runs of two more terms.
 *
 * Source:     The protocol is that of coarse.ts, from Ongaro and Ousterhout, "In Search of an Understandable Consensus
 *             Algorithm".
 * Simplified: An election is one step, and so is replicating an entry to one server.
 */
import { instancesOf, type Read, spec } from "../../language/index.ts";
import { isSame } from "./log.ts";
import type { ServerId } from "./raft.ts";
import { s1 as a, s2 as b, s3 as c, s4 as d, s5 as e, log, situation } from "./raft-instance.ts";
import { type Constants, raft } from "./variants/raft-variants.ts";

const [entry] = log(3);

export const exercise = (constants: Constants) => {
  const { state, init, actions } = raft(constants);
  const { keys: Term } = state.history.fields.leaders;
  const later = Term.filter((term) => term > 3);
  /** Whether `i` is the first leader after the crash. */
  const isSuccessor = (s: Read<typeof state>, i: ServerId) =>
    later.some((term) => s.history.leaders[term].has(i)) &&
    later.every((term) => s.history.leaders[term].every((other) => other === i));

  return spec({
    name: "raft-exercise",
    state,
    init,
    actions,
    invariants: {
      // Who can be elected? A violation of one of these invariants shows that the server can.
      notA: (s) => !isSuccessor(s, a),
      notB: (s) => !isSuccessor(s, b),
      notC: (s) => !isSuccessor(s, c),
      notD: (s) => !isSuccessor(s, d),
      notE: (s) => !isSuccessor(s, e),
      /** D and E can be elected only after a leader has replicated the entry to them. */
      notDWithoutTheEntry: (s) => s.server[d].role !== "leader" || isSame(s.server[d].log[0], entry),

      // Is the entry committed?
      /** No live server knows that the entry is committed. */
      neverKnown: (s) => s.history.committed.length === 0,
      /** The entry is only ever committed together with an entry of the new leader's own term. */
      neverKnownAlone: (s) => s.history.committed.length !== 1,
      /** If anything is committed, this entry is the first. */
      neverReplaced: (s) => s.history.committed.length === 0 || isSame(s.history.committed[0], entry),

      // Does a new leader keep it?
      kept: (s) => [b, c, d, e].every((i) => s.server[i].role !== "leader" || isSame(s.server[i].log[0], entry)),
    },
    witnesses: {
      succeeded: (s) => later.some((term) => s.history.leaders[term].size > 0),
      committed: (s) => s.history.committed.length === 2,
    },
  });
};

const instance = instancesOf(import.meta.url);
const fiveServers = { servers: 5, terms: 5, entries: 2, inFlight: 1, coarse: true };
const has = { currentTerm: 3, votedFor: a, log: log(3) };
const lacks = { currentTerm: 3, votedFor: a };
const init = situation([has, has, has, lacks, lacks], { 3: a });
const deadlockAllowed = "the terms have run out";

export const aStaysDown = instance(exercise, fiveServers, {
  name: "a-stays-down",
  init,
  allow: { aIsDown: (before, after) => after.server[a].currentTerm === before.server[a].currentTerm },
  deadlockAllowed,
});

/** A restarts immediately with its persistent state. One more election follows. */
export const aComesBack = instance(exercise, { ...fiveServers, terms: 4 }, { name: "a-comes-back", init, deadlockAllowed });
