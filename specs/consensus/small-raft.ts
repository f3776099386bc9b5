/**
 * A small Raft, written as a `system`: the handlers that are checked here also run as real nodes. Read this one first.
 *
 * A majority elects a leader for a term. A node votes once in each term, and only for a candidate whose log is not behind its
 * own. The leader appends each value to its log, sends it to the others, and answers the client once a majority has stored it.
 * Any two majorities share a node, so every later leader has that value too.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, whose sections the
 *             comments cite.
 * Simplified: A new leader sends its log from the start, and does not search for the last entry that matches. There are no
 *             snapshots, and the members are fixed.
 */
import { counter, ids, listOf, type Me, mapOf, oneOf, opaque, optional, record, setOf, system } from "../language/index.ts";

export interface SmallRaft {
  readonly nodes: number;
  /** The check covers logs of this length. A running node has no such limit. */
  readonly entries?: number;
  /** The check covers this many terms. */
  readonly terms?: number;
  /** One message holds at most this many entries. */
  readonly batch?: number;
}

export const smallRaft = ({ nodes, entries = 1, terms = 2, batch = 1_000 }: SmallRaft) => {
  const [Node, Term, Index] = [ids("node", nodes), counter(terms), counter(entries)];
  // The terms tell the entries apart, so the exhaustive search needs only one value.
  const Value = opaque("value", 1);
  const Entries = listOf(record({ term: Term, value: Value }), { atMost: entries });
  const messages = {
    Ask: { term: Term, lastTerm: Term, length: Index },
    Vote: { term: Term },
    Append: { term: Term, index: Index, entries: Entries, commit: Index },
    Stored: { term: Term, length: Index },
  };
  const durable = { term: Term, votedFor: optional(Node), log: Entries };
  const volatile = {
    role: oneOf("follower", "candidate", "leader"),
    /** The other nodes that have voted for this candidate. */
    votes: setOf(Node),
    /** For a leader: how much of its log each other node is known to have. */
    stored: mapOf(Node, Index),
    /** The number of entries that can no longer be lost. */
    commit: Index,
  };
  type Server = Me<typeof durable & typeof volatile, typeof messages, typeof Node>;

  const isMajority = (count: number) => 2 * count > Node.size;

  /** Whether a log has the entry that a client was told of. */
  const hasEntry = <V>(log: readonly { term: number; value: V }[], told: { index: number; term: number; value: V }) =>
    log[told.index]?.term === told.term && log[told.index].value === told.value;

  /** Whoever hears of a higher term becomes a follower in it (section 5.1). */
  const observeTerm = (me: Server, term: number) => {
    if (term <= me.term) return;
    me.term = term;
    me.votedFor = null;
    me.role = "follower";
    me.votes.clear();
    for (const n of Node.values) me.stored[n] = 0;
  };

  /** The follower has the leader's log up to `index`, so these entries continue it. */
  const replicate = (me: Server, to: Server["id"]) => {
    const index = me.stored[to];
    me.send(to, { type: "Append", term: me.term, index, entries: me.log.slice(index, index + batch), commit: me.commit });
  };

  return system({ name: "small-raft", messages })
    .node(Node, {
      durable,
      volatile,
      requests: {
        append: {
          args: { value: Value },
          reply: { index: Index, term: Term },
          guard: (me) => me.role === "leader",
          effect(me, { value }) {
            const index = me.log.length;
            me.log.push({ term: me.term, value });
            // A follower that lags gets the entry with its next batch.
            for (const to of Node.values) if (to !== me.id && me.stored[to] === index) replicate(me, to);
            return { index, term: me.term };
          },
          until: (me, { index, term }) => index < me.commit && me.log[index].term === term,
          // A later leader may overwrite the entry.
          mayNeverReply: true,
        },
        read: {
          args: { index: Index },
          reply: { value: Value },
          guard: (me, { index }) => index < me.commit,
          effect: (me, { index }) => ({ value: me.log[index].value }),
        },
      },
      timers: {
        campaign: {
          after: [600, 1200],
          guard: (me) => me.role !== "leader",
          effect(me) {
            observeTerm(me, me.term + 1);
            me.votedFor = me.id;
            me.role = "candidate";
            me.broadcast({ type: "Ask", term: me.term, lastTerm: me.log.at(-1)?.term ?? 0, length: me.log.length });
          },
        },
        heartbeat: {
          every: 50,
          guard: (me) => me.role === "leader",
          effect(me) {
            for (const to of Node.values) if (to !== me.id) replicate(me, to);
          },
        },
      },
      on: {
        Ask(me, m) {
          observeTerm(me, m.term);
          // A candidate whose log is behind may lack a committed entry (section 5.4.1).
          const lastTerm = me.log.at(-1)?.term ?? 0;
          const isBehind = m.lastTerm < lastTerm || (m.lastTerm === lastTerm && m.length < me.log.length);
          if (m.term < me.term || isBehind || (me.votedFor !== null && me.votedFor !== m.from)) return;
          me.votedFor = m.from;
          me.resetTimer("campaign");
          me.send(m.from, { type: "Vote", term: m.term });
        },
        Vote(me, m) {
          if (me.role !== "candidate" || m.term !== me.term) return;
          me.votes.add(m.from);
          if (!isMajority(me.votes.size + 1)) return;
          me.role = "leader";
          me.votes.clear();
        },
        Append(me, m) {
          observeTerm(me, m.term);
          // The answer tells an old leader of the new term.
          if (m.term < me.term) return me.send(m.from, { type: "Stored", term: me.term, length: 0 });
          me.role = "follower";
          me.resetTimer("campaign");
          for (const [offset, entry] of m.entries.entries()) {
            // Only a conflict cuts the log, because a late message may hold less than is already stored (section 5.3).
            if (me.log[m.index + offset]?.term !== entry.term) me.log.splice(m.index + offset, Infinity, entry);
          }
          const length = m.index + m.entries.length;
          me.commit = Math.max(me.commit, Math.min(m.commit, length));
          if (length > m.index) me.send(m.from, { type: "Stored", term: m.term, length });
        },
        Stored(me, m) {
          observeTerm(me, m.term);
          if (me.role !== "leader" || m.term !== me.term || m.length <= me.stored[m.from]) return;
          me.stored[m.from] = m.length;
          // Counting copies commits only an entry of the leader's own term (section 5.4.2).
          const copies = Node.count((n) => n === me.id || me.stored[n] >= m.length);
          if (isMajority(copies) && me.log[m.length - 1].term === me.term) me.commit = Math.max(me.commit, m.length);
          if (m.length < me.log.length) replicate(me, m.from);
        },
      },
    })
    .spec({
      history: ["append"],
      invariants: {
        oneLeaderPerTerm: (s) =>
          Node.every((a) => Node.count((b) => s.node[b].role === "leader" && s.node[b].term === s.node[a].term) <= 1),
        /** Every leader of the same or a later term has each value whose `append` was answered. */
        acknowledgedSurvives: (s) =>
          s.history.append.every((told) =>
            Node.every((n) => s.node[n].role !== "leader" || s.node[n].term < told.term || hasEntry(s.node[n].log, told)),
          ),
        /** So `read` gives the acknowledged value on every node. */
        committedIsAcknowledged: (s) =>
          s.history.append.every((told) => Node.every((n) => s.node[n].commit <= told.index || hasEntry(s.node[n].log, told))),
      },
      witnesses: { acknowledgedInSecondTerm: (s) => s.history.append.some(({ term }) => term === 2) },
    });
};
