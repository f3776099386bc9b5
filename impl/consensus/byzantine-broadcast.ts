/**
 * Reliable broadcast though some nodes lie: either all correct nodes deliver the same value, or none delivers any. The value that a
 * correct sender broadcasts is delivered. Fewer than a third of the nodes may be faulty, in whatever way.
 *
 * The sender sends its value to all, and each node echoes the first value that it gets. A node says that it is ready for a value when
 * enough nodes have echoed it, or when so many are ready that one of them must be correct. It delivers the value when so many are
 * ready that all correct nodes will be.
 *
 * Source:     Bracha, "Asynchronous Byzantine Agreement Protocols", Information and Computation 75(2), 1987.
 * Spec:       specs/consensus/byzantine-broadcast.ts, with the same names.
 * Simplified: What has been delivered is kept for ever. Nodes are known by their connections, so that only mutual TLS keeps a liar
 *             from speaking for others.
 */
import { dictionary, interval, name, node, text } from "../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { schema, type Union } from "../kit/schema.ts";

const value = text(65_536);
/** Each sender names its broadcasts. Under one name it broadcasts one value. */
const broadcast = { sender: node, name: name() };

const broadcastSchema = schema({
  config: {
    again: interval(500, 1_000).describe(
      "milliseconds after which nodes that were not heard are asked again",
    ),
  },
  messages: {
    /** From the sender itself. */
    Send: { name: name(), value },
    Echo: { ...broadcast, value },
    Ready: { ...broadcast, value },
    /** Messages can be lost: what have you said of this broadcast? */
    Ask: broadcast,
  },
  records: {
    Echoed: { ...broadcast, value },
    BecameReady: { ...broadcast, value },
    Delivered: { ...broadcast, value },
  },
  commands: { broadcast: { name: name(), value }, read: broadcast },
  results: { delivered: { value }, nothing: {} },
  timers: { again: broadcast },
});

interface Broadcast {
  readonly sender: string;
  readonly name: string;

  // On disk: after a restart, too, a node says the same to everyone.
  echoed: string | null;
  ready: string | null;
  delivered: string | null;

  // Lost in a crash. By node, the first value that it has echoed, or is ready for.
  echoes: Record<string, string>;
  readies: Record<string, string>;
  waiting: RequestId[];
}

export type ByzantineBroadcastState = Record<string, Broadcast>;
type BroadcastNode = Node<typeof broadcastSchema, ByzantineBroadcastState>;

export const byzantineBroadcast = protocol(
  { name: "byzantine-broadcast", version: 1, schema: broadcastSchema },
  {
    initial: (): ByzantineBroadcastState => dictionary(),
    start: (node) => {
      for (const { sender, name } of Object.values(node.state))
        node.expireIn({ type: "again", sender, name }, node.config.again);
    },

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
      /** Answered once this node has delivered it. */
      broadcast: (node, { name, value }, request) => {
        const one = trackBroadcast(node, node.self, name);
        if (one.delivered !== null)
          return node.reply(request, { type: "delivered", value: one.delivered });
        one.waiting.push(request);
        if (one.echoed === null) echo(node, one, value);
        node.sendAll(node.config.nodes, { type: "Send", name, value: one.echoed ?? value });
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
        const one = trackBroadcast(node, from, name);
        if (one.echoed === null) echo(node, one, value);
      },
      Echo: (node, { sender, name, value }, from) => {
        const one = trackBroadcast(node, sender, name);
        one.echoes[from] ??= value;
        advance(node, one, value);
      },
      Ready: (node, { sender, name, value }, from) => {
        const one = trackBroadcast(node, sender, name);
        one.readies[from] ??= value;
        advance(node, one, value);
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
      /** Until every node is ready. So those hear of the broadcast, too, that have missed all messages so far. */
      again: (node, { sender, name }) => {
        const { readies } = trackBroadcast(node, sender, name);
        const missing = node.config.nodes.filter((one) => readies[one] === undefined);
        if (missing.length === 0) return;
        node.sendAll(missing, { type: "Ask", sender, name });
        node.expireIn({ type: "again", sender, name }, node.config.again);
      },
    },
    standing: (state) => {
      const all = Object.values(state);
      return {
        role: "member",
        also: { broadcasts: all.length, open: all.filter((one) => one.delivered === null).length },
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
    ...{ sender, name, echoed: null, ready: null, delivered: null },
    ...{ echoes: dictionary(), readies: dictionary(), waiting: [] },
  };
  return state[broadcastKey(sender, name)];
};

const trackBroadcast = (node: BroadcastNode, sender: string, name: string): Broadcast => {
  if (node.state[broadcastKey(sender, name)] === undefined)
    node.expireIn({ type: "again", sender, name }, node.config.again);
  return ensureBroadcast(node.state, sender, name);
};

const echo = (node: BroadcastNode, { sender, name }: Broadcast, value: string): void => {
  node.append({ type: "Echoed", sender, name, value });
  node.sendAll(node.config.nodes, { type: "Echo", sender, name, value });
};

/** What follows from another node's word for this value. */
const advance = (node: BroadcastNode, one: Broadcast, value: string): void => {
  const { sender, name } = one;
  const count = (said: Record<string, string>) =>
    Object.values(said).filter((each) => each === value).length;
  const all = node.config.nodes.length;
  const faulty = Math.floor((all - 1) / 3);
  // Any two sets of so many nodes have a correct node in common, which has echoed one value only.
  const isEchoed = count(one.echoes) > (all + faulty) / 2;
  if (one.ready === null && (isEchoed || count(one.readies) > faulty)) {
    node.append({ type: "BecameReady", sender, name, value });
    node.sendAll(node.config.nodes, { type: "Ready", sender, name, value });
  }
  if (one.delivered === null && count(one.readies) > 2 * faulty) {
    node.append({ type: "Delivered", sender, name, value });
    for (const request of one.waiting.splice(0)) node.reply(request, { type: "delivered", value });
  }
};
