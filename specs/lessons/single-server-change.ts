/**
 * Raft's single-server membership change: two leaders change the configuration, and their majorities do not overlap.
 *
 * Adding or removing one server at a time looks safe, since every majority of the old members overlaps with every majority
 * of the new ones. But this holds only for consecutive configurations. Suppose that a leader's change reached no other
 * server, that another leader makes a different change, and that the first one is elected again. Their configurations are
 * two changes apart, and their majorities need not overlap. So a leader must commit an entry of its own term before it
 * changes the configuration. After that, a server with an older uncommitted change can no longer be elected.
 *
 * Source:     Ongaro, "bug in single-server membership changes", raft-dev mailing list, 2015,
 *             https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E
 * Simplified: There are four servers, of which at most one is removed at a time. Entries hold only the configuration. An
 *             election is one step, and so is copying the leader's log to a follower.
 */
import {
  boolean,
  type GuardState,
  ghost,
  type Id,
  ids,
  listOf,
  mapOf,
  optional,
  type Read,
  range,
  record,
  setOf,
  spec,
  subsets,
  tuple,
} from "../language/index.ts";
import { isAtLeast } from "../prefixes.ts";

export interface SingleServerChange {
  readonly fixed: boolean;
  readonly terms: number;
  /** The maximum length of a log. */
  readonly entries: number;
}

export const singleServerChange = ({ fixed, terms, entries }: SingleServerChange) => {
  const Server = ids("server", 4);
  const Term = range(0, terms);
  type S = Id<"server">;
  type Entry = readonly [term: number, removed: S | null];

  const state = {
    server: mapOf(
      Server,
      record({
        term: Term,
        isLeader: boolean,
        /** The term of each entry, and the server that it removes, if any. The last entry applies even if uncommitted. */
        log: listOf(tuple(Term, optional(Server)), { atMost: entries }),
        committed: range(0, entries),
        /** On a leader, the servers that have stored its whole log. */
        stored: setOf(Server),
      }),
    ),
    history: ghost({ committed: listOf(tuple(Term, optional(Server)), { atMost: entries }) }),
  };
  type Visible = GuardState<typeof state>;
  type State = Read<typeof state>;

  const removedAt = (s: Visible, i: S) => s.server[i].log.at(-1)?.[1] ?? null;
  /** The size of a majority in the server's configuration: 3 of 4, or 2 of 3. */
  const majority = (s: Visible, i: S) => (removedAt(s, i) === null ? 3 : 2);
  const lastTerm = (log: readonly Entry[]) => log.at(-1)?.[0] ?? 0;
  const isUpToDate = (log: readonly Entry[], other: readonly Entry[]) =>
    isAtLeast([lastTerm(log), log.length], [lastTerm(other), other.length]);
  const hasAll = (s: State, i: S) =>
    s.history.committed.every(([term, removed], k) => {
      const entry = s.server[i].log[k];
      return entry !== undefined && entry[0] === term && entry[1] === removed;
    });

  return spec({
    name: "single-server-change",

    state,

    symmetric: [Server],

    init: { server: { term: 0, isLeader: false, log: [], committed: 0, stored: [] }, history: { committed: [] } },

    boundConditions: ["bounded"],

    actions: {
      elect: {
        params: { i: Server, voters: subsets(Server) },
        by: "i",
        guard: {
          majority: (s, { i, voters }) => voters.includes(i) && voters.length === majority(s, i),
          members: (s, { i, voters }) => !voters.some((j) => j === removedAt(s, i)),
          upToDate: (s, { i, voters }) => voters.every((j) => isUpToDate(s.server[i].log, s.server[j].log)),
          bounded: (s, { voters }) => voters.every((j) => s.server[j].term < terms),
        },
        effect: (s, { i, voters }) => {
          const term = Math.max(...voters.map((j) => s.server[j].term)) + 1;
          for (const j of voters) {
            s.server[j].term = term;
            s.server[j].isLeader = j === i;
            s.server[j].stored.clear();
          }
          s.server[i].stored.add(i);
        },
      },

      /** A leader starts its term with a no-op entry. */
      appendBlank: {
        params: { i: Server },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].isLeader && s.server[i].log.length < entries,
          first: (s, { i }) => lastTerm(s.server[i].log) < s.server[i].term,
        },
        withoutBound: { leader: (s, { i }) => s.server[i].isLeader },
        effect: (s, { i }) => {
          s.server[i].log.push([s.server[i].term, removedAt(s, i)]);
          s.server[i].stored.assign([i]);
        },
      },

      /** A leader removes a server, or adds it again, after the previous change is committed. */
      changeMembers: {
        params: { i: Server, removed: optional(Server) },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].isLeader && s.server[i].log.length < entries,
          oneServer: (s, { i, removed }) => (removedAt(s, i) === null) !== (removed === null) && removed !== i,
          noneUnderWay: (s, { i }) => s.server[i].committed === s.server[i].log.length,
          settled: (s, { i }) => !fixed || lastTerm(s.server[i].log) === s.server[i].term,
        },
        withoutBound: { leader: (s, { i }) => s.server[i].isLeader },
        effect: (s, { i, removed }) => {
          s.server[i].log.push([s.server[i].term, removed]);
          s.server[i].stored.assign([i]);
        },
      },

      replicate: {
        params: { i: Server, j: Server },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].isLeader,
          missing: (s, { i, j }) => !s.server[i].stored.has(j) && removedAt(s, i) !== j,
          heard: (s, { i, j }) => s.server[j].term <= s.server[i].term,
        },
        effect: (s, { i, j }) => {
          const { term, log, committed } = s.server[i];
          s.server[j].term = term;
          s.server[j].isLeader = false;
          s.server[j].log = [...log];
          s.server[j].committed = Math.max(s.server[j].committed, committed);
          s.server[j].stored.clear();
          s.server[i].stored.add(j);
        },
      },

      commit: {
        params: { i: Server },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].isLeader && s.server[i].committed < s.server[i].log.length,
          ownTerm: (s, { i }) => lastTerm(s.server[i].log) === s.server[i].term,
          stored: (s, { i }) => s.server[i].stored.size >= majority(s, i),
        },
        effect: (s, { i }) => {
          s.server[i].committed = s.server[i].log.length;
          s.history.committed = [...s.server[i].log];
        },
      },
    },

    /** Terms and logs are bounded. */
    terminal: () => true,

    invariants: {
      /** A leader has every entry that was committed in an earlier term. */
      leaderCompleteness: (s) =>
        Server.every((i) => !s.server[i].isLeader || s.server[i].term <= lastTerm(s.history.committed) || hasAll(s, i)),
    },

    witnesses: {
      removed: (s) => s.history.committed.some(([, removed]) => removed !== null),
    },
  });
};
