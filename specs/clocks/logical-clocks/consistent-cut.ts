/**
 * A consistent cut: a backup of two Raft logs that holds no effect without its cause.
 *
 * A client reads a result from one shard, and then writes to another. One node's copies of their logs lag differently, so they
 * may have the write and lack what the client read. Each result therefore carries a position in its shard's log, and each
 * command the latest positions that its client has seen: a vector clock. A backup keeps an entry only once it has reached all
 * of that entry's positions.
 *
 * Source:     Mattern, "Virtual Time and Global States of Distributed Systems", 1989, for consistent cuts and vector clocks.
 * Added:      A position has the leader's term as well as an index, because a copy may end in entries that never commit.
 * Simplified: There is one client, and only the shard `left` changes its leader. Raft is reduced to the log of each term's
 *             leader, and a node holds a prefix of one of those. There are no snapshots, and nothing runs after the backup.
 */
import { type GuardState, listOf, mapOf, oneOf, optional, range, record, spec } from "../../language/index.ts";
import { endOf, isAfter, LOG_START } from "../../log-positions.ts";

const NO_POSITIONS = { left: LOG_START, right: LOG_START };
const NO_CAUSES = { left: 0, right: 0 };

export const consistentCut = (constants: { terms: number; commands: number }) => {
  const maxEntries = constants.commands + constants.terms - 1;
  const Shard = oneOf("left", "right");
  const Term = range(1, constants.terms);
  const Index = range(0, maxEntries);
  const Position = record({ term: range(0, constants.terms), index: Index });
  const Positions = record({ left: Position, right: Position });
  /** How many committed entries of each shard the client has learned of. Only the properties depend on this. */
  const Causes = record({ left: Index, right: Index });
  const Log = listOf(record({ term: Term, after: Positions, causes: Causes }), { atMost: maxEntries });

  const state = {
    shard: mapOf(Shard, record({ term: Term, leader: mapOf(Term, record({ log: Log, commitIndex: Index })) })),
    client: record({ sent: range(0, constants.commands), seen: Positions, causes: Causes }),
    backup: record({
      /** The term of the leader from which the stopped node has its copy of `left`. */
      term: optional(Term),
      /** The cut: the number of entries that are kept of each log. */
      kept: mapOf(Shard, Index),
    }),
  };
  type State = GuardState<typeof state>;
  type Shard = (typeof Shard.values)[number];

  const running = (s: State) => s.backup.term === null;
  const currentLeader = (s: State, shard: Shard) => s.shard[shard].leader[s.shard[shard].term];
  const copyOf = (s: State, shard: Shard) => s.shard[shard].leader[shard === "left" ? (s.backup.term ?? 1) : 1].log;
  const listKept = (s: State, shard: Shard) => copyOf(s, shard).slice(0, s.backup.kept[shard]);

  /** Whether a log starts with `count` committed entries. By log matching, it is enough to compare the last one's term. */
  const hasCommitted = (s: State, shard: Shard, log: readonly { readonly term: number }[], count: number) =>
    count <= log.length && endOf(log, count).term === endOf(currentLeader(s, shard).log, count).term;

  return spec({
    name: "consistent-cut",

    state,

    init: {
      shard: { term: 1, leader: { log: [], commitIndex: 0 } },
      client: { sent: 0, seen: NO_POSITIONS, causes: NO_CAUSES },
      backup: { term: null, kept: 0 },
    },

    boundConditions: ["commandsLeft", "termsLeft"],

    actions: {
      // The client and the shards.

      /** The client's command reaches the leader of some term, who may have been deposed. */
      append: {
        params: { shard: Shard, term: Term },
        role: "request",
        guard: {
          running,
          elected: (s, { shard, term }) => term <= s.shard[shard].term,
          commandsLeft: (s) => s.client.sent < constants.commands,
        },
        effect: (s, { shard, term }) => {
          s.client.sent++;
          s.shard[shard].leader[term].log.push({ term, after: s.client.seen, causes: s.client.causes });
        },
      },

      commit: {
        params: { shard: Shard, index: Index },
        by: "shard",
        guard: {
          running,
          further: (s, { shard, index }) => index > currentLeader(s, shard).commitIndex,
          ownTerm: (s, { shard, index }) => currentLeader(s, shard).log[index - 1]?.term === s.shard[shard].term,
        },
        effect: (s, { shard, index }) => {
          s.shard[shard].leader[s.shard[shard].term].commitIndex = index;
        },
      },

      /** The client receives a result that a leader gave when it had applied `index` entries. Results come in any order. */
      receiveResult: {
        params: { shard: Shard, term: Term, index: range(1, maxEntries) },
        guard: {
          running,
          committed: (s, { shard, term, index }) => index <= s.shard[shard].leader[term].commitIndex,
          commandsLeft: (s) => s.client.sent < constants.commands,
        },
        effect: (s, { shard, term, index }) => {
          if (isAfter({ term, index }, s.client.seen[shard])) s.client.seen[shard] = { term, index };
          s.client.causes[shard] = Math.max(s.client.causes[shard], index);
        },
      },

      /** The winner has the first `length` entries of an earlier leader's log. It appends an entry without a command. */
      elect: {
        params: { from: Term, length: Index },
        role: "timeout",
        guard: {
          running,
          copied: (s, { from, length }) => from <= s.shard.left.term && length <= s.shard.left.leader[from].log.length,
          complete: (s, { from, length }) =>
            hasCommitted(s, "left", s.shard.left.leader[from].log.slice(0, length), currentLeader(s, "left").commitIndex),
          termsLeft: (s) => s.shard.left.term < constants.terms,
        },
        effect: (s, { from, length }) => {
          const { left } = s.shard;
          const { commitIndex } = left.leader[left.term];
          left.term++;
          const noOp = { term: left.term, after: NO_POSITIONS, causes: NO_CAUSES };
          left.leader[left.term] = { log: [...left.leader[from].log.slice(0, length), noOp], commitIndex };
        },
      },

      // The backup.

      /** The operator stops a node to back up its folder. */
      stopNode: {
        params: { term: Term },
        guard: { running, elected: (s, { term }) => term <= s.shard.left.term },
        effect: (s, { term }) => {
          s.backup.term = term;
        },
      },

      /** The cut grows by one entry. The node's copies may end anywhere, so every cut on the way must be consistent. */
      keepEntry: {
        params: { shard: Shard },
        guard: {
          hasNext: (s, { shard }) => !running(s) && s.backup.kept[shard] < copyOf(s, shard).length,
          positionsReached: (s, { shard }) => {
            const { after } = copyOf(s, shard)[s.backup.kept[shard]];
            return Shard.every((other) => !isAfter(after[other], endOf(listKept(s, other))));
          },
        },
        effect: (s, { shard }) => {
          s.backup.kept[shard]++;
        },
      },
    },

    invariants: {
      /** With each command, the backup has every entry that the client had learned of when it sent that command. */
      noEffectWithoutCause: (s) =>
        Shard.every((shard) =>
          listKept(s, shard).every(({ causes }) =>
            Shard.every((other) => hasCommitted(s, other, listKept(s, other), causes[other])),
          ),
        ),
    },

    witnesses: {
      /** The backup keeps a command whose cause is in the other shard. */
      keepsEffect: (s) => listKept(s, "right").some(({ causes }) => causes.left > 0),
    },

    terminal: (s) => !running(s),
  });
};
