// An election in which a refused vote is a reply. The broken design keeps its vote when it sees a newer term.
import {
  boolean,
  type GuardState,
  instance,
  leadsTo,
  loses,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  spec,
  unordered,
  type Write,
} from "../../../specs/language/index.ts";

const Node = oneOf("a", "b", "c");

const election = ({ keepsVote, terms }: { keepsVote: boolean; terms: number }) => {
  const Term = range(0, terms);
  const network = unordered({
    between: Node,
    messages: { Ask: { term: Term }, Vote: { term: Term, granted: boolean } },
    atMost: 4,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  const role = oneOf("follower", "candidate", "leader");
  const state = {
    node: mapOf(Node, record({ role, term: Term, votedFor: optional(Node) })),
    network,
  };
  const observeTerm = (s: Write<typeof state>, n: "a" | "b" | "c", term: number) => {
    const me = s.node[n];
    if (term <= me.term) return;
    me.term = term;
    me.role = "follower";
    if (!keepsVote) me.votedFor = null;
  };
  const hasLeader = (s: GuardState<typeof state>) => Node.some((n) => s.node[n].role === "leader");
  return spec({
    name: "election",
    state,
    init: { node: { role: "follower", term: 0, votedFor: null }, network: [] },
    actions: {
      stand: {
        role: "timeout",
        params: { n: Node },
        guard: (s) => !hasLeader(s),
        effect: (s, { n }) => {
          const me = s.node[n];
          me.term++;
          me.role = "candidate";
          me.votedFor = n;
          for (const to of Node.values)
            if (to !== n) s.network.send({ type: "Ask", from: n, to, term: me.term });
        },
      },
      answer: {
        params: { m: network.any("Ask") },
        effect: (s, { m }) => {
          const me = s.node[m.to];
          observeTerm(s, m.to, m.term);
          const granted = m.term === me.term && (me.votedFor === null || me.votedFor === m.from);
          if (granted) me.votedFor = m.from;
          s.network.reply(m, { type: "Vote", term: me.term, granted });
        },
      },
      count: {
        params: { m: network.any("Vote") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          observeTerm(s, m.to, m.term);
          if (me.role === "candidate" && m.granted && m.term === me.term) me.role = "leader";
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    liveness: { elected: leadsTo((s) => !hasLeader(s), hasLeader) },
  });
};

export const buildElection = ({ keepsVote = false, terms = 8, lastFaultyTerm = 2 }) =>
  instance(
    election,
    { keepsVote, terms },
    {
      faultsWithin: (s) => Node.every((n) => s.node[n].term <= lastFaultyTerm),
      deadlockAllowed: "a leader ends the election",
    },
  );
