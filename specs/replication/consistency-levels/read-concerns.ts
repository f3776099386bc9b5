/**
 * Read and write concerns of a store with a leader: a client chooses how widely a write must be replicated before it is
 * acknowledged, and what guarantee a read must provide.
 *
 * A write at "1" is acknowledged when the leader has it, and a write at "majority" when a majority of members have it. A read
 * at "local" returns the queried member's value, which may later be rolled back. A read at "majority" returns the value that
 * the member knows to be on a majority. A read at "linearizable" returns the leader's value, after a majority has confirmed
 * that it is still the leader and that they have the same value. This is needed because a deposed leader may not know that it
 * has been replaced.
 *
 * Source:     MongoDB manual, "Read Concern" and "Write Concern"; Schultz, Avitabile and Cabral, "Tunable Consistency in MongoDB",
 *             PVLDB 12(12), 2019.
 * Simplified: One client writes once and then reads, and another reads twice. With the constant `writes`, the checker chooses
 *             what any number of clients do (read-concerns-open.ts). The leader changes once. Members respond in one step.
 *             Clients have no causally consistent sessions.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { linearizable, monotonicReads, readYourWrites } from "../../histories/consistency.ts";
import { planOf } from "../../histories/plan.ts";
import { register } from "../../histories/register.ts";
import { registerHistory } from "../../histories/register-history.ts";
import {
  boolean,
  ghost,
  type Id,
  ids,
  majorities,
  mapOf,
  oneOf,
  type Read,
  range,
  record,
  spec,
} from "../../language/index.ts";
import { type OpenReadConcerns, openReadConcerns } from "./read-concerns-open.ts";

export interface ReadConcerns {
  readonly write: "1" | "majority";
  readonly read: "local" | "majority" | "linearizable";
  /** The members that a client may read from. Linearizable reads always go to the leader. */
  readonly from: "any" | "leader";
  /** The number of members (default: 3). */
  readonly members?: number;
}

/** The clients follow scripts, unless the constants have `writes`. */
export function readConcerns(constants: OpenReadConcerns): ReturnType<typeof openReadConcerns>;
export function readConcerns(constants: ReadConcerns): ReturnType<typeof withScripts>;
export function readConcerns(constants: ReadConcerns | OpenReadConcerns) {
  return "writes" in constants ? openReadConcerns(constants) : withScripts(constants);
}

const withScripts = (constants: ReadConcerns) => {
  expectOneOf("write", constants.write, ["1", "majority"]);
  expectOneOf("read", constants.read, ["local", "majority", "linearizable"]);
  expectOneOf("from", constants.from, ["any", "leader"]);
  const { Client, Operation, clientOf, kindOf, before } = planOf([
    ["write", "read"],
    ["read", "read"],
  ]);
  type Op = Id<"operation">;
  const [write] = Operation.values;
  const Reads = { of: Operation, from: () => Operation.values.filter((op) => kindOf(op) === "read") };
  const Member = ids("member", constants.members ?? 3);
  const [first] = Member.values;
  const Value = oneOf("old", "new");
  const observed = registerHistory({ of: Operation, by: Client, value: Value });

  const state = {
    member: mapOf(
      Member,
      record({
        /** Whether the member believes that it is the leader. */
        leads: boolean,
        /** The epoch of the latest leader that the member knows of: the first or the second. */
        epoch: range(1, 2),
        value: Value,
        /** The value that the member knows to be on a majority. */
        committed: Value,
      }),
    ),
    operation: mapOf(Operation, record({ phase: oneOf("waiting", "storing", "done") })),
    history: ghost({ observed: observed.type }),
  };
  type State = Read<typeof state>;
  type Members = Pick<State, "member">;

  const isNext = (s: Omit<State, "history">, op: Op) =>
    s.operation[op].phase === "waiting" && before(op).every((other) => s.operation[other].phase === "done");

  /** Returns whether a majority of members have the leader's epoch and value. */
  const isConfirmed = (s: Members, leader: Id<"member">) =>
    2 * Member.count((m) => s.member[m].epoch === s.member[leader].epoch && s.member[m].value === s.member[leader].value) >
    Member.size;

  const operations = (s: State) => observed.operations(s.history.observed);
  const object = register<"old" | "new">("old");
  const updates = { isUpdate: ({ id }: { id: Op }) => id === write, precedes: () => false };

  return spec({
    name: "read-concerns",

    state,

    init: {
      member: (m) => ({ leads: m === first, epoch: 1, value: "old", committed: "old" }),
      operation: { phase: "waiting" },
      history: { observed: observed.empty },
    },

    actions: {
      clientWrites: {
        params: { m: Member },
        guard: {
          next: (s) => isNext(s, write),
          leader: (s, { m }) => s.member[m].leads,
        },
        effect: (s, { m }) => {
          s.member[m].value = "new";
          s.operation[write].phase = "storing";
          observed.invoke(s.history.observed, write, clientOf(write), { type: "Write", value: "new" });
        },
      },

      clientIsAcknowledged: {
        guard: {
          storing: (s) => s.operation[write].phase === "storing",
          stored: (s) => constants.write === "1" || Member.some((m) => s.member[m].leads && s.member[m].committed === "new"),
        },
        effect: (s) => {
          s.operation[write].phase = "done";
          observed.respond(s.history.observed, write, { type: "Written" });
        },
      },

      clientReads: {
        params: { op: Reads, m: Member },
        guard: {
          next: (s, { op }) => isNext(s, op),
          leader: (s, { m }) => s.member[m].leads || (constants.from === "any" && constants.read !== "linearizable"),
          confirmed: (s, { m }) => constants.read !== "linearizable" || isConfirmed(s, m),
        },
        effect: (s, { op, m }) => {
          s.operation[op].phase = "done";
          observed.invoke(s.history.observed, op, clientOf(op), { type: "Read" });
          const value = constants.read === "majority" ? s.member[m].committed : s.member[m].value;
          observed.respond(s.history.observed, op, { type: "Value", value });
        },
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
          s.member[m].value = s.member[leader].value;
          if (s.member[leader].committed === "new") s.member[m].committed = "new";
        },
      },

      leaderCommits: {
        params: { m: Member },
        by: "m",
        guard: (s, { m }) => s.member[m].leads && isConfirmed(s, m),
        effect: (s, { m }) => {
          s.member[m].committed = s.member[m].value;
        },
      },

      /**
       * A majority elects a member that has all their writes. They then ignore the first leader, which may not know it is
       * deposed.
       */
      memberIsElected: {
        params: { m: Member, voters: majorities(Member) },
        by: "m",
        guard: {
          once: (s) => Member.every((m) => s.member[m].epoch === 1),
          votes: (s, { m, voters }) => voters.includes(m) && !s.member[m].leads,
          hasAll: (s, { m, voters }) => voters.every((voter) => s.member[voter].value === "old" || s.member[m].value === "new"),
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
      readYourWrites: (s) => readYourWrites(operations(s), object, updates),
      /** A client never reads an older value after a newer one. */
      monotonicReads: (s) => monotonicReads(operations(s), object, updates),
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => linearizable(operations(s), object),
    },

    witnesses: {
      allDone: (s) => Operation.every((op) => s.operation[op].phase === "done"),
      /** Two members both believe that they are the leader. */
      twoLeaders: (s) => Member.count((m) => s.member[m].leads) > 1,
    },

    finished: (s) => Operation.every((op) => s.operation[op].phase === "done"),
    /** A write that was rolled back is never acknowledged. Its client would time out, which the spec leaves out. */
    terminal: (s) =>
      Operation.every((op) => s.operation[op].phase === "done") ||
      (s.operation[write].phase === "storing" && Member.every((m) => s.member[m].value === "old")),
  });
};
