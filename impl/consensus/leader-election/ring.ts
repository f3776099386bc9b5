/**
 * Election on a ring: each node knows the next one only, and the highest becomes the leader. Names are compared as texts.
 *
 * A node that wants a leader sends its own name to the next node. Whoever gets a name passes on the higher of it and its own, unless
 * it has done so already. A node that gets its own name back is the highest, and sends round that it leads.
 *
 * Source:     Chang and Roberts, "An improved algorithm for decentralized extrema-finding in circular configurations of processes",
 *             CACM 22(5), 1979.
 * Spec:       specs/consensus/leader-election/ring.ts
 * Simplified: The ring has no way round a node that is down: the election waits until it is back. The leader stays the same for ever.
 */
import { interval, node as nodeName } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const ringSchema = schema({
  config: { again: interval(500, 1_000).describe("milliseconds after which a name is sent again") },
  messages: { Election: { highest: nodeName }, Elected: { leader: nodeName } },
  records: { Elected: { leader: nodeName } },
  commands: { elect: {} },
  results: { leader: { node: nodeName } },
  timers: { again: {} },
});

export interface RingState {
  /** On disk. */
  leader: string | null;

  // Lost in a crash.
  /** The highest name that this node has passed on. */
  passedOn: string | null;
  waiting: RequestId[];
}
type RingNode = Node<typeof ringSchema, RingState>;

export const ringElection = protocol(
  { name: "ring-election", version: 1, schema: ringSchema },
  {
    initial: (): RingState => ({ leader: null, passedOn: null, waiting: [] }),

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
      /** A message was lost, or the next node was down. */
      again: (node) => {
        const { leader, passedOn } = node.state;
        if (leader !== null || passedOn === null) return;
        node.state.passedOn = null;
        forwardCandidate(node, passedOn);
      },
    },
    standing: ({ leader }) => ({ role: "member", also: { leader: leader ?? "none" } }),
  },
);

/** By name: each node may list its peers in another order. */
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
