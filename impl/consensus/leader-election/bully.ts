/**
 * The bully election: the highest node that is up and reaches a majority leads, even if another node has led so far. Names are
 * compared as texts.
 *
 * A node that does not hear its leader asks the higher nodes to stand. If none answers, it asks all to follow it in a new term, and
 * leads once a majority does. A node follows one candidate a term, so no term has two leaders.
 *
 * Source:     Garcia-Molina, "Elections in a Distributed Computing System", IEEE Transactions on Computers C-31(1), 1982. The
 *             majority is taken from Paxos and Raft: without it, each side of a partition elects a leader.
 * Spec:       specs/consensus/leader-election/bully.ts, with `majority`, for who leads in the end; asynchronous-bully.ts for each step.
 * Simplified: A leader that is cut off notices it only when it hears of a later term. What it does has to carry its term.
 */
import { interval, natural, node as nodeName } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const term = natural;

const bullySchema = schema({
  config: {
    silence: interval(300, 600).describe("milliseconds without a leader after which a node stands"),
    patience: interval(100, 150).describe("milliseconds in which higher nodes can answer"),
    heartbeat: interval(75, 75).describe("milliseconds between a leader's messages"),
  },
  messages: {
    /** To higher nodes: will you stand? */
    Stand: {},
    /** I will. */
    GiveWay: {},
    Follow: { term },
    Follows: { term },
    /** Follow and Lead come too late. */
    Later: { term },
    /** Says also that the leader is alive. */
    Lead: { term },
  },
  records: { Followed: { term, node: nodeName.nullable() } },
  commands: { leader: {} },
  results: { leader: { node: nodeName, term } },
  timers: { silence: {}, patience: {}, heartbeat: {} },
});

export interface BullyState {
  // On disk: the latest term, and whom this node follows in it.
  term: number;
  follows: string | null;

  // Lost in a crash.
  role: "follower" | "candidate" | "leader";
  /** Of this term, once it is known to lead. */
  leader: string | null;
  followers: string[];
  waiting: RequestId[];
}
type BullyNode = Node<typeof bullySchema, BullyState>;

export const bullyElection = protocol(
  { name: "bully-election", version: 1, schema: bullySchema },
  {
    initial: (): BullyState => ({
      term: 0,
      follows: null,
      role: "follower",
      leader: null,
      followers: [],
      waiting: [],
    }),
    /** A node that is back takes over from a lower one. */
    start: (node) => node.expireIn({ type: "silence" }, node.config.patience),

    apply: {
      Followed: (state, { term, node }) => {
        Object.assign(state, {
          term,
          follows: node,
          role: "follower",
          leader: null,
          followers: [],
        });
      },
    },
    *checkpoint({ term, follows }) {
      if (term > 0) yield { type: "Followed", term, node: follows };
    },

    serve: {
      /** Answered once this node knows who leads. */
      leader: (node, _, request) => {
        node.state.waiting.push(request);
        replyToWaiting(node);
      },
    },

    receive: {
      Stand: (node, _, from) => {
        node.send(from, { type: "GiveWay" });
        if (node.state.role === "follower") startElection(node);
      },
      GiveWay: (node) => {
        if (node.state.role !== "candidate") return;
        node.state.role = "follower";
        node.cancel({ type: "patience" });
        node.expireIn({ type: "silence" }, node.config.silence);
      },
      Follow: (node, { term }, from) => {
        const { state } = node;
        const isNew = term > state.term;
        if (!isNew && !(term === state.term && state.follows === from))
          return node.send(from, { type: "Later", term: state.term });
        if (isNew) follow(node, term, from);
        node.send(from, { type: "Follows", term });
      },
      Follows: (node, { term }, from) => {
        const { state, config } = node;
        if (term !== state.term || state.follows !== node.self || state.followers.includes(from))
          return;
        state.followers.push(from);
        if (state.role === "leader" || state.followers.length <= config.nodes.length / 2) return;
        Object.assign(state, { role: "leader", leader: node.self });
        node.cancel({ type: "silence" });
        replyToWaiting(node);
        sendHeartbeat(node);
      },
      Later: (node, { term }) => {
        // Whoever is higher than those that it has heard of tries again, in a term that is new to them.
        if (term > node.state.term) follow(node, term, null);
      },
      Lead: (node, { term }, from) => {
        const { state } = node;
        if (term < state.term) return node.send(from, { type: "Later", term: state.term });
        if (term > state.term) follow(node, term, from);
        // A majority has chosen it, whomever this node has followed.
        state.leader = from;
        replyToWaiting(node);
        // A lower leader does not keep this node from standing.
        if (from > node.self) node.expireIn({ type: "silence" }, node.config.silence);
      },
    },

    expire: {
      silence: (node) => startElection(node),
      /** No higher node has answered. */
      patience: (node) => {
        const { state, config, self } = node;
        if (state.role !== "candidate") return;
        follow(node, state.term + 1, self);
        node.sendAll(config.nodes, { type: "Follow", term: state.term });
      },
      heartbeat: (node) => sendHeartbeat(node),
    },
    standing: ({ role, leader, term }) => ({ role, also: { leader: leader ?? "none", term } }),
  },
);

const startElection = (node: BullyNode): void => {
  const { state, config, self } = node;
  const higher = config.nodes.filter((one) => one > self);
  state.role = "candidate";
  state.leader = null;
  node.sendAll(higher, { type: "Stand" });
  node.expireIn({ type: "patience" }, config.patience);
  node.expireIn({ type: "silence" }, config.silence);
};

/** From here on it follows nobody else in this term; nobody at all if it only hears that there is such a term. */
const follow = (node: BullyNode, term: number, whom: string | null): void => {
  if (node.state.role === "leader") node.cancel({ type: "heartbeat" });
  node.append({ type: "Followed", term, node: whom });
  node.expireIn({ type: "silence" }, node.config.silence);
};

const sendHeartbeat = (node: BullyNode): void => {
  const { config, state } = node;
  node.sendAll(config.nodes, { type: "Lead", term: state.term });
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
};

const replyToWaiting = (node: BullyNode): void => {
  const { leader, term, waiting } = node.state;
  if (leader !== null)
    for (const request of waiting.splice(0))
      node.reply(request, { type: "leader", node: leader, term });
};
