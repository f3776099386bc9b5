/**
 * Client sessions: a replicated log runs each request at most once, although it cannot remember every result.
 *
 * A client numbers its requests, and resends one that gets no reply. The state machine keeps each session's results, and answers
 * a repeat from them. To bound that table, it drops old results and evicts whole sessions. It keeps just enough to recognize
 * a request that may have run: a number for each session, and one for all evicted sessions together.
 *
 * A node may also turn a request away without the log. That says nothing about other copies of the request, so the client
 * relies on it only if it has sent a single one.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.3, for sessions and their expiry.
 * Added:      Births in place of registered sessions, moving a request to a new session, and refusals without the log.
 * Simplified: There is one client, with two sessions. It sends a request at most twice in each. Consensus is one step, which
 *             applies any forwarded request, in any order and any number of times. That covers crashes and changes of leader.
 *             A copy that a node hands back untouched, to be sent again, counts as still on its way. There are no reads, and
 *             no idempotency keys.
 */
import { boolean, type GuardState, ghost, mapOf, oneOf, range, record, setOf, spec, type Write } from "../language/index.ts";

const MAX_SENDS = 2;

export const clientSessions = (constants: { requests: number }) => {
  /** The sequence number of a request. */
  const Seq = range(1, constants.requests);
  /** A session is named by its birth, the time at which the client started it. */
  const Birth = range(0, 1);
  const Reply = oneOf("result", "refused", "evictedOnArrival", "evictedInLog");
  const Status = oneOf("new", "waiting", "done", "refused", "unknown");

  const state = {
    /** The client's view of each request. */
    request: mapOf(Seq, record({ status: Status, birth: Birth, timesSent: range(0, MAX_SENDS) })),
    /** The copies of a request that are on their way to a node, and whether a node has forwarded one to the log. */
    copies: mapOf(Seq, mapOf(Birth, record({ inFlight: range(0, MAX_SENDS), forwarded: boolean }))),
    replies: mapOf(Seq, setOf(Reply)),
    /** The replicated table. A session's results up to the number `dropped` are gone. */
    session: mapOf(Birth, record({ known: boolean, results: setOf(Seq), dropped: range(0, constants.requests) })),
    /** Every evicted session was born before this. */
    minBirth: range(0, 2),
    history: ghost({ ran: setOf(Seq), ranTwice: boolean }),
  };
  type State = GuardState<typeof state>;
  type Draft = Write<typeof state>;
  type Copy = { seq: number; birth: number };

  const isEvicted = (s: State, birth: number) => !s.session[birth].known && birth < s.minBirth;
  const inFlight = (s: State, { seq, birth }: Copy) => s.copies[seq][birth].inFlight > 0;
  const forwarded = (s: State, { seq, birth }: Copy) => s.copies[seq][birth].forwarded;
  const waiting = (s: State, { seq }: { seq: number }) => s.request[seq].status === "waiting";
  const sentOnce = (s: State, { seq }: { seq: number }) => s.request[seq].timesSent === 1;

  const sendFirstCopy = (s: Draft, { seq, birth }: Copy) => {
    s.request[seq] = { status: "waiting", birth, timesSent: 1 };
    s.copies[seq][birth].inFlight++;
  };

  const reply = (s: Draft, seq: number, answer: (typeof Reply.values)[number]) => {
    if (waiting(s, { seq })) s.replies[seq].add(answer);
  };

  /** The client reports an outcome, and forgets the request. Its copies may still arrive. */
  const finish = (s: Draft, seq: number, status: (typeof Status.values)[number]) => {
    s.request[seq] = { status, birth: 0, timesSent: 0 };
    s.replies[seq].clear();
  };

  return spec({
    name: "client-sessions",

    state,

    init: {
      request: { status: "new", birth: 0, timesSent: 0 },
      copies: { inFlight: 0, forwarded: false },
      replies: [],
      session: { known: false, results: [], dropped: 0 },
      minBirth: 0,
      history: { ran: [], ranTwice: false },
    },

    boundConditions: ["sendsLeft", "sessionsLeft"],

    actions: {
      // The client sends.

      /** The client may have started its second session, if the first is evicted. */
      send: {
        params: { seq: Seq, birth: Birth },
        role: "request",
        guard: {
          next: (s, { seq }) => seq === Seq.values.find((other) => s.request[other].status === "new"),
          started: (s, { birth }) => birth === 0 || isEvicted(s, 0),
        },
        effect: sendFirstCopy,
      },

      resend: {
        params: { seq: Seq },
        role: "timeout",
        guard: { waiting, sendsLeft: (s, { seq }) => s.request[seq].timesSent < MAX_SENDS },
        effect: (s, { seq }) => {
          s.request[seq].timesSent++;
          s.copies[seq][s.request[seq].birth].inFlight++;
        },
      },

      // A copy arrives at a node. That node may lag, and so miss an eviction or a result.

      forward: {
        params: { seq: Seq, birth: Birth },
        guard: inFlight,
        effect: (s, { seq, birth }) => {
          s.copies[seq][birth].inFlight--;
          s.copies[seq][birth].forwarded = true;
        },
      },

      /** A node may refuse any copy, for example because a queue is full. */
      refuse: {
        params: { seq: Seq, birth: Birth },
        guard: inFlight,
        effect: (s, { seq, birth }) => {
          s.copies[seq][birth].inFlight--;
          reply(s, seq, "refused");
        },
      },

      rejectOnArrival: {
        params: { seq: Seq, birth: Birth },
        guard: { inFlight, evicted: (s, { birth }) => isEvicted(s, birth) },
        effect: (s, { seq, birth }) => {
          s.copies[seq][birth].inFlight--;
          reply(s, seq, "evictedOnArrival");
        },
      },

      // The state machine applies the log.

      /** The reply stays available to the client, so answering a repeat from the table needs no step. */
      execute: {
        params: { seq: Seq, birth: Birth },
        guard: {
          forwarded,
          noResult: (s, { seq, birth }) => !s.session[birth].results.has(seq),
          notDropped: (s, { seq, birth }) => seq > s.session[birth].dropped,
          notEvicted: (s, { birth }) => !isEvicted(s, birth),
        },
        effect: (s, { seq, birth }) => {
          s.session[birth].known = true;
          s.session[birth].results.add(seq);
          reply(s, seq, "result");
          if (s.history.ran.has(seq)) s.history.ranTwice = true;
          s.history.ran.add(seq);
        },
      },

      rejectInLog: {
        params: { seq: Seq, birth: Birth },
        guard: { forwarded, evicted: (s, { birth }) => isEvicted(s, birth) },
        effect: (s, { seq }) => reply(s, seq, "evictedInLog"),
      },

      dropResults: {
        params: { upTo: Seq, birth: Birth },
        guard: (s, { upTo, birth }) => s.session[birth].results.has(upTo),
        effect: (s, { upTo, birth }) => {
          for (const seq of Seq.values) if (seq <= upTo) s.session[birth].results.remove(seq);
          s.session[birth].dropped = upTo;
        },
      },

      /** If the table does not have this session, the step stands for evicting another client of the same age. */
      evict: {
        params: { birth: Birth },
        effect: (s, { birth }) => {
          s.session[birth].known = false;
          s.session[birth].results.clear();
          s.session[birth].dropped = 0;
          s.minBirth = Math.max(s.minBirth, birth + 1);
        },
      },

      // The client handles a reply.

      reportDone: {
        params: { seq: Seq },
        guard: (s, { seq }) => s.replies[seq].has("result"),
        effect: (s, { seq }) => finish(s, seq, "done"),
      },

      reportRefused: {
        params: { seq: Seq },
        guard: { refused: (s, { seq }) => s.replies[seq].has("refused"), sentOnce },
        effect: (s, { seq }) => finish(s, seq, "refused"),
      },

      /** The new session knows nothing of the old one, so only a request that cannot have run may move to it. */
      moveToNewSession: {
        params: { seq: Seq },
        guard: {
          neverForwarded: (s, { seq }) => s.replies[seq].has("evictedOnArrival"),
          sentOnce,
          sessionsLeft: (s, { seq }) => s.request[seq].birth === 0,
        },
        effect: (s, { seq }) => {
          s.replies[seq].remove("evictedOnArrival");
          sendFirstCopy(s, { seq, birth: 1 });
        },
      },

      /** After any other reply, or none, the client cannot tell whether the request runs. */
      reportUnknown: {
        params: { seq: Seq },
        role: "timeout",
        guard: waiting,
        effect: (s, { seq }) => finish(s, seq, "unknown"),
      },
    },

    invariants: {
      /** No request runs twice, whether in one session or in two. */
      atMostOnce: (s) => !s.history.ranTwice,

      /** A request that is reported as done has run. */
      doneHasRun: (s) => Seq.values.every((seq) => s.request[seq].status !== "done" || s.history.ran.has(seq)),

      /** A request that is reported as refused has not run, and never will. */
      refusedNeverRuns: (s) => Seq.values.every((seq) => s.request[seq].status !== "refused" || !s.history.ran.has(seq)),
    },

    witnesses: {
      /** The client outlives its eviction. */
      doneInNewSession: (s) => s.session[1].results.some((seq) => s.request[seq].status === "done"),
    },
  });
};
