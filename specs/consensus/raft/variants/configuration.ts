// Who forms a quorum (chapter 4 of Ongaro's thesis). A log entry may hold a configuration. Each server uses the latest one in
// its log, whether or not it is committed.
import type { Domain } from "../../../language/index.ts";
import type { ServerId } from "../raft.ts";

export interface Membership {
  /** Servers join and leave, either one at a time or any number at once by joint consensus. */
  readonly membership?: "single" | "joint";
  /** The number of initial members (default: all servers). */
  readonly members?: number;
}

export interface Configuration {
  readonly members: readonly ServerId[];
  /** During joint consensus, the old members. A majority of them is needed as well. */
  readonly leaving: readonly ServerId[] | null;
}

type Log = readonly {
  readonly term: number;
  readonly members?: readonly ServerId[] | null;
  readonly leaving?: readonly ServerId[] | null;
}[];

/** Whether the servers that satisfy `isFor` form a quorum, for a server with this log. */
export type QuorumRule = (log: Log, isFor: (j: ServerId) => boolean) => boolean;

/** The index of the latest configuration in a log, or 0 if there is none. */
export const latestIndex = (log: Log): number => log.findLastIndex(({ members }) => Boolean(members)) + 1;

/** The latest configuration in a log, or the initial configuration if there is none. */
export const latest = (log: Log, first: readonly ServerId[]): Configuration => {
  const index = latestIndex(log);
  if (index === 0) return { members: first, leaving: null };
  const { members, leaving = null } = log[index - 1];
  return { members: members ?? first, leaving };
};

const isMajority = (members: readonly ServerId[], isFor: (j: ServerId) => boolean): boolean =>
  members.filter(isFor).length * 2 > members.length;

export const isQuorumOf = ({ members, leaving }: Configuration, isFor: (j: ServerId) => boolean): boolean =>
  isMajority(members, isFor) && (leaving === null || isMajority(leaving, isFor));

/** Returns the rule by which variants count servers: a majority of all, unless the members can change. */
export const createQuorumRule = (Server: Domain<ServerId>, { membership, members }: Membership): QuorumRule => {
  if (membership === undefined) return (_log, isFor) => Server.count(isFor) * 2 > Server.size;
  const first = Server.values.slice(0, members);
  return (log, isFor) => isQuorumOf(latest(log, first), isFor);
};
