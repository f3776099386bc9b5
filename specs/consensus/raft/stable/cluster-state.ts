// An abstract model of a Raft cluster's state. An exchange between two servers is one step. Only the order of terms matters, so
// the number of terms is unbounded.
import {
  boolean,
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  type Read,
  range,
  record,
  setOf,
  type Write,
} from "../../../language/index.ts";

export interface Stable {
  readonly servers: number;
  /** The maximum number of entries in a log before the cluster settles. */
  readonly entries: number;
  /** If set, terms are numbers up to this bound. Otherwise they are ranks, which record only the order of the known terms. */
  readonly terms?: number;
}

export const stableState = (constants: Stable) => {
  const Server = ids("server", constants.servers);
  /** The entries from before settling, plus one per election of the lone candidate. Each other server can depose it once. */
  const entries = constants.entries + constants.servers;
  /** One rank for each term that can be known at once: the current term of each server, and the term of each log entry. */
  const Term = range(0, constants.terms ?? constants.servers * (1 + entries));

  const server = mapOf(
    Server,
    record({
      // Persistent state.
      currentTerm: Term,
      votedFor: optional(Server),
      log: listOf(record({ term: Term }), { atMost: entries }),
      // Volatile state, lost in a crash.
      role: oneOf("follower", "candidate", "leader"),
      /** Candidate only: the servers that have replied, and those that granted their vote. */
      answers: setOf(Server),
      votes: setOf(Server),
      /** Leader only: the servers known to store its whole log, and whether that log is committed. */
      stored: setOf(Server),
      isCommitted: boolean,
    }),
  );

  const state = {
    server,
    /**
     * Once this is set, messages are delivered, no server crashes, and only the first server (the lone candidate) times out.
     */
    isSettled: boolean,
  };

  return { Server, Term, server, state };
};

export const durable = { currentTerm: 0, votedFor: null, log: [] } as const;

export type State = Read<ReturnType<typeof stableState>["state"]>;
export type Draft = Write<ReturnType<typeof stableState>["state"]>;

/** All current terms and entry terms, in ascending order. Term 0, which has no leader, is excluded. */
export const termsOf = ({ server }: State, { Server }: Pick<ReturnType<typeof stableState>, "Server">): number[] => {
  const all = new Set<number>();
  for (const i of Server) {
    all.add(server[i].currentTerm);
    for (const { term } of server[i].log) all.add(term);
  }
  all.delete(0);
  return [...all].sort((one, other) => one - other);
};

/** The rank of a term. Ranks count up from 1 without gaps. */
export const rankIn = (terms: readonly number[], term: number): number => terms.indexOf(term) + 1;

export const volatile = { role: "follower", answers: [], votes: [], stored: [], isCommitted: false } as const;
