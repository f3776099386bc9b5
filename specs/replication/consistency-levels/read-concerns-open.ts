/**
 * Read and write concerns with open clients: any number of them read any number of times, and write in any order. Only the number
 * of writes is limited.
 *
 * The concerns are those of read-concerns.ts. With several writes, each member has a log, and the logs of two leaders can differ.
 *
 * Source:     read-concerns.ts.
 * Simplified: Writes are numbered in the order in which they begin, so a log is a set of numbers. The leader changes once. A
 *             member copies the leader's whole log in one step, and a read takes one step.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { registerMonitor, WATCHED } from "../../histories/register-monitor.ts";
import type { GuardState, Id } from "../../language/index.ts";
import { boolean, ids, majorities, mapOf, oneOf, optional, range, record, setOf, spec } from "../../language/index.ts";

export interface OpenReadConcerns {
  readonly write: "1" | "majority";
  readonly read: "local" | "majority" | "linearizable";
  /** The members that a client may read from. Linearizable reads always go to the leader. */
  readonly from: "any" | "leader";
  /** The number of members (default: 3). */
  readonly members?: number;
  /** The number of writes of all clients together. */
  readonly writes: number;
}

export const openReadConcerns = ({ write, read, from, members = 3, writes }: OpenReadConcerns) => {
  expectOneOf("write", write, ["1", "majority"]);
  expectOneOf("read", read, ["local", "majority", "linearizable"]);
  expectOneOf("from", from, ["any", "leader"]);
  const Member = ids("member", members);
  const [first] = Member.values;
  /** `other` stands for all clients but the watched one. */
  const Client = oneOf(WATCHED, "other");
  const monitor = registerMonitor(writes);
  const { Version } = monitor;
  const Written = range(1, writes);

  const state = {
    member: mapOf(
      Member,
      record({
        /** Whether the member believes that it is the leader. */
        leads: boolean,
        /** The epoch of the latest leader that the member knows of: the first or the second. */
        epoch: range(1, 2),
        /** The writes that the member has. Every log starts with version 0, the initial value. */
        log: setOf(Version),
        /** The last write that the member knows to be on a majority. */
        committed: Version,
      }),
    ),
    /** The number of writes that have begun. */
    begun: Version,
    /** The client that is waiting for each write. */
    writer: mapOf(Written, optional(Client)),
    ...monitor.state,
  };
  type State = GuardState<typeof state>;

  /** The watched client does one thing at a time. Among the others, one is always free. */
  const idle = (s: State, { client }: { readonly client: string }) =>
    client !== WATCHED || Written.every((version) => s.writer[version] !== WATCHED);
  const lastWrite = (s: Pick<State, "member">, m: Id<"member">) => Math.max(...s.member[m].log);
  /** Returns whether a majority of members are in the leader's epoch and have the write. */
  const isOnMajority = (s: State, leader: Id<"member">, version: number) =>
    2 * Member.count((m) => s.member[m].epoch === s.member[leader].epoch && s.member[m].log.has(version)) > members;

  return spec({
    name: "read-concerns",

    state,

    init: {
      member: (m) => ({ leads: m === first, epoch: 1, log: [0], committed: 0 }),
      begun: 0,
      writer: null,
      ...monitor.init,
    },

    actions: {
      clientWrites: {
        params: { client: Client, m: Member },
        guard: { idle, room: (s) => s.begun < writes, leader: (s, { m }) => s.member[m].leads },
        effect: (s, { client, m }) => {
          const version = ++s.begun;
          s.member[m].log.add(version);
          s.writer[version] = client;
          monitor.beginWrite(s, client, version);
        },
      },

      clientIsAcknowledged: {
        params: { version: Written },
        guard: {
          storing: (s, { version }) => s.writer[version] !== null,
          stored: (s, { version }) =>
            write === "1" ||
            Member.some((m) => s.member[m].leads && s.member[m].log.has(version) && s.member[m].committed >= version),
        },
        effect: (s, { version }) => {
          s.writer[version] = null;
          monitor.acknowledge(s, version);
        },
      },

      clientReads: {
        params: { client: Client, m: Member },
        guard: {
          idle,
          leader: (s, { m }) => s.member[m].leads || (from === "any" && read !== "linearizable"),
          confirmed: (s, { m }) => read !== "linearizable" || isOnMajority(s, m, lastWrite(s, m)),
        },
        effect: (s, { client, m }) => monitor.read(s, client, read === "majority" ? s.member[m].committed : lastWrite(s, m)),
      },

      /** A member copies the leader's state, rolling back any write that the leader does not have. */
      memberFollows: {
        params: { m: Member, leader: Member },
        by: "m",
        guard: {
          leads: (s, { m, leader }) => m !== leader && s.member[leader].leads,
          current: (s, { m, leader }) => s.member[leader].epoch >= s.member[m].epoch,
        },
        effect: (s, { m, leader }) => {
          s.member[m].leads = false;
          s.member[m].epoch = s.member[leader].epoch;
          s.member[m].log.assign(s.member[leader].log);
          s.member[m].committed = Math.max(s.member[m].committed, s.member[leader].committed);
        },
      },

      leaderCommits: {
        params: { m: Member, version: Written },
        by: "m",
        guard: {
          leads: (s, { m }) => s.member[m].leads,
          uncommitted: (s, { m, version }) => s.member[m].log.has(version) && version > s.member[m].committed,
          replicated: (s, { m, version }) => isOnMajority(s, m, version),
        },
        effect: (s, { m, version }) => {
          s.member[m].committed = version;
        },
      },

      /** A majority elects a member that has all their writes. The first leader may not know that it is deposed. */
      memberIsElected: {
        params: { m: Member, voters: majorities(Member) },
        by: "m",
        guard: {
          once: (s) => Member.every((m) => s.member[m].epoch === 1),
          votes: (s, { m, voters }) => voters.includes(m) && !s.member[m].leads,
          hasAll: (s, { m, voters }) => voters.every((voter) => lastWrite(s, voter) <= lastWrite(s, m)),
        },
        effect: (s, { m, voters }) => {
          for (const voter of voters) {
            s.member[voter].epoch = 2;
            s.member[voter].leads = voter === m;
          }
        },
      },
    },

    invariants: {
      /** A client that has written does not read an older value afterwards. */
      readYourWrites: (s) => monitor.readYourWrites(s),
      /** A client never reads an older value after a newer one. */
      monotonicReads: (s) => monitor.monotonicReads(s),
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => monitor.linearizable(s),
      /** A value that a read at "majority" can return is never rolled back: the newest leader has it. */
      committedIsKept: (s) =>
        Member.every((leader) => {
          const isNewest = s.member[leader].leads && Member.every((m) => s.member[m].epoch <= s.member[leader].epoch);
          return !isNewest || Member.every((m) => s.member[leader].log.has(s.member[m].committed));
        }),
    },

    witnesses: {
      /** Every write is acknowledged, and the last one is read. */
      allDone: (s) => s.monitor.lastRead === writes && Written.every((version) => s.writer[version] === null),
      /** Two members both believe that they are the leader. */
      twoLeaders: (s) => Member.count((m) => s.member[m].leads) > 1,
    },
  });
};
