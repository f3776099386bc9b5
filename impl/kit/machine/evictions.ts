// Bounds the number of sessions (Raft thesis, section 6.3). The leader picks the least recently used,
// and a command in the log makes all nodes remove them at the same entry.
//
// A request of an evicted client is never run again: see the births in runtime/session-birth.ts. An
// idempotency key has no birth, so once it is evicted it counts as new.
import { z } from "zod";
import { type Eviction, type NoAnswer, noAnswer } from "../../runtime/no-answer.ts";
import { getBirth } from "../../runtime/session-birth.ts";
import {
  type Evictions,
  getMetadata,
  getOrCreateMetadata,
  type SessionHolder,
} from "./metadata.ts";

export interface EvictCommand {
  readonly type: "$evictSessions";
  /** The number of such commands that took effect before. If it is outdated, nothing happens. */
  readonly round: number;
  /** Each session with its highest sequence number. One that has been used since then stays. */
  readonly sessions: readonly (readonly [session: string, lastSeq: number])[];
  /** Which of the node's replicas it is for. */
  readonly replica: number;
}

export const evictCommands = {
  $evictSessions: {
    round: z.int().min(0),
    sessions: z.array(z.tuple([z.string().min(1), z.number()])),
    replica: z.int().min(0),
  },
};

export const NO_EVICTIONS: Evictions = { rounds: 0, count: 0, minBirth: 0 };

export const getEvictions = (replica: SessionHolder): Evictions =>
  getMetadata(replica)?.evictions ?? NO_EVICTIONS;

export const storeEvictions = (replica: SessionHolder, evictions: Evictions): void => {
  getOrCreateMetadata(replica).evictions = evictions;
};

/** Whether a client's session may have been evicted. If so, it stays unusable forever. */
export const isEvicted = (replica: SessionHolder, session: string): boolean => {
  const { minBirth } = getEvictions(replica);
  return (
    minBirth > 0 &&
    replica.answered[session] === undefined &&
    (getBirth(session) ?? minBirth) < minBirth
  );
};

/** Returns the reply to a request of an evicted session, which makes its client take a new one. */
export const describeEviction = (
  replica: SessionHolder,
  details: Omit<Eviction, "minBirth"> = {},
): NoAnswer => ({
  ...noAnswer("the cluster has evicted this client's session to make room for newer ones", false),
  evicted: { minBirth: getEvictions(replica).minBirth, ...details },
});
