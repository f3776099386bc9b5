// An election with heartbeats among three nodes, of which one may die. Nobody votes for the last node, because
// its log is short. `fix` is verified, with terms beyond `faultsWithin`. In `bug`, a node keeps its vote when it
// enters a new term, so the terms rise forever.
import {
  boolean,
  eventuallyAlways,
  type GuardState,
  type Id,
  ids,
  instance,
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

const election = ({ keepsVote }: { keepsVote: boolean }) => {
  const Node = ids("node", 3);
  const Term = range(0, 9);
  const term = { term: Term };
  const network = unordered({
    between: Node,
    messages: { Ask: term, Vote: term, Heartbeat: term, Outdated: term },
    atMost: 4,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  const role = oneOf("follower", "candidate", "leader");
  const node = mapOf(Node, record({ up: boolean, term: Term, role, votedFor: optional(Node) }));
  const state = { node, network };
  type State = GuardState<typeof state>;
  type Draft = Write<typeof state>;

  const leads = (s: State, n: Id<"node">) => s.node[n].up && s.node[n].role === "leader";
  const mayStand = (s: State, { n }: { n: Id<"node"> }) => s.node[n].up && !leads(s, n);
  const hearsLeader = (s: State, n: Id<"node">) =>
    Node.some((other) => leads(s, other) && s.node[other].term >= s.node[n].term);
  const stand = (s: Draft, { n }: { n: Id<"node"> }) => {
    const me = s.node[n];
    [me.term, me.role, me.votedFor] = [me.term + 1, "candidate", n];
    for (const to of Node.values)
      if (to !== n) s.network.send({ type: "Ask", from: n, to, term: me.term });
  };
  return spec({
    name: "election",
    state,
    init: { node: { up: true, term: 0, role: "follower", votedFor: null }, network: [] },
    actions: {
      timeout: {
        role: "timeout",
        params: { n: Node },
        guard: (s, { n }) => mayStand(s, { n }) && !hearsLeader(s, n),
        effect: stand,
      },
      suspect: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: mayStand,
        effect: stand,
      },
      beat: {
        params: { n: Node, to: Node },
        guard: (s, { n, to }) => n !== to && leads(s, n),
        effect: (s, { n, to }) =>
          s.network.send({ type: "Heartbeat", from: n, to, term: s.node[n].term }),
      },
      receive: {
        params: { m: network.any() },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up) return;
          if (m.term > me.term)
            [me.term, me.role, me.votedFor] = [m.term, "follower", keepsVote ? me.votedFor : null];
          const answer = { from: m.to, to: m.from, term: me.term };
          if (m.term < me.term) {
            if (m.type === "Heartbeat") s.network.send({ type: "Outdated", ...answer });
          } else if (m.type === "Heartbeat") me.role = "follower";
          else if (m.type === "Vote" && me.role === "candidate") me.role = "leader";
          else if (m.type === "Ask" && me.votedFor === null && m.from !== Node.values[2]) {
            me.votedFor = m.from;
            s.network.send({ type: "Vote", ...answer });
          }
        },
      },
      die: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: (s) => Node.every((n) => s.node[n].up),
        effect: (s, { n }) => {
          s.node[n].up = false;
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    invariants: {
      oneLeaderPerTerm: (s) =>
        Node.every((a) =>
          Node.every(
            (b) => a === b || !leads(s, a) || !leads(s, b) || s.node[a].term !== s.node[b].term,
          ),
        ),
    },
    liveness: { elected: eventuallyAlways((s) => Node.count((n) => leads(s, n)) === 1) },
  });
};

const create = (name: string, keepsVote: boolean) =>
  instance(
    election,
    { keepsVote },
    { name, faultsWithin: (s) => Object.values(s.node).every(({ term }) => term <= 3) },
  );

export const fix = create("fix", false);
export const bug = create("bug", true);
