// An election between two nodes that recovers from lost messages, and a mutant with a livelock.
import {
  eventually,
  instance,
  loses,
  mapOf,
  mutant,
  oneOf,
  optional,
  range,
  record,
  spec,
  unordered,
} from "../../specs/language/index.ts";

const Node = oneOf("a", "b");

const election = () => {
  const Term = range(0, 8);
  const network = unordered({
    between: Node,
    messages: { Ask: { term: Term }, Vote: { term: Term } },
    atMost: 2,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  return spec({
    name: "election",
    state: {
      node: mapOf(
        Node,
        record({
          term: Term,
          votedFor: optional(Node),
          role: oneOf("follower", "candidate", "leader"),
        }),
      ),
      network,
    },
    init: { node: { term: 0, votedFor: null, role: "follower" }, network: [] },
    actions: {
      stand: {
        role: "timeout",
        params: { n: Node },
        guard: (s, { n }) => s.node[n].role !== "leader",
        effect: (s, { n }) => {
          const me = s.node[n];
          [me.term, me.votedFor, me.role] = [me.term + 1, n, "candidate"];
          s.network.send({ type: "Ask", from: n, to: n === "a" ? "b" : "a", term: me.term });
        },
      },
      hear: {
        params: { m: network.any("Ask") },
        guard: (s, { m }) => m.term > s.node[m.to].term,
        effect: (s, { m }) => {
          s.node[m.to] = { term: m.term, votedFor: null, role: "follower" };
        },
      },
      answer: {
        params: { m: network.any("Ask") },
        guard: (s, { m }) => m.term <= s.node[m.to].term,
        effect: (s, { m }) => {
          const me = s.node[m.to];
          if (m.term < me.term || me.votedFor !== null) return s.network.consume(m);
          me.votedFor = m.from;
          s.network.reply(m, { type: "Vote", term: m.term });
        },
      },
      count: {
        params: { m: network.any("Vote") },
        effect: (s, { m }) => {
          s.network.consume(m);
          if (m.term === s.node[m.to].term) s.node[m.to].role = "leader";
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    liveness: { elected: eventually((s) => Node.some((n) => s.node[n].role === "leader")) },
  });
};

export const two = instance(
  election,
  {},
  {
    faultsWithin: (s) => Node.every((n) => s.node[n].term <= 2),
    deadlockAllowed: "the property elected finds a stuck election",
  },
);

/** It never elects a leader: its nodes time out until the term's type ends. */
export const keepsVote = mutant(two, "a node keeps its vote in a later term", {
  actions: {
    hear: {
      effect: (s, { m }) => {
        s.node[m.to].term = m.term;
        s.node[m.to].role = "follower";
      },
    },
  },
  breaks: "elected",
});
