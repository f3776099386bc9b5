/**
 * CAS Paxos: a register with compare-and-set that survives the loss of any minority of its nodes. It has no leader and no log.
 *
 * Every operation runs both phases of Paxos. In phase 1, a majority promises to reject lower ballots and reports what it has
 * accepted. The value with the highest ballot is the current one. The proposer applies the operation to it, and in phase 2 asks
 * a majority to accept the result. An operation that changes nothing still writes the value back, because it may be stored on
 * only a minority.
 *
 * Source:     Rystsov, "CASPaxos: Replicated State Machines without logs", 2018.
 * Simplified: There is one key. Each client has its own proposer, and each ballot belongs to one proposer. Messages are never
 *            lost, but may never be received. A node that rejects a request sends no Conflict message, since a proposer may
 *            retry at any time. A node persists its state before it replies, so a crash is just a pause. A client that gets the
 *            result `unknown` stops.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { casRegister } from "../../histories/cas-register.ts";
import { linearizable } from "../../histories/consistency.ts";
import { planOf } from "../../histories/plan.ts";
import { callOf, casHistory } from "../../histories/register-history.ts";
import type { Id, Read } from "../../language/index.ts";
import {
  boolean,
  ghost,
  ids,
  leadsTo,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  sentMessages,
  spec,
  when,
} from "../../language/index.ts";
import { latestVotes, quorumsOf } from "../../quorums.ts";

export interface CasPaxos {
  readonly nodes: number;
  /** The operations of each client, in order. A compare-and-set expects the value that the client last received. */
  readonly clients: readonly (readonly ("get" | "put" | "cas")[])[];
  /** The owner of each ballot: with `[1, 2, 1]`, the first client's proposer can use ballot 1 and retry with ballot 3. */
  readonly ballots: readonly number[];
  /** The most messages that are ever sent. Needed if more than 512 are possible. */
  readonly maxMessages?: number;
  /** Checks liveness, assuming that a majority of the nodes keeps answering. */
  readonly live?: boolean;
}

type Operation = Id<"operation">;

/** The clients' operations. Their kinds and values may depend on the state, so that a proof can leave them open. */
export interface Requests extends Omit<ReturnType<typeof planOf>, "kindOf"> {
  kindOf(op: Operation, s: object): "get" | "put" | "cas";
  writtenBy(op: Operation, s: object): Operation | null;
}

export const casPaxos = ({ clients, ballots, ...constants }: CasPaxos) => {
  for (const kind of clients.flat()) expectOneOf("clients", kind, ["get", "put", "cas"]);
  const plan = planOf(clients);
  const isOwn = (op: Operation, ballot: number) => plan.Client.values[ballots[ballot - 1] - 1] === plan.clientOf(op);
  return buildCasPaxos({ ...constants, ballots: ballots.length }, { ...plan, writtenBy: (op) => op }, isOwn);
};

/** Builds the spec for any requests. `isOwn` says whether an operation's proposer may use a ballot. */
export const buildCasPaxos = (
  constants: Omit<CasPaxos, "clients" | "ballots"> & { readonly ballots: number },
  { Client, Operation, clientOf, kindOf, writtenBy, before }: Requests,
  isOwn: (op: Operation, ballot: number) => boolean,
) => {
  const Node = ids("node", constants.nodes);
  /** A value is identified by the operation that wrote it. */
  const Value = optional(Operation);
  const Ballot = range(0, constants.ballots);
  const { Quorum, byQuorum } = quorumsOf(Node);
  const observed = casHistory({ of: Operation, by: Client, value: Value });

  const messages = sentMessages(
    {
      Prepare: { ballot: Ballot },
      Promise: { from: Node, ballot: Ballot, accepted: Ballot, value: Value },
      Accept: { ballot: Ballot, value: Value },
      Accepted: { from: Node, ballot: Ballot },
    },
    constants.maxMessages === undefined ? {} : { atMost: constants.maxMessages },
  );

  /** The proposer's state for one operation. */
  const Proposal = record({
    phase: oneOf("waiting", "prepare", "accept", "done"),
    ballot: Ballot,
    expected: Value,
    /** Whether the proposer writes a new value, rather than writing back the one it found. */
    changes: boolean,
    /** The value that is written and returned to the client. */
    value: Value,
  });
  const state = {
    /** Each node's acceptor state. Ballot 0 means none. */
    node: mapOf(Node, record({ promised: Ballot, accepted: Ballot, value: Value })),
    proposal: mapOf(Operation, Proposal),
    messages,
    history: ghost({ observed: observed.type }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const isIn = (s: State, op: Operation, phase: State["proposal"][Operation]["phase"]) => s.proposal[op].phase === phase;
  const isNewer = (s: State, { op, ballot }: { op: Operation; ballot: number }) =>
    isOwn(op, ballot) && [op, ...before(op)].every((earlier) => s.proposal[earlier].ballot < ballot);
  const promisesTo = (s: State, op: Operation) => s.messages.where({ type: "Promise", ballot: s.proposal[op].ballot });
  const isInLastBallot = (s: State, op: Operation) => s.proposal[op].ballot === constants.ballots;

  const { live = false } = constants;
  /** The last nodes form a majority that keeps answering. The others may stop at any time. */
  const staysUp = ({ node }: { node: Id<"node"> }) => Node.values.indexOf(node) >= Math.floor((Node.size - 1) / 2);

  return spec({
    name: "cas-paxos",

    state,

    symmetric: live ? [] : [Node],

    init: {
      node: { promised: 0, accepted: 0, value: null },
      proposal: { phase: "waiting", ballot: 0, expected: null, changes: false, value: null },
      messages: [],
      history: { observed: observed.empty },
    },

    actions: {
      // The proposer.

      prepare: {
        params: { op: Operation, ballot: Ballot },
        guard: { next: (s, { op }) => isIn(s, op, "waiting") && before(op).every((o) => isIn(s, o, "done")), isNewer },
        effect: (s, { op, ballot }) => {
          const [last] = before(op).slice(-1);
          const expected = last === undefined ? null : s.proposal[last].value;
          s.proposal[op].phase = "prepare";
          s.proposal[op].ballot = ballot;
          s.proposal[op].expected = expected;
          s.messages.add({ type: "Prepare", ballot });
          observed.invoke(s.history.observed, op, clientOf(op), callOf(kindOf(op, s), expected, writtenBy(op, s)));
        },
      },

      /** Retries with a higher ballot, unless a change was already proposed: it may have been accepted and overwritten. */
      retry: {
        params: { op: Operation, ballot: Ballot },
        guard: {
          unchanged: (s, { op }) => isIn(s, op, "prepare") || (isIn(s, op, "accept") && !s.proposal[op].changes),
          isNewer,
        },
        effect: (s, { op, ballot }) => {
          s.proposal[op].phase = "prepare";
          s.proposal[op].ballot = ballot;
          s.proposal[op].value = null;
          s.messages.add({ type: "Prepare", ballot });
        },
      },

      accept: {
        params: { op: Operation, majority: Quorum },
        guard: {
          preparing: (s, { op }) => isIn(s, op, "prepare"),
          promised: (s, { op, majority }) => majority.every((from) => promisesTo(s, op).some((m) => m.from === from)),
        },
        effect: (s, { op, majority }) => {
          const promises = promisesTo(s, op).filter((m) => majority.includes(m.from));
          const [newest] = latestVotes(promises, (m) => m.accepted);
          const { ballot, expected } = s.proposal[op];
          const changes = kindOf(op, s) === "put" || (kindOf(op, s) === "cas" && newest.value === expected);
          const value = changes ? writtenBy(op, s) : newest.value;
          s.proposal[op].phase = "accept";
          s.proposal[op].changes = changes;
          s.proposal[op].value = value;
          s.messages.add({ type: "Accept", ballot, value });
        },
      },

      finish: {
        params: { op: Operation },
        guard: {
          accepting: (s, { op }) => isIn(s, op, "accept"),
          accepted: (s, { op }) =>
            byQuorum((from) => s.messages.has({ type: "Accepted", from, ballot: s.proposal[op].ballot })),
        },
        effect: (s, { op }) => {
          const { changes, value } = s.proposal[op];
          s.proposal[op].phase = "done";
          const type = kindOf(op, s) === "cas" && !changes ? "different" : "value";
          observed.respond(s.history.observed, op, { type, value });
        },
      },

      // The nodes, as acceptors.

      promise: {
        params: { node: Node, m: messages.any("Prepare") },
        by: "node",
        guard: (s, { node, m }) => m.ballot > s.node[node].promised,
        effect: (s, { node, m }) => {
          const { accepted, value } = s.node[node];
          s.node[node].promised = m.ballot;
          s.messages.add({ type: "Promise", from: node, ballot: m.ballot, accepted, value });
        },
      },

      accepted: {
        params: { node: Node, m: messages.any("Accept") },
        by: "node",
        guard: (s, { node, m }) => m.ballot >= s.node[node].promised && m.ballot > s.node[node].accepted,
        effect: (s, { node, m }) => {
          s.node[node].promised = m.ballot;
          s.node[node].accepted = m.ballot;
          s.node[node].value = m.value;
          s.messages.add({ type: "Accepted", from: node, ballot: m.ballot });
        },
      },
    },

    invariants: {
      /** Each operation appears to take effect at a single point between its invocation and its response. */
      linearizable: (s) => linearizable(observed.operations(s.history.observed), casRegister<Operation | null>(null)),
    },

    steps: {
      /** A node's promised and accepted ballots never decrease. */
      promisesAreKept: ({ node: before }, { node: after }) =>
        Node.every((n) => after[n].promised >= before[n].promised && after[n].accepted >= before[n].accepted),
    },

    // No operation has to start or retry. One that has started a ballot goes on with it.
    fairness: live
      ? {
          accept: { weak: ["op"] },
          finish: { weak: ["op"] },
          promise: { weak: ["node"], where: staysUp },
          accepted: { weak: ["node"], where: staysUp },
        }
      : {},

    liveness: {
      /** The operation that starts the last ballot finishes, since nobody can interrupt it. A minority of nodes may stop. */
      lastFinishes: when(
        live,
        leadsTo(
          (s) => Operation.some((op) => isInLastBallot(s, op)),
          (s) => Operation.some((op) => isInLastBallot(s, op) && isIn(s, op, "done")),
        ),
      ),
    },

    witnesses: {
      /** Every client gets its result. */
      everyoneIsAnswered: (s) => Operation.every((op) => isIn(s, op, "done")),

      /** A compare-and-set fails because it finds an unexpected value. */
      refused: (s) => Operation.some((op) => s.history.observed[op].result.type === "different"),

      /** A client receives a value whose writer has not finished. From then on, that write must not be lost. */
      rescued: (s) =>
        Operation.some((op) => isIn(s, op, "done") && s.proposal[op].value !== null && !isIn(s, s.proposal[op].value, "done")),
    },
  });
};
