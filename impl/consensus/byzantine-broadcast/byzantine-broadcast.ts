/**
 * Bracha's reliable broadcast, which tolerates arbitrary faults in fewer than a third of the nodes.
 * Either all correct nodes deliver the same value, or none delivers. If the sender is correct, its
 * value is delivered.
 *
 * The sender sends its value to all, and each node echoes the first value that it receives. With n
 * nodes of which f may be faulty, a node becomes ready for a value after more than (n + f) / 2
 * echoes, or once f + 1 nodes are ready, since one of those must be correct. It delivers once
 * 2f + 1 are ready, which guarantees that all correct nodes will become ready.
 *
 * Source:     Bracha, "Asynchronous Byzantine Agreement Protocols", Information and Computation
 *             75(2), 1987.
 * Spec:       specs/consensus/byzantine-broadcast/byzantine-broadcast.ts, with the same names.
 * Simplified: Delivered values are never deleted. Nodes are identified by their connections, so
 *             only a certificate for each name keeps a faulty node from impersonating others.
 */
import { dictionary, interval, name, node, text } from "../../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema, type Union } from "../../kit/schema.ts";

const value = text(65_536).describe("text of up to 65536 UTF-16 units");
/** A broadcast is identified by its sender and a name. Each has only one value. */
const broadcast = {
  sender: node.describe("the node that made the broadcast"),
  name: name().describe("name of the broadcast, which its sender uses only once"),
};

const broadcastSchema = schema({
  config: {
    again: interval(500, 1_000).describe(
      "milliseconds before nodes that are not known to be ready are asked again",
    ),
  },
  messages: {
    /** The initial message, from the broadcast's sender. */
    Send: { name: name(), value },
    Echo: { ...broadcast, value },
    Ready: { ...broadcast, value },
    /** Asks the receiver to repeat its messages about this broadcast, which may have been lost. */
    Ask: broadcast,
  },
  records: {
    Echoed: { ...broadcast, value },
    BecameReady: { ...broadcast, value },
    Delivered: { ...broadcast, value },
  },
  commands: { broadcast: { name: broadcast.name, value }, read: broadcast },
  results: { delivered: { value }, nothing: {} },
  timers: { again: broadcast },
});

interface Broadcast {
  readonly sender: string;
  readonly name: string;

  // Durable, so that a node tells everyone the same even after a restart.
  echoed: string | null;
  ready: string | null;
  delivered: string | null;

  // Volatile. `echoes` and `readies` hold the first value received from each node.
  echoes: Record<string, string>;
  readies: Record<string, string>;
  waiting: RequestId[];
}

export type ByzantineBroadcastState = Record<string, Broadcast>;
type BroadcastNode = Node<typeof broadcastSchema, ByzantineBroadcastState>;

/** Bracha's Byzantine reliable broadcast. */
export const byzantineBroadcast = protocol(
  { name: "byzantine-broadcast", version: 1, schema: broadcastSchema },
  {
    initial: (): ByzantineBroadcastState => dictionary(),
    start: (node) => {
      for (const { sender, name } of Object.values(node.state))
        node.expireIn({ type: "again", sender, name }, node.config.again);
    },

    isRedundant: () => true,

    apply: {
      Echoed: (state, { sender, name, value }) => {
        ensureBroadcast(state, sender, name).echoed = value;
      },
      BecameReady: (state, { sender, name, value }) => {
        ensureBroadcast(state, sender, name).ready = value;
      },
      Delivered: (state, { sender, name, value }) => {
        ensureBroadcast(state, sender, name).delivered = value;
      },
    },
    ...inParts<ByzantineBroadcastState, Union<(typeof broadcastSchema)["records"]>>({
      first: () => [],
      names: Object.keys,
      *part(state, id) {
        const { sender, name, echoed, ready, delivered } = state[id];
        if (echoed !== null) yield { type: "Echoed", sender, name, value: echoed };
        if (ready !== null) yield { type: "BecameReady", sender, name, value: ready };
        if (delivered !== null) yield { type: "Delivered", sender, name, value: delivered };
      },
    }),

    serve: {
      /** The reply comes once this node has delivered the value. */
      broadcast: (node, { name, value }, request) => {
        const instance = trackBroadcast(node, node.self, name);
        if (instance.delivered !== null)
          return node.reply(request, { type: "delivered", value: instance.delivered });
        instance.waiting.push(request);
        if (instance.echoed === null) echo(node, instance, value);
        node.sendAll(node.config.nodes, { type: "Send", name, value: instance.echoed ?? value });
      },
      read: (node, { sender, name }, request) => {
        const delivered = node.state[broadcastKey(sender, name)]?.delivered ?? null;
        node.reply(
          request,
          delivered === null ? { type: "nothing" } : { type: "delivered", value: delivered },
        );
      },
    },

    receive: {
      Send: (node, { name, value }, from) => {
        const instance = trackBroadcast(node, from, name);
        if (instance.echoed === null) echo(node, instance, value);
      },
      Echo: (node, { sender, name, value }, from) => {
        const instance = trackBroadcast(node, sender, name);
        instance.echoes[from] ??= value;
        advance(node, instance, value);
      },
      Ready: (node, { sender, name, value }, from) => {
        const instance = trackBroadcast(node, sender, name);
        instance.readies[from] ??= value;
        advance(node, instance, value);
      },
      Ask: (node, { sender, name }, from) => {
        const { echoed, ready } = trackBroadcast(node, sender, name);
        if (echoed !== null && sender === node.self)
          node.send(from, { type: "Send", name, value: echoed });
        if (echoed !== null) node.send(from, { type: "Echo", sender, name, value: echoed });
        if (ready !== null) node.send(from, { type: "Ready", sender, name, value: ready });
      },
    },

    expire: {
      /** Repeats until every node is ready, which also reaches nodes that missed all messages. */
      again: (node, { sender, name }) => {
        const { readies, delivered } = trackBroadcast(node, sender, name);
        // A node's Ready can arrive although its Send or Echo was lost, so until it has delivered,
        // this node also asks those that are ready.
        const missing = node.config.nodes.filter(
          (id) => delivered === null || readies[id] === undefined,
        );
        if (missing.length === 0) return;
        node.sendAll(missing, { type: "Ask", sender, name });
        node.expireIn({ type: "again", sender, name }, node.config.again);
      },
    },
    status: (state) => {
      const all = Object.values(state);
      return {
        role: "member",
        also: {
          broadcasts: all.length,
          open: all.filter((instance) => instance.delivered === null).length,
        },
      };
    },
  },
);

const broadcastKey = (sender: string, name: string): string => JSON.stringify([sender, name]);

const ensureBroadcast = (
  state: ByzantineBroadcastState,
  sender: string,
  name: string,
): Broadcast => {
  state[broadcastKey(sender, name)] ??= {
    sender,
    name,
    echoed: null,
    ready: null,
    delivered: null,
    echoes: dictionary(),
    readies: dictionary(),
    waiting: [],
  };
  return state[broadcastKey(sender, name)];
};

/** Returns a broadcast's state, and starts its retry timer if it is new. */
const trackBroadcast = (node: BroadcastNode, sender: string, name: string): Broadcast => {
  if (node.state[broadcastKey(sender, name)] === undefined)
    node.expireIn({ type: "again", sender, name }, node.config.again);
  return ensureBroadcast(node.state, sender, name);
};

const echo = (node: BroadcastNode, { sender, name }: Broadcast, value: string): void => {
  node.append({ type: "Echoed", sender, name, value });
  node.sendAll(node.config.nodes, { type: "Echo", sender, name, value });
};

/** Becomes ready for a value, or delivers it, if enough nodes now support it. */
const advance = (node: BroadcastNode, instance: Broadcast, value: string): void => {
  const { sender, name } = instance;
  const count = (valuesByNode: Record<string, string>) =>
    Object.values(valuesByNode).filter((other) => other === value).length;
  const total = node.config.nodes.length;
  const faulty = Math.floor((total - 1) / 3);
  // Any two quorums of this size share a correct node, which has echoed only one value.
  const isEchoed = count(instance.echoes) > (total + faulty) / 2;
  if (instance.ready === null && (isEchoed || count(instance.readies) > faulty)) {
    node.append({ type: "BecameReady", sender, name, value });
    node.sendAll(node.config.nodes, { type: "Ready", sender, name, value });
  }
  if (instance.delivered === null && count(instance.readies) > 2 * faulty) {
    node.append({ type: "Delivered", sender, name, value });
    for (const request of instance.waiting.splice(0))
      node.reply(request, { type: "delivered", value });
  }
};
