/**
 * The bully election: the highest node that is up and can reach a majority becomes the leader, even
 * if another node has led so far. Node names are compared as strings.
 *
 * A node that stops hearing from its leader asks the higher nodes to run. If none replies, it asks
 * all nodes to follow it in a new term, and leads once a majority does. A node follows only one
 * candidate per term, so no term has two leaders.
 *
 * Source:     Garcia-Molina, "Elections in a Distributed Computing System", IEEE Transactions on
 *             Computers C-31(1), 1982. The majority rule comes from Paxos and Raft. Without it,
 *             each side of a partition elects a leader.
 * Spec:       specs/consensus/leader-election/bully.ts, with `majority`, for the final outcome;
 *             asynchronous-bully.ts for the individual steps.
 * Simplified: A leader that is cut off finds out only when it sees a later term. So whatever it
 *             does must carry its term.
 */
import { interval, natural, node as nodeName } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const term = natural;

const bullySchema = schema({
  config: {
    silence: interval(300, 600).describe(
      "milliseconds without a leader before a node starts an election",
    ),
    patience: interval(100, 150).describe(
      "milliseconds a candidate waits for higher nodes to reply",
    ),
    heartbeat: interval(75, 75).describe("milliseconds between the leader's heartbeats"),
  },
  messages: {
    /** Asks a higher node to run for leader. */
    Stand: {},
    /** The reply to Stand: the sender will run, so the receiver should withdraw. */
    GiveWay: {},
    /** Asks for a vote in a new term. Follows grants it. */
    Follow: { term },
    Follows: { term },
    /** Rejects an outdated Follow or Lead, and gives the sender's term. */
    Later: { term },
    /** Announces the leader, and serves as its heartbeat. */
    Lead: { term },
  },
  records: { Followed: { term, node: nodeName.nullable() } },
  commands: { leader: {} },
  results: { leader: { node: nodeName, term } },
  timers: { silence: {}, patience: {}, heartbeat: {} },
});

export interface BullyState {
  // Durable: the latest term, and the node that this one follows in it.
  term: number;
  follows: string | null;

  // Volatile.
  role: "follower" | "candidate" | "leader";
  /** The leader of this term, once it is known. */
  leader: string | null;
  followers: string[];
  waiting: RequestId[];
}
type BullyNode = Node<typeof bullySchema, BullyState>;

/** Leader election by the bully algorithm, with terms and majorities. */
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
    /** The first timeout is short, so that a restarted node soon takes over from a lower one. */
    start: (node) => node.expireIn({ type: "silence" }, node.config.patience),

    isRedundant: () => true,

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
      /** The reply comes once this node knows the leader. */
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
        // Adopt the term, so that this node's next attempt uses one that is new to the others.
        if (term > node.state.term) follow(node, term, null);
      },
      Lead: (node, { term }, from) => {
        const { state } = node;
        if (term < state.term) return node.send(from, { type: "Later", term: state.term });
        if (term > state.term) follow(node, term, from);
        // A majority chose the sender, regardless of whom this node voted for.
        state.leader = from;
        replyToWaiting(node);
        // Only a higher leader postpones this node's next election.
        if (from > node.self) node.expireIn({ type: "silence" }, node.config.silence);
      },
    },

    expire: {
      silence: (node) => startElection(node),
      /** No higher node has replied, so this node runs. */
      patience: (node) => {
        const { state, config, self } = node;
        if (state.role !== "candidate") return;
        follow(node, state.term + 1, self);
        node.sendAll(config.nodes, { type: "Follow", term: state.term });
      },
      heartbeat: (node) => sendHeartbeat(node),
    },
    status: ({ role, leader, term }) => ({ role, also: { leader: leader ?? "none", term } }),
  },
);

const startElection = (node: BullyNode): void => {
  const { state, config, self } = node;
  const higher = config.nodes.filter((id) => id > self);
  state.role = "candidate";
  state.leader = null;
  node.sendAll(higher, { type: "Stand" });
  node.expireIn({ type: "patience" }, config.patience);
  node.expireIn({ type: "silence" }, config.silence);
};

/** Commits to one candidate for the term, or to none if the node has only heard of the term. */
const follow = (node: BullyNode, term: number, candidate: string | null): void => {
  if (node.state.role === "leader") node.cancel({ type: "heartbeat" });
  node.append({ type: "Followed", term, node: candidate });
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
