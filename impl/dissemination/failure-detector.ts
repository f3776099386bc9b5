/**
 * A failure detector: every node says which of the others it suspects to have crashed.
 *
 * Nodes send heartbeats to each other. One that is silent for longer than its timeout is suspected. If it is heard again, it had not
 * crashed, or is back: it is trusted again, and its timeout grows. So a crashed node is suspected from some time on, and, if messages
 * are not delayed more and more, one that stays up is trusted from some time on: the detector is eventually perfect.
 *
 * Source:     Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", JACM 43(2), 1996.
 * Spec:       specs/dissemination/failure-detector.ts, with the detector `eventually-perfect`.
 * Simplified: Timeouts are kept in memory. One also grows when a node was down and is back.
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
      .describe("milliseconds of silence after which a node is suspected at first"),
    longer: natural
      .default(500)
      .describe("milliseconds by which a node's timeout grows when it was suspected wrongly"),
  },
  messages: { Heartbeat: {} },
  records: {},
  commands: { suspects: {} },
  results: { suspects: { nodes: z.array(nodeName) } },
  timers: { heartbeat: {}, silence: { of: nodeName } },
});

export interface FailureDetectorState {
  suspects: string[];
  /** By node, in milliseconds. */
  timeouts: Record<string, number>;
}
type DetectorNode = Node<typeof failureDetectorSchema, FailureDetectorState>;

export const failureDetector = protocol(
  { name: "failure-detector", version: 1, schema: failureDetectorSchema },
  {
    initial: (config, self): FailureDetectorState => {
      const timeouts = dictionary<number>();
      for (const one of config.nodes) if (one !== self) timeouts[one] = config.timeout;
      return { suspects: [], timeouts };
    },
    start: (node) => {
      for (const one of Object.keys(node.state.timeouts)) resetTimeout(node, one);
      sendHeartbeats(node);
    },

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
          state.suspects = state.suspects.filter((one) => one !== from);
          state.timeouts[from] += config.longer;
        }
        resetTimeout(node, from);
      },
    },

    expire: {
      heartbeat: (node) => sendHeartbeats(node),
      silence: (node, { of }) => {
        if (!node.state.suspects.includes(of)) node.state.suspects.push(of);
      },
    },
    standing: ({ suspects }) => ({
      role: "watcher",
      also: { suspects: [...suspects].sort().join(" ") || "none" },
    }),
  },
);

const sendHeartbeats = (node: DetectorNode): void => {
  node.sendAll(Object.keys(node.state.timeouts), { type: "Heartbeat" });
  node.expireIn({ type: "heartbeat" }, node.config.heartbeat);
};

const resetTimeout = (node: DetectorNode, of: string): void => {
  const timeout = node.state.timeouts[of];
  node.expireIn({ type: "silence", of }, [timeout, timeout]);
};
