/**
 * Why cas-paxos-open.ts is linearizable, for any number of nodes, ballots and operations, of any kinds and with any values.
 * Run it with `quorate prove cas-paxos-open`.
 *
 * The spec's invariant `linearizable` searches for an order of the operations, which no formula can do. So this file names the
 * order. Each ballot computes its value from that of an earlier one, its base. Follow the bases from the highest ballot that has
 * finished. The operations whose last ballots are in this chain take effect in the order of those ballots. The four invariants
 * below say that this order is a linearization. That `linearizable` would therefore find one is not proved by machine.
 *
 * No chain skips a finished ballot, because a majority has accepted it, and one of them reports that to each later ballot.
 */
import { casRegister } from "../../histories/cas-register.ts";
import { callOf } from "../../histories/register-history.ts";
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import {
  boolean,
  equal,
  ghost,
  ids,
  instancesOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  setOf,
  spec,
} from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { buildCasPaxosOpen } from "./cas-paxos-open.ts";

type Constants = Readonly<Record<"nodes" | "operations" | "ballots", number>>;
type Op = Id<"operation">;

const register = casRegister<Op | null>(null);

/** Adds a record of how each ballot got its value, and the invariants about the order. The protocol never reads that record. */
export const addChains = (plain: ReturnType<typeof buildCasPaxosOpen>) => {
  const { accept, finish } = plain.actions;
  const Node = plain.state.node.keys;
  const Operation = plain.state.proposal.keys;
  const { accepted: Ballot, value: Value } = plain.state.node.values.fields;

  const state = {
    ...plain.state,
    proof: ghost({
      /** What was sent in each ballot, and for which operation. `by` is null until the ballot reaches phase 2. */
      ballot: mapOf(Ballot, record({ by: Value, base: Ballot, value: Value, changes: boolean })),
      /** The nodes whose promises the ballot used. */
      quorum: mapOf(Ballot, setOf(Node)),
      /** The ballot itself, its base, the base of that, and so on. */
      chain: mapOf(Ballot, setOf(Ballot)),
      /** A later ballot with an earlier base, or 0. */
      skippedBy: mapOf(Ballot, Ballot),
      /** The nodes that had accepted an operation's ballot when it finished. */
      acceptors: mapOf(Operation, setOf(Node)),
      /** The highest ballot that has finished. */
      highest: Ballot,
    }),
  };
  const takesEffect = (s: Read<typeof state>, op: Op) => s.proof.chain[s.proof.highest].has(s.proposal[op].ballot);

  const withChains = spec({
    name: "cas-paxos-open",
    state,
    init: {
      ...initOf(plain),
      proof: {
        ballot: { by: null, base: 0, value: null, changes: false },
        quorum: [],
        chain: [],
        skippedBy: 0,
        acceptors: [],
        highest: 0,
      },
    },

    actions: {
      ...plain.actions,

      accept: {
        ...accept,
        effect: (s, { op, majority }) => {
          const { ballot } = s.proposal[op];
          const promises = s.messages.where({ type: "Promise", ballot }).filter((m) => majority.includes(m.from));
          const base = Math.max(0, ...promises.map((m) => m.accepted));
          accept.effect(s, { op, majority });
          s.proof.ballot[ballot].by = op;
          s.proof.ballot[ballot].base = base;
          s.proof.ballot[ballot].value = s.proposal[op].value;
          s.proof.ballot[ballot].changes = s.proposal[op].changes;
          s.proof.quorum[ballot].assign(majority);
          s.proof.chain[ballot].assign(Ballot.filter((b) => b === ballot || s.proof.chain[base].has(b)));
          for (const b of Ballot) if (b > base && b < ballot) s.proof.skippedBy[b] = ballot;
        },
      },

      finish: {
        ...finish,
        effect: (s, { op }) => {
          const { ballot } = s.proposal[op];
          finish.effect(s, { op });
          s.proof.acceptors[op].assign(Node.filter((from) => s.messages.has({ type: "Accepted", from, ballot })));
          s.proof.highest = Math.max(s.proof.highest, ballot);
        },
      },
    },

    invariants: {
      /** Every operation that has returned is in the order. */
      answeredTakeEffect: (s) => Operation.every((op) => s.history.observed[op].result.type === "None" || takesEffect(s, op)),

      /** An operation comes after those that had returned when it began. */
      orderRespectsTime: (s) =>
        Operation.every(
          (op) =>
            !takesEffect(s, op) ||
            s.history.observed[op].after.every((other) => s.proposal[other].ballot < s.proposal[op].ballot),
        ),

      /** The chain starts from the empty register, and a ballot's base is the one before it. An abandoned one changes nothing. */
      chainIsUnbroken: ({ proposal, proof: { ballot, chain, highest } }) =>
        ballot[0].value === null &&
        chain[highest].every((b) => {
          const { by, base, value } = ballot[b];
          const isNext =
            base < b && (base === 0 || chain[highest].has(base)) && chain[highest].every((c) => c <= base || c >= b);
          return isNext && by !== null && (proposal[by].ballot === b || value === ballot[base].value);
        }),

      /** Each operation in the order has a ballot of its own, with the value and result that a single register would give. */
      resultsFollowOrder: (s) =>
        Operation.every((op) => {
          const { call, result } = s.history.observed[op];
          const { by, base, value } = s.proof.ballot[s.proposal[op].ballot];
          // By `chainIsUnbroken`, it is not in the order.
          if (by === null) return true;
          if (call.type === "None" || by !== op) return false;
          const right = register.apply(s.proof.ballot[base].value, call);
          return value === right.state && (result.type === "None" || equal(result, right.result));
        }),
    },
  });
  return variantOf(plain, withChains);
};

/** The spec takes the kinds and values of the operations as constants. Here a step chooses them, so one theorem covers all. */
const casPaxosWithChains = ({ nodes, operations, ballots }: Constants) => {
  const Operation = ids("operation", operations);
  const Kind = oneOf("get", "put", "cas");
  const Value = optional(Operation);
  const chosen = { request: mapOf(Operation, record({ kind: Kind, value: Value })) };

  const withChains = addChains(
    buildCasPaxosOpen(
      // Each ballot has two requests, and each node answers them at most once.
      { nodes, ballots, maxMessages: 2 * ballots * (nodes + 1) },
      {
        Operation,
        // Each operation is its own client. Converting between two kinds of ids would slow the solver down.
        Client: Operation as never,
        clientOf: (op) => op as never,
        before: () => [],
        kindOf: (op, s: Read<typeof chosen>) => s.request[op].kind,
        writtenBy: (op, s: Read<typeof chosen>) => s.request[op].value,
      },
    ),
  );

  const withChoice = spec({
    name: "cas-paxos-open",
    state: { ...withChains.state, ...chosen },
    init: { ...initOf(withChains), request: { kind: "get", value: null } },
    actions: {
      ...withChains.actions,
      choose: {
        params: { op: Operation, kind: Kind, value: Value },
        guard: (s, { op }) => s.proposal[op].phase === "waiting",
        effect: (s, { op, kind, value }) => {
          s.request[op].kind = kind;
          s.request[op].value = value;
        },
      },
    },
  });
  return variantOf(withChains, withChoice);
};

type Spec = ReturnType<typeof casPaxosWithChains>;
type State = Read<Spec["state"]>;

const lemmas = ({ state }: Spec, { nodes, ballots }: Constants) => {
  const Node = state.node.keys;
  const Operation = state.proposal.keys;
  const Ballot = range(0, ballots);

  const isSent = (s: State, b: number) => s.proof.ballot[b].by !== null;
  const isCopy = (s: State, b: number, value: Op | null) => (b === 0 || isSent(s, b)) && s.proof.ballot[b].value === value;
  const hasAccepted = (s: State, from: Id<"node">, ballot: number) => s.messages.has({ type: "Accepted", from, ballot });
  const isPrepared = (s: State, ballot: number) => s.messages.has({ type: "Prepare", ballot });
  const promises = (s: State) => s.messages.where({ type: "Promise" });
  const eachOperation = (holds: (s: State, proposal: State["proposal"][Op], op: Op) => boolean) => (s: State) =>
    Operation.every((op) => holds(s, s.proposal[op], op));
  const eachSent = (holds: (s: State, sent: State["proof"]["ballot"][number], b: number) => boolean) => (s: State) =>
    Ballot.every((b) => !isSent(s, b) || holds(s, s.proof.ballot[b], b));

  return {
    // Ballots are used once.

    /** Every ballot that is in use began with a Prepare message. */
    ballotsArePrepared: (s: State) =>
      !isPrepared(s, 0) &&
      Ballot.every((b) => !isSent(s, b) || isPrepared(s, b)) &&
      promises(s).every((m) => isPrepared(s, m.ballot)) &&
      Operation.every((op) =>
        s.proposal[op].phase === "waiting" ? s.proposal[op].ballot === 0 : isPrepared(s, s.proposal[op].ballot),
      ),

    /** No two operations are in the same ballot. */
    ballotsDiffer: eachOperation(
      (s, { ballot }, op) => ballot === 0 || Operation.every((o) => o === op || s.proposal[o].ballot !== ballot),
    ),

    /** From phase 2 on, the record of an operation's ballot has what the operation proposed. */
    proposalIsRecorded: eachOperation((s, { phase, ballot, value, changes }, op) => {
      const sent = s.proof.ballot[ballot];
      if (phase === "waiting" || phase === "prepare") return sent.by === null;
      return sent.by === op && sent.value === value && sent.changes === changes;
    }),

    // Nodes.

    /** A value on a node or in a message is the one that was sent in its ballot. */
    copiesWereSent: (s: State) =>
      s.proof.ballot[0].value === null &&
      Node.every((n) => isCopy(s, s.node[n].accepted, s.node[n].value)) &&
      s.messages.where({ type: "Accept" }).every((m) => isCopy(s, m.ballot, m.value)) &&
      promises(s).every((m) => isCopy(s, m.accepted, m.value)),

    /** A node has reached every ballot that it has answered, and a promise reports only an earlier one. */
    messagesArePast: (s: State) =>
      Node.every((n) => s.node[n].accepted <= s.node[n].promised) &&
      s.messages.where({ type: "Accepted" }).every((m) => m.ballot <= s.node[m.from].accepted) &&
      promises(s).every((m) => m.accepted < m.ballot && m.ballot <= s.node[m.from].promised),

    /** A node accepts nothing between the ballot that it reports and the one that it promises. */
    promisesAreTrue: (s: State) =>
      promises(s).every((m) => Ballot.every((b) => b <= m.accepted || b >= m.ballot || !hasAccepted(s, m.from, b))),

    // Quorums.

    /** A ballot reaches phase 2 with the promises of a majority. */
    quorumsAreLarge: eachSent((s, _sent, b) => 2 * s.proof.quorum[b].size > nodes),

    /** Those nodes have accepted nothing between the ballot's base and the ballot, and never will. */
    quorumsPromised: eachSent((s, { base }, b) =>
      s.proof.quorum[b].every(
        (n) => s.node[n].promised >= b && Ballot.every((c) => c <= base || c >= b || !hasAccepted(s, n, c)),
      ),
    ),

    /** A finished operation has a majority of acceptors. */
    acceptorsAreMany: eachOperation((s, { phase }, op) => phase !== "done" || 2 * s.proof.acceptors[op].size > nodes),

    /** Each of them has accepted its ballot. */
    acceptorsAccepted: eachOperation(
      (s, { phase, ballot }, op) => phase !== "done" || s.proof.acceptors[op].every((n) => hasAccepted(s, n, ballot)),
    ),

    /** The two majorities overlap, so no finished ballot lies between a ballot and its base. */
    finishedIsNotSkipped: eachSent((s, { base }, b) =>
      Operation.every((op) => s.proposal[op].phase !== "done" || s.proposal[op].ballot <= base || s.proposal[op].ballot >= b),
    ),

    // Chains.

    /** A ballot is in its own chain, and its base is 0 or an earlier ballot that was sent. */
    basesAreEarlier: eachSent((s, { base }, b) => base < b && (base === 0 || isSent(s, base)) && s.proof.chain[b].has(b)),

    /** A ballot's chain has only ballots that were sent, and no later ones. */
    chainsAreEarlier: (s: State) => Ballot.every((b) => s.proof.chain[b].every((c) => isSent(s, b) && isSent(s, c) && c <= b)),

    /** A chain has the base of each of its ballots. */
    chainsHaveBases: ({ proof: { chain, ballot } }: State) =>
      Ballot.every((b) => chain[b].every((c) => ballot[c].base === 0 || chain[b].has(ballot[c].base))),

    /** It has nothing between a ballot and its base. */
    chainsHaveNoMore: ({ proof: { chain, ballot } }: State) =>
      Ballot.every((b) => chain[b].every((c) => chain[b].every((d) => d <= ballot[c].base || d >= c))),

    /** An earlier ballot that a chain lacks is marked as skipped. */
    missingIsSkipped: eachSent((s, _sent, b) =>
      Ballot.every((c) => c === 0 || c > b || s.proof.chain[b].has(c) || s.proof.skippedBy[c] > 0),
    ),

    /** A skipped ballot lies between some ballot and its base. */
    skippedHasBallot: (s: State) =>
      Ballot.every((c) => {
        const b = s.proof.skippedBy[c];
        return b === 0 || (isSent(s, b) && s.proof.ballot[b].base < c && c < b);
      }),

    /** The ballot `highest` was sent, and no later one has finished. */
    highestIsLast: (s: State) =>
      (s.proof.highest === 0 || isSent(s, s.proof.highest)) &&
      Operation.every((op) => s.proposal[op].phase !== "done" || s.proposal[op].ballot <= s.proof.highest),

    // Values.

    /** Only the last ballot of an operation can change the value. */
    onlyLastChanges: eachSent((s, { by, base, value, changes }, b) =>
      changes ? by !== null && s.proposal[by].ballot === b : value === s.proof.ballot[base].value,
    ),

    /** An operation proposes the result of applying its request to the value of its base. */
    valuesAreComputed: eachOperation((s, { phase, ballot, expected, changes, value }, op) => {
      if (phase === "waiting" || phase === "prepare") return true;
      const { kind } = s.request[op];
      const current = s.proof.ballot[s.proof.ballot[ballot].base].value;
      return (
        changes === (kind === "put" || (kind === "cas" && current === expected)) &&
        value === (changes ? s.request[op].value : current)
      );
    }),

    /** The history has each operation's request and result, and lists only finished operations before it. */
    historyIsTrue: eachOperation((s, { phase, expected, changes, value }, op) => {
      const { call, result, after } = s.history.observed[op];
      const { kind } = s.request[op];
      return (
        after.every((other) => s.proposal[other].phase === "done") &&
        (phase === "waiting" || equal(call, callOf(kind, expected, s.request[op].value))) &&
        (phase === "done"
          ? equal(result, { type: kind === "cas" && !changes ? "different" : "value", value })
          : result.type === "None")
      );
    }),

    // Real time.

    /** The acceptors of a finished operation promise only higher ballots to one that begins afterward. */
    laterIsPromisedHigher: eachOperation((s, { ballot }, op) =>
      s.history.observed[op].after.every((other) =>
        promises(s).every(
          (m) => m.ballot !== ballot || !s.proof.acceptors[other].has(m.from) || ballot > s.proposal[other].ballot,
        ),
      ),
    ),

    /** So the later operation reaches phase 2 only in a higher ballot. */
    laterIsHigher: eachOperation(
      (s, { phase, ballot }, op) =>
        phase === "waiting" ||
        phase === "prepare" ||
        s.history.observed[op].after.every((other) => ballot > s.proposal[other].ballot),
    ),
  };
};

type Name = keyof ReturnType<typeof lemmas> | Spec["properties"][number];

const NEW_BALLOT: Name[] = ["proposalIsRecorded", "ballotsArePrepared"];
const BASE: Name[] = [...NEW_BALLOT, "copiesWereSent", "messagesArePast"];

const premises: Premises<Name> = {
  "no errors": [],
  promisesAreKept: [],
  ballotsArePrepared: [],
  ballotsDiffer: ["ballotsArePrepared"],
  proposalIsRecorded: ["ballotsArePrepared", "ballotsDiffer"],
  copiesWereSent: NEW_BALLOT,
  messagesArePast: [],
  promisesAreTrue: ["messagesArePast"],
  quorumsAreLarge: [],
  quorumsPromised: ["messagesArePast", "promisesAreTrue"],
  acceptorsAreMany: [],
  acceptorsAccepted: [],
  finishedIsNotSkipped: { followsFrom: ["quorumsAreLarge", "quorumsPromised", "acceptorsAreMany", "acceptorsAccepted"] },
  basesAreEarlier: BASE,
  chainsAreEarlier: BASE,
  chainsHaveBases: [...BASE, "chainsAreEarlier", "basesAreEarlier"],
  chainsHaveNoMore: [...BASE, "chainsAreEarlier"],
  missingIsSkipped: BASE,
  skippedHasBallot: NEW_BALLOT,
  highestIsLast: NEW_BALLOT,
  onlyLastChanges: [...BASE, "basesAreEarlier"],
  valuesAreComputed: [...BASE, "basesAreEarlier"],
  historyIsTrue: [],
  laterIsPromisedHigher: ["historyIsTrue", "ballotsArePrepared", "acceptorsAccepted", "messagesArePast"],
  laterIsHigher: ["historyIsTrue", "laterIsPromisedHigher", "acceptorsAreMany"],
  answeredTakeEffect: {
    followsFrom: [
      "historyIsTrue",
      "highestIsLast",
      "missingIsSkipped",
      "skippedHasBallot",
      "finishedIsNotSkipped",
      "ballotsArePrepared",
    ],
  },
  orderRespectsTime: { followsFrom: ["laterIsHigher", "chainsAreEarlier", "proposalIsRecorded"] },
  chainIsUnbroken: {
    followsFrom: [
      "copiesWereSent",
      "chainsAreEarlier",
      "basesAreEarlier",
      "chainsHaveBases",
      "chainsHaveNoMore",
      "onlyLastChanges",
    ],
  },
  resultsFollowOrder: [...BASE, "ballotsDiffer", "basesAreEarlier", "valuesAreComputed", "historyIsTrue"],
};

const properties: Name[] = [
  "answeredTakeEffect",
  "orderRespectsTime",
  "chainIsUnbroken",
  "resultsFollowOrder",
  "promisesAreKept",
];

const notes = [
  "The four invariants say that the order of ballots in one chain is a linearization. The step to `linearizable` is on paper.",
  "A step chooses each operation's kind and value. That this has the runs of every list of operations is tested, not proved.",
];

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    casPaxosWithChains,
    { nodes: 2, operations: 1, ballots: 2 },
    { name: "proof", deadlockAllowed: "the ballots have run out", proof: { properties, lemmas, premises, notes } },
  ),
];
