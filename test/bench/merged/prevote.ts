// A Raft election with pre-votes, after the bug report rabbitmq/ra#439. In the broken design, a candidate ignores
// the pre-vote requests of its own term, so the only node that could win never stands.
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
type N = "a" | "b" | "c";

const prevote = ({ fixed }: { fixed: boolean }) => {
  const Term = range(1, 9);
  const Index = range(0, 1);
  const network = unordered({
    between: Node,
    messages: {
      PreVote: { term: Term, last: Index },
      PreVoted: { term: Term, granted: boolean },
      Ask: { term: Term, last: Index },
      Vote: { term: Term, granted: boolean },
      Append: { term: Term, last: Index },
    },
    atMost: 4,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  const node = mapOf(
    Node,
    record({
      up: boolean,
      role: oneOf("follower", "preVote", "candidate", "leader"),
      term: Term,
      votedFor: optional(Node),
      last: Index,
      timerReset: boolean,
    }),
  );
  const state = { node, network };
  const others = (n: N) => Node.values.filter((o) => o !== n);
  const observe = (s: Write<typeof state>, n: N, term: number) => {
    const me = s.node[n];
    if (term > me.term) {
      me.term = term;
      me.votedFor = null;
      me.role = "follower";
    }
  };
  const stand = (s: Write<typeof state>, n: N) => {
    const me = s.node[n];
    me.role = "candidate";
    me.term++;
    me.votedFor = n;
    for (const to of others(n))
      s.network.send({ type: "Ask", from: n, to, term: me.term, last: me.last });
  };
  const hasLeader = (s: GuardState<typeof state>) =>
    Node.some((n) => s.node[n].up && s.node[n].role === "leader");

  return spec({
    name: "prevote",
    state,
    init: {
      node: (n) => ({
        up: true,
        role: n === "c" ? "leader" : "follower",
        term: 1,
        votedFor: "c",
        last: 0,
        timerReset: false,
      }),
      network: [],
    },
    actions: {
      write: {
        role: "request",
        params: { n: Node },
        guard: (s, { n }) => s.node[n].up && s.node[n].role === "leader" && s.node[n].last === 0,
        effect: (s, { n }) => {
          s.node[n].last = 1;
          for (const to of others(n))
            s.network.send({ type: "Append", from: n, to, term: s.node[n].term, last: 1 });
        },
      },
      append: {
        params: { m: network.any("Append") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up || m.term < me.term) return;
          observe(s, m.to, m.term);
          me.role = "follower";
          me.last = m.last;
          me.timerReset = true;
        },
      },
      electionTimeout: {
        role: "timeout",
        params: { n: Node },
        guard: (s, { n }) => s.node[n].up && s.node[n].role !== "leader" && !s.node[n].timerReset,
        effect: (s, { n }) => {
          const me = s.node[n];
          if (me.role === "candidate") return stand(s, n);
          me.role = "preVote";
          for (const to of others(n))
            s.network.send({ type: "PreVote", from: n, to, term: me.term, last: me.last });
        },
      },
      timePasses: {
        params: { n: Node },
        guard: (s, { n }) => s.node[n].timerReset,
        effect: (s, { n }) => {
          s.node[n].timerReset = false;
        },
      },
      answerPreVote: {
        params: { m: network.any("PreVote") },
        effect: (s, { m }) => {
          const me = s.node[m.to];
          if (!me.up) return s.network.consume(m);
          observe(s, m.to, m.term);
          if (me.role === "leader")
            return s.network.reply(m, { type: "Append", term: me.term, last: me.last });
          if (me.role === "candidate" && !fixed) return s.network.consume(m);
          s.network.reply(m, {
            type: "PreVoted",
            term: me.term,
            granted: m.term === me.term && m.last >= me.last,
          });
        },
      },
      countPreVote: {
        params: { m: network.any("PreVoted") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up) return;
          observe(s, m.to, m.term);
          if (me.role === "preVote" && m.granted && m.term === me.term) stand(s, m.to);
        },
      },
      answer: {
        params: { m: network.any("Ask") },
        effect: (s, { m }) => {
          const me = s.node[m.to];
          if (!me.up) return s.network.consume(m);
          observe(s, m.to, m.term);
          const granted =
            m.term === me.term &&
            m.last >= me.last &&
            (me.votedFor === null || me.votedFor === m.from);
          if (granted) {
            me.votedFor = m.from;
            me.timerReset = true;
          }
          s.network.reply(m, { type: "Vote", term: me.term, granted });
        },
      },
      count: {
        params: { m: network.any("Vote") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up) return;
          observe(s, m.to, m.term);
          if (me.role === "candidate" && m.granted && m.term === me.term) me.role = "leader";
        },
      },
      lose: loses(network),
      stop: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: (s) => Node.every((n) => s.node[n].up),
        effect: (s, { n }) => {
          s.node[n].up = false;
        },
      },
    },
    invariants: {
      oneLeaderPerTerm: (s) =>
        Node.every((a) =>
          Node.every(
            (b) =>
              a === b ||
              s.node[a].role !== "leader" ||
              s.node[b].role !== "leader" ||
              s.node[a].term !== s.node[b].term,
          ),
        ),
    },
    witnesses: { newLeader: (s) => s.node.b.role === "leader" },
    assumeProgress: true,
    liveness: { elected: leadsTo((s) => !hasLeader(s), hasLeader) },
  });
};

export const bug = instance(
  prevote,
  { fixed: false },
  {
    faultsWithin: (s) => Node.every((n) => s.node[n].term <= 3),
    deadlockAllowed: "the property elected finds a stuck election",
  },
);
export const fix = instance(
  prevote,
  { fixed: true },
  {
    faultsWithin: (s) => Node.every((n) => s.node[n].term <= 3),
    deadlockAllowed: "the property elected finds a stuck election",
  },
);
