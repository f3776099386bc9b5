/**
 * Leader election on a ring. Each node sends to its successor, and the highest node wins. Node
 * names are compared as strings.
 *
 * A node that needs a leader sends its own name to its successor. A node that receives a name
 * forwards the higher of that name and its own, unless it has already done so. A node that gets its
 * own name back is the highest, and announces around the ring that it leads.
 *
 * Source:     Chang and Roberts, "An improved algorithm for decentralized extrema-finding in
 *             circular configurations of processes", CACM 22(5), 1979.
 * Spec:       specs/consensus/leader-election/ring.ts
 * Simplified: The ring cannot bypass a node that is down, so the election waits for it. The leader
 *             never changes.
 */
import { interval, node as nodeName } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const ringSchema = schema({
  config: {
    again: interval(500, 1_000).describe("milliseconds before a candidate's name is resent"),
  },
  messages: { Election: { highest: nodeName }, Elected: { leader: nodeName } },
  records: { Elected: { leader: nodeName } },
  commands: { elect: {} },
  results: { leader: { node: nodeName } },
  timers: { again: {} },
});

export interface RingState {
  /** Durable. */
  leader: string | null;

  // Volatile.
  /** The highest name that this node has forwarded. */
  passedOn: string | null;
  waiting: RequestId[];
}
type RingNode = Node<typeof ringSchema, RingState>;

/** Leader election by the Chang-Roberts ring algorithm. */
export const ringElection = protocol(
  { name: "ring-election", version: 1, schema: ringSchema },
  {
    initial: (): RingState => ({ leader: null, passedOn: null, waiting: [] }),

    isRedundant: () => true,

    apply: {
      Elected: (state, { leader }) => {
        state.leader = leader;
      },
    },
    *checkpoint({ leader }) {
      if (leader !== null) yield { type: "Elected", leader };
    },

    serve: {
      elect: (node, _, request) => {
        const { leader, waiting } = node.state;
        if (leader !== null) return node.reply(request, { type: "leader", node: leader });
        waiting.push(request);
        forwardCandidate(node, node.self);
      },
    },

    receive: {
      Election: (node, { highest }, from) => {
        const { state, self } = node;
        // The sender has missed the outcome.
        if (state.leader !== null) node.send(from, { type: "Elected", leader: state.leader });
        else if (highest === self) recordLeader(node, self);
        else forwardCandidate(node, highest > self ? highest : self);
      },
      Elected: (node, { leader }) => {
        if (node.state.leader === null) recordLeader(node, leader);
      },
    },

    expire: {
      /** Resends, in case a message was lost or the successor was down. */
      again: (node) => {
        const { leader, passedOn } = node.state;
        if (leader !== null || passedOn === null) return;
        node.state.passedOn = null;
        forwardCandidate(node, passedOn);
      },
    },
    status: ({ leader }) => ({ role: "member", also: { leader: leader ?? "none" } }),
  },
);

/** The ring is sorted by name, since nodes may list their peers in any order. */
const findSuccessor = ({ config, self }: RingNode): string => {
  const ring = [...config.nodes].sort();
  return ring[(ring.indexOf(self) + 1) % ring.length];
};

const forwardCandidate = (node: RingNode, name: string): void => {
  const { passedOn } = node.state;
  if (passedOn !== null && passedOn >= name) return;
  node.state.passedOn = name;
  node.send(findSuccessor(node), { type: "Election", highest: name });
  node.expireIn({ type: "again" }, node.config.again);
};

const recordLeader = (node: RingNode, leader: string): void => {
  node.append({ type: "Elected", leader });
  node.send(findSuccessor(node), { type: "Elected", leader });
  for (const request of node.state.waiting.splice(0))
    node.reply(request, { type: "leader", node: leader });
};
