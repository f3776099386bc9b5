/**
 * An eventually perfect failure detector: each node lists the nodes that it suspects have crashed.
 *
 * Nodes send each other heartbeats, and suspect a node that is silent for longer than its timeout.
 * If that node is heard from again, it is trusted again and its timeout grows. So a crashed node is
 * eventually suspected permanently. If message delays are bounded, a live node is eventually
 * trusted permanently.
 *
 * Source:     Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems",
 *             JACM 43(2), 1996.
 * Spec:       specs/dissemination/failure-detector.ts, with the detector `eventually-perfect`.
 * Simplified: Timeouts are not durable. A timeout also grows when its node restarts after a crash.
 */
import { dictionary, interval, natural, node as nodeName, z } from "../kit/fields.ts";
import { type Node, protocol } from "../kit/protocol.ts";
import { schema } from "../kit/schema.ts";

const failureDetectorSchema = schema({
  config: {
    heartbeat: interval(200, 200).describe("milliseconds between heartbeats"),
    timeout: natural
      .min(1)
      .default(1_000)
      .describe("initial milliseconds of silence after which a node is suspected"),
    longer: natural
      .default(500)
      .describe("milliseconds added to a node's timeout after each false suspicion"),
  },
  messages: { Heartbeat: {} },
  records: {},
  commands: { suspects: {} },
  results: { suspects: { nodes: z.array(nodeName) } },
  timers: { heartbeat: {}, silence: { of: nodeName } },
});

export interface FailureDetectorState {
  suspects: string[];
  /** The timeout of each other node, in milliseconds. */
  timeouts: Record<string, number>;
}
type DetectorNode = Node<typeof failureDetectorSchema, FailureDetectorState>;

/** A heartbeat failure detector with growing timeouts. */
export const failureDetector = protocol(
  { name: "failure-detector", version: 1, schema: failureDetectorSchema },
  {
    initial: (config, self): FailureDetectorState => {
      const timeouts = dictionary<number>();
      for (const id of config.nodes) if (id !== self) timeouts[id] = config.timeout;
      return { suspects: [], timeouts };
    },
    start: (node) => {
      for (const id of Object.keys(node.state.timeouts)) resetTimeout(node, id);
      sendHeartbeats(node);
    },

    isRedundant: () => true,

    apply: {},
    checkpoint: () => [],

    serve: {
      suspects: (node, _, request) =>
        node.reply(request, { type: "suspects", nodes: [...node.state.suspects].sort() }),
    },

    receive: {
      Heartbeat: (node, _, from) => {
        const { state, config } = node;
        if (state.suspects.includes(from)) {
          state.suspects = state.suspects.filter((id) => id !== from);
          state.timeouts[from] += config.longer;
        }
        resetTimeout(node, from);
      },
    },

    expire: {
      heartbeat: (node) => sendHeartbeats(node),
      silence: (node, { of: peer }) => {
        if (!node.state.suspects.includes(peer)) node.state.suspects.push(peer);
      },
    },
    status: ({ suspects }) => ({
      role: "watcher",
      also: { suspects: [...suspects].sort().join(" ") || "none" },
    }),
  },
);

const sendHeartbeats = (node: DetectorNode): void => {
  node.sendAll(Object.keys(node.state.timeouts), { type: "Heartbeat" });
  node.expireIn({ type: "heartbeat" }, node.config.heartbeat);
};

const resetTimeout = (node: DetectorNode, peer: string): void => {
  const timeout = node.state.timeouts[peer];
  node.expireIn({ type: "silence", of: peer }, [timeout, timeout]);
};
