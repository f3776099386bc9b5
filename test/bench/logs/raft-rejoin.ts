// Raft in which a new disk takes the name of a removed member. Each entry of a log holds a set of
// voters, and most guards search the log for the last one, through several helpers.
//
// A disk is called "c" or "c2", and its name is the first letter. Configurations list the disks that
// the operator meant, but the protocol reads only their names. An election is one step, and so is a
// request with its response.
import {
  boolean,
  type GuardState,
  ghost,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  setOf,
  spec,
  subsets,
  type Write,
} from "../../../specs/language/index.ts";

interface Constants {
  founders: string[];
  joiners: string[];
  terms: number;
  entries: number;
}

export const raftRejoin = ({ founders, joiners, terms, entries }: Constants) => {
  const disks = [...founders, ...joiners];
  const Disk = oneOf(disks[0], ...disks.slice(1));
  const [Term, Index] = [range(0, terms), range(0, entries)];
  /** An entry without voters is a leader's first, which changes nothing. */
  const Entry = record({ term: Term, voters: setOf(Disk), learner: optional(Disk) });
  const Log = listOf(Entry, { atMost: entries });
  const state = {
    node: mapOf(
      Disk,
      record({
        status: oneOf("unborn", "up", "lost"),
        term: Term,
        log: Log,
        first: setOf(Disk),
        /** A position is `term * (entries + 1) + index`. */
        joinedAt: range(0, (terms + 1) * (entries + 1)),
        /** The disks that the transport refuses, because it has met another of that name. */
        refuses: setOf(Disk),
        leads: boolean,
        commit: Index,
        /** The disks that have acknowledged the leader's last entry. */
        acks: setOf(Disk),
      }),
    ),
    /** What the operator has been told. */
    committed: Log,
    history: ghost({ overwritten: boolean, miscounted: boolean }),
  };
  type S = GuardState<typeof state>;
  type W = Write<typeof state>;
  type L = S["committed"];

  const twin: Record<string, string | undefined> = Object.fromEntries(
    disks.map((d) => [d, disks.find((e) => e !== d && e[0] === d[0])]),
  );
  const isJoiner = (d: string) => joiners.includes(d);
  const isHeir = (d: string) => d.length > 1;
  const means = (set: { has(d: string): boolean }, d: string) =>
    set.has(d) || (twin[d] !== undefined && set.has(twin[d]));
  const position = (term: number, index: number) => term * (entries + 1) + index;
  const end = (log: L) => (log.length === 0 ? 0 : position(log[log.length - 1].term, log.length));
  const lastChange = (log: L, length: number) => {
    let k = length - 1;
    while (k >= 0 && log[k].voters.size === 0) k--;
    return k;
  };
  const votersAt = (s: S, i: string, length: number) => {
    const k = lastChange(s.node[i].log, length);
    return k < 0 ? s.node[i].first : s.node[i].log[k].voters;
  };
  const learnerAt = (log: L, length: number) =>
    lastChange(log, length) < 0 ? null : log[lastChange(log, length)].learner;
  const voters = (s: S, i: string) => votersAt(s, i, s.node[i].log.length);
  const isMajority = (s: S, i: string, has: (d: string) => boolean) =>
    2 * voters(s, i).count((d) => means({ has }, d)) > voters(s, i).size;
  const isTrueMajority = (s: S, i: string, has: (d: string) => boolean) =>
    2 * voters(s, i).count(has) > voters(s, i).size;
  /** Whether `j` is in any configuration from index `from` on. */
  const isMember = (s: S, i: string, j: string, from: number) => {
    for (let k = from; k <= s.node[i].log.length; k++)
      if (votersAt(s, i, k).some((d) => d[0] === j[0]) || learnerAt(s.node[i].log, k)?.[0] === j[0])
        return true;
    return false;
  };
  const mayMeanPredecessor = (s: S, j: string, logEnd: number) =>
    isJoiner(j) && (s.node[j].log.length === 0 || s.node[j].joinedAt > logEnd);

  // The transport refuses a second disk of a name until it learns of the change.
  const since = (log: L, j: string) => log.findLastIndex((e) => e.learner?.[0] === j[0]);
  /** A node that was added later than `i` knows is admitted as a guest. */
  const accepts = (s: S, i: string, j: string) =>
    !s.node[i].refuses.has(j) || since(s.node[j].log, j) > since(s.node[i].log, j);
  const connects = (s: S, i: string, j: string) =>
    s.node[j].status === "up" && i[0] !== j[0] && accepts(s, i, j) && accepts(s, j, i);
  const meet = (s: W, i: string, j: string) => {
    const other = twin[j];
    if (other === undefined) return;
    s.node[i].refuses.remove(j);
    if (s.node[other].status !== "lost") s.node[i].refuses.add(other);
  };
  const forget = (s: W, i: string, j: string) => {
    for (const d of disks) if (d[0] === j[0]) s.node[i].refuses.remove(d);
  };

  const follow = (s: W, j: string, term: number) => {
    const n = s.node[j];
    [n.term, n.leads, n.commit] = [term, false, 0];
    n.acks.clear();
  };
  const append = (s: W, i: string, next: string[], learner: string | null) => {
    s.node[i].log.push({ term: s.node[i].term, voters: new Set(next), learner });
    s.node[i].acks.assign([i]);
  };
  const hear = (s: W, i: string, j: string, commit: number) => {
    const [{ term }, n] = [s.node[i], s.node[j]];
    meet(s, i, j);
    meet(s, j, i);
    if (isJoiner(j) && n.log.length === 0 && n.joinedAt < position(term, 0))
      n.joinedAt = position(term, commit);
    follow(s, j, term);
  };
  const copy = (s: W, i: string, j: string, length: number) => {
    const [from, to] = [s.node[i].log, s.node[j].log];
    for (let k = 0; k < length; k++) {
      if (k < to.length && to[k].term === from[k].term) continue;
      to.length = k;
      to.push(from[k]);
      const { learner } = from[k];
      if (learner !== null && learner[0] !== i[0]) forget(s, j, learner);
    }
    if (length === from.length) s.node[i].acks.add(j);
  };
  const reaches = (s: S, i: string, j: string) =>
    s.node[i].leads && s.node[j].term <= s.node[i].term && connects(s, i, j);
  const mayChange = (s: S, i: string) =>
    s.node[i].leads && s.node[i].commit === s.node[i].log.length && s.node[i].commit < entries;
  const learner = (s: S, i: string) => learnerAt(s.node[i].log, s.node[i].log.length);
  const agreedVoters = (s: S) => {
    const k = lastChange(s.committed, s.committed.length);
    return k < 0 ? founders : [...s.committed[k].voters];
  };

  return spec({
    name: "raft-rejoin",
    state,
    init: {
      node: (d) => ({
        status: isJoiner(d) ? "unborn" : "up",
        term: 0,
        log: [],
        first: founders,
        joinedAt: 0,
        leads: false,
        commit: 0,
        acks: [],
        refuses: !isJoiner(d) ? disks.filter((e) => isHeir(e) && e[0] !== d[0]) : [],
      }),
      committed: [],
      history: { overwritten: false, miscounted: false },
    },
    actions: {
      elect: {
        params: { i: Disk, term: range(1, terms), by: subsets(Disk) },
        guard: {
          campaigns: (s, { i, term, by }) =>
            s.node[i].status === "up" &&
            s.node[i].term < term &&
            by.includes(i) &&
            s.node[i].log.length < entries,
          nextTerm: (s, { term }) => Disk.some((d) => s.node[d].term >= term - 1),
          asked: (s, { i, by }) =>
            by.every(
              (j) =>
                j === i ||
                (means(voters(s, i), j) && connects(s, i, j) && !by.includes(twin[j] ?? "")),
            ),
          granted: (s, { i, term, by }) =>
            by.every((j) => s.node[j].term < term && end(s.node[j].log) <= end(s.node[i].log)),
          joined: (s, { i, by }) => by.every((j) => !mayMeanPredecessor(s, j, end(s.node[i].log))),
          wasVoter: (s, { i }) =>
            means(s.node[i].first, i) || s.node[i].log.some((e) => means(e.voters, i)),
          majority: (s, { i, by }) => isMajority(s, i, (d) => by.includes(d)),
        },
        effect: (s, { i, term, by }) => {
          if (!isTrueMajority(s, i, (d) => by.includes(d))) s.history.miscounted = true;
          for (const j of by) {
            follow(s, j, term);
            if (j === i) continue;
            meet(s, i, j);
            meet(s, j, i);
          }
          for (const d of joiners)
            if (isHeir(d) && d[0] !== i[0] && s.node[d].status === "unborn")
              s.node[i].refuses.add(d);
          s.node[i].leads = true;
          append(s, i, [], null);
        },
      },
      replicate: {
        params: { i: Disk, j: Disk, length: Index },
        guard: (s, { i, j, length }) =>
          length <= s.node[i].log.length && reaches(s, i, j) && isMember(s, i, j, s.node[i].commit),
        effect: (s, { i, j, length }) => {
          hear(s, i, j, s.node[i].commit);
          copy(s, i, j, length);
        },
      },
      commit: {
        params: { i: Disk },
        guard: (s, { i }) =>
          s.node[i].leads &&
          s.node[i].commit < s.node[i].log.length &&
          isMajority(s, i, (d) => s.node[i].acks.has(d)),
        effect: (s, { i }) => {
          const n = s.node[i];
          if (!isTrueMajority(s, i, (d) => n.acks.has(d))) s.history.miscounted = true;
          n.commit = n.log.length;
          for (let k = 0; k < n.commit; k++)
            if (k === s.committed.length) s.committed.push(n.log[k]);
            else if (s.committed[k].term !== n.log[k].term) s.history.overwritten = true;
          if (!means(voters(s, i), i)) follow(s, i, n.term);
        },
      },
      remove: {
        params: { i: Disk, j: Disk },
        guard: (s, { i, j }) =>
          mayChange(s, i) && learner(s, i) === null && voters(s, i).has(j) && voters(s, i).size > 1,
        effect: (s, { i, j }) =>
          append(
            s,
            i,
            [...voters(s, i)].filter((d) => d !== j),
            null,
          ),
      },
      add: {
        params: { i: Disk, j: Disk },
        guard: (s, { i, j }) =>
          mayChange(s, i) &&
          isJoiner(j) &&
          s.node[j].status === "up" &&
          learner(s, i) === null &&
          !isMember(s, i, j, s.node[i].commit),
        effect: (s, { i, j }) => {
          forget(s, i, j);
          append(s, i, [...voters(s, i)], j);
        },
      },
      /** The vote goes to whichever disk has caught up under the learner's name. */
      promote: {
        params: { i: Disk, j: Disk },
        guard: (s, { i, j }) =>
          mayChange(s, i) && learner(s, i)?.[0] === j[0] && s.node[i].acks.has(j),
        effect: (s, { i, j }) => append(s, i, [...voters(s, i), j], null),
      },
      startJoiner: {
        params: { j: Disk },
        environment: true,
        guard: {
          unborn: (s, { j }) => s.node[j].status === "unborn" && s.committed.length > 0,
          removed: (s, { j }) => agreedVoters(s).every((d) => d[0] !== j[0]),
        },
        effect: (s, { j }) => {
          s.node[j].status = "up";
          s.node[j].first.assign(founders.filter((d) => d[0] !== j[0]));
          const old = twin[j];
          if (old === undefined) return;
          follow(s, old, 0);
          s.node[old].status = "lost";
          s.node[old].log.length = 0;
          s.node[old].refuses.clear();
        },
      },
    },
    invariants: {
      committedStays: (s) => !s.history.overwritten,
      oneLeaderPerTerm: (s) =>
        Disk.every((i) =>
          Disk.every(
            (j) =>
              i === j || !s.node[i].leads || !s.node[j].leads || s.node[i].term !== s.node[j].term,
          ),
        ),
      /** Every quorum is one of disks, so the run is one of Raft without reused names. */
      quorumsAreOfDisks: (s) => !s.history.miscounted,
    },
    witnesses: {
      joinerVotes: (s) => s.committed.some((e) => e.voters.has(joiners[joiners.length - 1])),
    },
    terminal: () => true,
  });
};
