/**
 * The common part of both ways to read without the log. Before it replies, a leader must know that it was still the leader
 * when the read began. read-index.ts and leases.ts add the actions by which it finds out.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.
 * Simplified: A leader has one read at a time, and answers with the number of entries that it has applied. The exchange in
 *             which one server confirms the leader is one step.
 */
import { boolean, mapOf, optional, range, record, setOf, spec, type Write } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { becomeFollower, type ServerId, termAt } from "../raft.ts";
import { addEffects, extendState, type Raft } from "./extend.ts";

export interface Reads {
  /** Enables reads that bypass the log, confirmed by read index or by lease. Leases require `coarse`. */
  readonly reads?: "index" | "lease";
  /** With leases, the maximum value of a clock. */
  readonly ticks?: number;
}

/** For how many ticks a server that grants a lease withholds its vote. */
export const TIMEOUT = 3;

export const notReading = { reading: false, readIndex: 0, heardFrom: [], leaseFrom: 0 };

const addReadState = (raft: Raft, ticks: number) => {
  const Server = raft.state.server.keys;
  const Index = raft.state.server.values.fields.commitIndex;
  return extendState(raft, {
    server: {
      reading: boolean,
      /** The leader's commit index when the read began. */
      readIndex: Index,
      /** The servers that have confirmed the leader since the read or the lease began. */
      heardFrom: setOf(Server),
      clock: range(0, ticks),
      /** The time, on the leader's own clock, at which it last requested a lease. */
      leaseFrom: range(0, ticks),
      /** The time, on the server's own clock, until which it grants no votes. */
      promisedUntil: range(0, ticks === 0 ? 0 : ticks + TIMEOUT),
    },
    durable: { clock: 0, promisedUntil: 0 },
    volatile: notReading,
    /** For each server's latest read: how many entries were committed when it began, and how many it saw. */
    history: { reads: mapOf(Server, record({ mustSee: Index, saw: optional(Index) })) },
    initialHistory: { reads: { mustSee: 0, saw: null } },
  });
};

type Draft = Write<ReturnType<typeof addReadState>["state"]>;
type Leader = Pick<Draft["server"][ServerId], "commitIndex" | "currentTerm"> & { readonly log: Parameters<typeof termAt>[0] };

/** Until a leader has committed an entry of its own term, it does not know which entries earlier leaders committed. */
export const hasCommittedInItsTerm = ({ log, commitIndex, currentTerm }: Leader): boolean =>
  commitIndex > 0 && termAt(log, commitIndex) === currentTerm;

export const stopReading = (s: Draft, i: ServerId): void => {
  s.server[i].reading = false;
  s.server[i].readIndex = 0;
  s.server[i].heardFrom.clear();
  s.server[i].leaseFrom = 0;
};

/** Server `j` confirms to leader `i` that it knows of no later term. */
export const confirm = (s: Draft, i: ServerId, j: ServerId, servers: Iterable<ServerId>): void => {
  if (s.server[j].currentTerm < s.server[i].currentTerm) {
    s.server[j].currentTerm = s.server[i].currentTerm;
    s.server[j].votedFor = null;
    becomeFollower(s.server[j], servers);
    stopReading(s, j);
  }
  s.server[i].heardFrom.add(j);
};

export const withReads = (raft: Raft, { ticks = 0 }: Reads) => {
  const Server = raft.state.server.keys;
  // A leader that steps down abandons its read and its lease.
  const base = addEffects(addReadState(raft, ticks), {
    updateTerm: (s, { m }: { m: { to: ServerId } }) => stopReading(s, m.to),
    // These are actions of other variants.
    elect: (s, { voters }: { voters: readonly ServerId[] }) => {
      for (const j of voters) stopReading(s, j);
    },
    replicate: (s, { j }: { j: ServerId }) => stopReading(s, j),
    leaveOffice: (s, { i }: { i: ServerId }) => stopReading(s, i),
  });

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),
    actions: base.actions,

    invariants: {
      /** A read sees every entry that was committed when it began, and so everything that an earlier read saw. */
      readsLinearizable: (s) =>
        Server.every((i) => {
          const { mustSee, saw } = s.history.reads[i];
          return saw === null || saw >= mustSee;
        }),
    },

    witnesses: {
      /** A read returns the first entry. */
      read: (s) => Server.some((i) => s.history.reads[i].saw === 1),
    },
  });

  return variantOf(base, variant);
};
