/**
 * Ring election: nodes that can each send only to their neighbour elect the node with the highest id.
 *
 * A node that wants an election sends its id around the ring. Each node forwards ids that are higher than its own. It drops
 * lower ids, and sends its own id instead if it has not taken part yet. Only the highest id gets all the way round to its
 * owner. That node is the leader, and tells the others in a second round.
 *
 * Source:     Chang and Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of
 *             Processes", CACM 22(5), 1979.
 * Simplified: Nodes do not crash and messages are not lost, as in the paper: one failed node would break the ring. There is
 *             one election, which several nodes may start.
 * Verified:   The paper's bound on messages: at most n(n + 1)/2 to find the leader, and n more to announce it.
 */
import {
  boolean,
  ghost,
  type Id,
  leadsTo,
  mapOf,
  optional,
  orderedIds,
  type Read,
  range,
  record,
  SpecError,
  spec,
  unordered,
  type Write,
  when,
} from "../../language/index.ts";

export interface Ring {
  readonly algorithm: "ring";
  /** The ids of the nodes in ring order, for example `[3, 1, 2]`. */
  readonly order: readonly number[];
}

/** Whether the order holds each id from 1 to its length once. */
const isOrder = (order: unknown): boolean =>
  Array.isArray(order) && [...order].sort((a, b) => a - b).every((id, i) => id === i + 1);

export const ringElection = ({ order }: Ring) => {
  if (!isOrder(order))
    throw new SpecError(`order: expected the ids from 1 on, each once, for example [3,1,2], got ${JSON.stringify(order)}`);
  const size = order.length;
  const Node = orderedIds("node", size);
  const ring = order.map((rank) => Node.values[rank - 1]);
  type N = Id<"node">;
  const next = (n: N) => ring[(ring.indexOf(n) + 1) % size];
  const highest = Node.values[size - 1];
  const isDescending = order.every((id, i) => id === size - i);
  const mostMessages = (size * (size + 1)) / 2 + size;

  const network = unordered({
    between: Node,
    messages: { Candidate: { id: Node }, Elected: { id: Node } },
    atMost: 2 * size,
  });

  const state = {
    node: mapOf(
      Node,
      record({
        /** The node has sent its own id or forwarded a higher one. */
        takesPart: boolean,
        leader: optional(Node),
      }),
    ),
    network,
    /** One more than the bound, so that a mutant can exceed it. */
    history: ghost({ messages: range(0, mostMessages + 1) }),
  };
  type State = Read<typeof state>;

  const send = (s: Write<typeof state>, from: N, message: { readonly type: "Candidate" | "Elected"; readonly id: N }) => {
    s.network.send({ ...message, from, to: next(from) });
    s.history.messages = Math.min(s.history.messages + 1, mostMessages + 1);
  };
  const everyoneKnows = (s: State) => Node.every((n) => s.node[n].leader === highest);

  return spec({
    name: "leader-election",

    state,

    init: { node: { takesPart: false, leader: null }, network: [], history: { messages: 0 } },

    actions: {
      /** A node starts an election. */
      start: {
        params: { n: Node },
        by: "n",
        guard: (s, { n }) => !s.node[n].takesPart && s.node[n].leader === null,
        effect: (s, { n }) => {
          s.node[n].takesPart = true;
          send(s, n, { type: "Candidate", id: n });
        },
      },

      forward: {
        params: { m: network.any("Candidate") },
        by: ({ m }) => m.to,
        guard: { higher: (_s, { m }) => Node.precedes(m.to, m.id) },
        effect: (s, { m }) => {
          s.node[m.to].takesPart = true;
          s.network.consume(m);
          send(s, m.to, { type: "Candidate", id: m.id });
        },
      },

      /** The node drops a lower id, and sends its own the first time. */
      replace: {
        params: { m: network.any("Candidate") },
        by: ({ m }) => m.to,
        guard: { lower: (_s, { m }) => Node.precedes(m.id, m.to), first: (s, { m }) => !s.node[m.to].takesPart },
        effect: (s, { m }) => {
          s.node[m.to].takesPart = true;
          s.network.consume(m);
          send(s, m.to, { type: "Candidate", id: m.to });
        },
      },

      drop: {
        params: { m: network.any("Candidate") },
        by: ({ m }) => m.to,
        guard: { lower: (_s, { m }) => Node.precedes(m.id, m.to), notFirst: (s, { m }) => s.node[m.to].takesPart },
        effect: (s, { m }) => {
          s.network.consume(m);
        },
      },

      /** A node wins when its own id has traveled all the way around the ring. */
      win: {
        params: { m: network.any("Candidate") },
        by: ({ m }) => m.to,
        guard: { own: (_s, { m }) => m.id === m.to },
        effect: (s, { m }) => {
          s.node[m.to].leader = m.to;
          s.network.consume(m);
          send(s, m.to, { type: "Elected", id: m.to });
        },
      },

      /** A node learns the leader and passes the announcement on, until it returns to the leader. */
      learn: {
        params: { m: network.any("Elected") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          s.network.consume(m);
          if (m.id === m.to) return;
          s.node[m.to].leader = m.id;
          send(s, m.to, { type: "Elected", id: m.id });
        },
      },
    },

    terminal: everyoneKnows,

    invariants: {
      /** All nodes that know a leader know the same one. */
      oneLeader: (s) =>
        Node.every((n) => Node.every((m) => s.node[n].leader === null || [null, s.node[n].leader].includes(s.node[m].leader))),

      /** No node takes any but the highest for the leader. */
      highestWins: (s) => Node.every((n) => s.node[n].leader === null || s.node[n].leader === highest),

      /** An election needs a bounded number of messages. */
      messagesBounded: (s) => s.history.messages <= mostMessages,
    },

    // No node has to start an election, but the messages that lead to a result are handled.
    fairness: { forward: "weak", replace: "weak", win: "weak", learn: "weak" },

    liveness: {
      /** Once a node has started an election, all nodes learn who leads. */
      someoneIsElected: leadsTo((s) => Node.some((n) => s.node[n].takesPart), everyoneKnows),
    },

    witnesses: {
      /** Every node knows the leader. */
      elected: everyoneKnows,

      /** The bound is tight: if ids descend along the ring, an election can need the maximum number of messages. */
      boundReached: when(isDescending, (s) => s.history.messages === mostMessages),
    },
  });
};
