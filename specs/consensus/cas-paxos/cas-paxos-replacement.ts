/**
 * Replacement in CAS Paxos: a node loses its disk, and catches up before it counts toward a quorum again.
 *
 * Recovery takes two rounds. First, each proposer reports its latest ballot and stops counting the node's replies. The node
 * will not respond to any of these ballots, so it cannot break a promise it has forgotten. By then, other nodes have accepted
 * any value that was chosen with its votes. Second, enough other nodes report what they have accepted, and the node adopts the
 * value with the highest ballot.
 *
 * Source:     cas-paxos.ts, all of whose actions are included here. On why reading from a majority is not enough: Michael,
 *            Ports, Sharma and Szekeres, "Recovering Shared Objects Without Stable Storage", DISC 2017.
 * Added:      Both rounds of the recovery.
 * Simplified: One disk is lost, once. Proposers lose nothing. If the node was a proposer too, the others must also report
 *             their promises in the first round. A reply from before the loss never counts after that round.
 */
import { type Id, type Initial, majorities, oneOf, optional, type Read, record, setOf, spec } from "../../language/index.ts";
import { type CasPaxos, casPaxos } from "./cas-paxos.ts";

export const casPaxosReplacement = (constants: CasPaxos) => {
  const paxos = casPaxos(constants);
  const { accept, finish, promise, accepted } = paxos.actions;
  const { messages } = paxos.state;
  const Node = paxos.state.node.keys;
  const Operation = paxos.state.proposal.keys;
  const { accepted: Ballot, value: Value } = paxos.state.node.values.fields;
  const Majority = majorities(Node);
  /** Any set of this many other nodes intersects every majority that included the lost node. */
  const needed = Math.ceil(constants.nodes / 2);

  const state = {
    ...paxos.state,
    lost: record({
      node: optional(Node),
      phase: oneOf("none", "joining", "joined"),
      /** The proposers that know about the loss. `fence` is the highest of their ballots. */
      fenced: setOf(Operation),
      fence: Ballot,
      /** The nodes that have reported what they accepted. `accepted` and `value` hold the most recent report. */
      told: setOf(Node),
      accepted: Ballot,
      value: Value,
    }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const isCounted = (s: State, op: Id<"operation">, from: Id<"node">) =>
    from !== s.lost.node || !s.lost.fenced.has(op) || s.proposal[op].ballot > s.lost.fence;

  const answers = {
    caughtUp: (s: State, { node }: { node: Id<"node"> }) => node !== s.lost.node || s.lost.phase === "joined",
    pastFence: (s: State, { node, m }: { node: Id<"node">; m: { ballot: number } }) =>
      node !== s.lost.node || m.ballot > s.lost.fence,
  };

  return spec({
    name: "cas-paxos-replacement",

    state,

    symmetric: [Node],

    init: {
      ...(paxos.init as Initial<typeof paxos.state>),
      lost: { node: null, phase: "none", fenced: [], fence: 0, told: [], accepted: 0, value: null },
    },

    actions: {
      ...paxos.actions,

      accept: {
        params: { op: Operation, majority: Majority },
        guard: { ...accept.guard, counted: (s, { op, majority }) => majority.every((from) => isCounted(s, op, from)) },
        effect: (s, args) => accept.effect(s, args),
      },

      finish: {
        params: { op: Operation },
        guard: {
          ...finish.guard,
          counted: (s, { op }) =>
            Majority.some((majority) =>
              majority.every(
                (from) => isCounted(s, op, from) && s.messages.has({ type: "Accepted", from, ballot: s.proposal[op].ballot }),
              ),
            ),
        },
        effect: (s, args) => finish.effect(s, args),
      },

      promise: {
        params: { node: Node, m: messages.any("Prepare") },
        by: "node",
        guard: { newer: (s, { node, m }) => m.ballot > s.node[node].promised, ...answers },
        effect: (s, args) => promise.effect(s, args),
      },

      accepted: {
        params: { node: Node, m: messages.any("Accept") },
        by: "node",
        guard: { newer: (s, { node, m }) => m.ballot >= s.node[node].promised && m.ballot > s.node[node].accepted, ...answers },
        effect: (s, args) => accepted.effect(s, args),
      },

      loseDisk: {
        role: "fault",
        params: { node: Node },
        environment: true,
        guard: (s) => s.lost.phase === "none",
        effect: (s, { node }) => {
          s.lost.node = node;
          s.lost.phase = "joining";
          s.node[node].promised = 0;
          s.node[node].accepted = 0;
          s.node[node].value = null;
        },
      },

      fence: {
        params: { op: Operation },
        guard: (s, { op }) => s.lost.phase === "joining" && !s.lost.fenced.has(op),
        effect: (s, { op }) => {
          s.lost.fenced.add(op);
          s.lost.fence = Math.max(s.lost.fence, s.proposal[op].ballot);
        },
      },

      tell: {
        params: { node: Node },
        by: "node",
        guard: {
          asked: (s, { node }) => s.lost.phase === "joining" && node !== s.lost.node,
          fenced: (s) => Operation.every((op) => s.lost.fenced.has(op)),
        },
        effect: (s, { node }) => {
          s.lost.told.add(node);
          if (s.node[node].accepted <= s.lost.accepted) return;
          s.lost.accepted = s.node[node].accepted;
          s.lost.value = s.node[node].value;
        },
      },

      join: {
        params: { node: Node },
        by: "node",
        guard: {
          joining: (s, { node }) => s.lost.phase === "joining" && node === s.lost.node,
          heard: (s) => s.lost.told.size >= needed,
        },
        effect: (s, { node }) => {
          s.node[node].promised = s.lost.accepted;
          s.node[node].accepted = s.lost.accepted;
          s.node[node].value = s.lost.value;
          s.lost.phase = "joined";
          s.lost.told.clear();
          s.lost.accepted = 0;
          s.lost.value = null;
        },
      },
    },

    invariants: {
      /** Each operation appears to take effect at a single point between its call and its return. */
      linearizable: (s) => paxos.invariants!.linearizable(s),
    },

    witnesses: {
      /** The node votes again, in a ballot that began after the loss. */
      replaced: (s) =>
        s.lost.phase === "joined" &&
        s.messages.where({ type: "Accepted" }).some((m) => m.from === s.lost.node && m.ballot > s.lost.fence),
    },
  });
};
