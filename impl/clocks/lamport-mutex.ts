/**
 * One lock that no node is in charge of. Nodes get it in the order of their requests, by Lamport's clocks.
 *
 * A node asks all others for the first of its clients that wait. It enters when all have acknowledged and it knows of no older request.
 * The algorithm needs links that lose nothing and keep the order. So its messages are numbered letters, which are sent until the
 * receiver has them on disk. A node that restarts goes on where it was; while it is down, no new request is granted.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978.
 * Spec:   specs/clocks/lamport-mutex.ts, with the same names.
 */
import { interval, name, natural, node as nodeName, z } from "../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { schema } from "../kit/schema.ts";

const owner = name().describe("who wants the lock: a name that no other client of this node uses");
const letter = z.discriminatedUnion("type", [
  z.object({ type: z.literal("Request"), clock: natural }),
  z.object({ type: z.literal("Acknowledge") }),
  z.object({ type: z.literal("Release") }),
]);
const peer = z.object({
  /** The clock of its request, or 0. */
  request: natural,
  acknowledged: z.boolean(),
  /** Letters that came from it, and that it has confirmed. Those in `outbox` follow the latter. */
  received: natural,
  confirmed: natural,
  outbox: z.array(letter),
});
const process = z.object({
  clock: natural,
  request: natural,
  critical: z.boolean(),
  /** The node's clients. The first has the lock when the node has. */
  line: z.array(owner),
  peers: z.record(nodeName, peer),
});

const lamportMutexSchema = schema({
  config: {
    again: interval(200, 400).describe("milliseconds after which a message is sent again"),
    patience: interval(5_000, 5_000).describe("milliseconds after which acquire answers `waiting`"),
  },
  messages: {
    /** `after` letters came before these. */
    Letters: { after: natural, letters: z.array(letter) },
    Confirmed: { count: natural },
  },
  records: {
    Line: { line: z.array(owner) },
    Asked: {},
    Received: { from: nodeName, letter },
    Entered: {},
    Left: {},
    Checkpoint: { process },
  },
  commands: { acquire: { owner }, release: { owner } },
  results: {
    granted: {},
    /** The owner keeps its place in line. It must ask again, or release. */
    waiting: {},
    released: {},
  },
  timers: { again: {}, patience: { session: z.string(), seq: natural } },
});

type Letter = z.infer<typeof letter>;
type Process = z.infer<typeof process>;

export interface LamportMutexState {
  /** On disk. */
  process: Process;
  /** Lost in a crash. */
  waiting: { readonly owner: string; readonly request: RequestId }[];
}
type MutexNode = Node<typeof lamportMutexSchema, LamportMutexState>;

export const lamportMutex = protocol(
  { name: "lamport-mutex", version: 1, schema: lamportMutexSchema },
  {
    initial: ({ nodes }, self): LamportMutexState => {
      const others = nodes.filter((id) => id !== self);
      const peers = others.map((id) => [
        id,
        { request: 0, acknowledged: false, received: 0, confirmed: 0, outbox: [] },
      ]);
      return {
        process: {
          clock: 1,
          request: 0,
          critical: false,
          line: [],
          peers: Object.fromEntries(peers),
        },
        waiting: [],
      };
    },
    start: (node) => {
      advance(node);
      node.expireIn({ type: "again" }, node.config.again);
    },

    apply: {
      Line: ({ process }, { line }) => {
        process.line = line;
      },
      Asked: ({ process }) => {
        process.request = process.clock;
        enqueueForAll(process, { type: "Request", clock: process.clock });
      },
      Received: ({ process }, { from, letter }) => {
        const peer = process.peers[from];
        peer.received++;
        if (letter.type === "Acknowledge") peer.acknowledged = true;
        else if (letter.type === "Release") peer.request = 0;
        else {
          peer.request = letter.clock;
          process.clock = Math.max(process.clock, letter.clock) + 1;
          peer.outbox.push({ type: "Acknowledge" });
        }
      },
      Entered: ({ process }) => {
        process.critical = true;
      },
      Left: ({ process }) => {
        process.critical = false;
        process.request = 0;
        process.line.shift();
        for (const peer of Object.values(process.peers)) peer.acknowledged = false;
        enqueueForAll(process, { type: "Release" });
      },
      Checkpoint: (state, { process }) => {
        state.process = process;
      },
    },
    checkpoint: ({ process }) => [{ type: "Checkpoint", process }],

    serve: {
      acquire: (node, { owner }, request) => {
        const { process, waiting } = node.state;
        if (!process.line.includes(owner))
          node.append({ type: "Line", line: [...process.line, owner] });
        waiting.push({ owner, request });
        node.expireIn(waitTimer(request), node.config.patience);
        if (advance(node)) sendAllOutboxes(node);
      },
      release: (node, { owner }, request) => {
        const { critical, line } = node.state.process;
        if (critical && line[0] === owner) node.append({ type: "Left" });
        else if (line.includes(owner))
          node.append({ type: "Line", line: line.filter((one) => one !== owner) });
        replyToWaiting(node, (one) => one.owner === owner, "released");
        node.reply(request, { type: "released" });
        advance(node);
        sendAllOutboxes(node);
      },
    },

    receive: {
      Letters: (node, { after, letters }, from) => {
        const peer = node.state.process.peers[from];
        const fresh = letters.slice(peer.received - after);
        for (const letter of fresh) node.append({ type: "Received", from, letter });
        node.send(from, { type: "Confirmed", count: peer.received });
        if (advance(node)) sendAllOutboxes(node);
        else if (fresh.some(({ type }) => type === "Request")) sendOutbox(node, from);
      },
      // This needs no record: after a restart the letters are sent and confirmed again.
      Confirmed: ({ state }, { count }, from) => {
        const peer = state.process.peers[from];
        if (count <= peer.confirmed) return;
        peer.outbox.splice(0, count - peer.confirmed);
        peer.confirmed = count;
      },
    },

    expire: {
      again: (node) => {
        sendAllOutboxes(node);
        node.expireIn({ type: "again" }, node.config.again);
      },
      patience: (node, { session, seq }) =>
        replyToWaiting(
          node,
          ({ request }) => request.session === session && request.seq === seq,
          "waiting",
        ),
    },
    standing: ({ process: { critical, clock, line } }) => ({
      role: critical ? "holder" : "member",
      also: { clock, "in line": line.length, ...(critical && { owner: JSON.stringify(line[0]) }) },
    }),
  },
);

const waitTimer = ({ session, seq }: RequestId) => ({ type: "patience", session, seq }) as const;

const enqueueForAll = ({ peers }: Process, letter: Letter): void => {
  for (const { outbox } of Object.values(peers)) outbox.push({ ...letter });
};

const sendOutbox = (node: MutexNode, to: string): void => {
  const { confirmed, outbox } = node.state.process.peers[to];
  if (outbox.length > 0) node.send(to, { type: "Letters", after: confirmed, letters: outbox });
};

const sendAllOutboxes = (node: MutexNode): void => {
  for (const to of Object.keys(node.state.process.peers)) sendOutbox(node, to);
};

const canEnter = ({ request: own, peers }: Process, self: string): boolean =>
  Object.entries(peers).every(
    ([id, { acknowledged, request }]) =>
      acknowledged && (request === 0 || own < request || (own === request && self < id)),
  );

/** Asks and enters as far as it can. Says whether there are new letters. */
const advance = (node: MutexNode): boolean => {
  const { process } = node.state;
  const asks = process.request === 0 && process.line.length > 0;
  if (asks) node.append({ type: "Asked" });
  if (process.request > 0 && !process.critical && canEnter(process, node.self))
    node.append({ type: "Entered" });
  // A request cannot be taken back. If its clients have given up, the node leaves at once.
  const leaves = process.critical && process.line.length === 0;
  if (leaves) node.append({ type: "Left" });
  if (process.critical) replyToWaiting(node, ({ owner }) => owner === process.line[0], "granted");
  return asks || leaves;
};

const replyToWaiting = (
  node: MutexNode,
  isMeant: (one: LamportMutexState["waiting"][number]) => boolean,
  type: "granted" | "waiting" | "released",
): void => {
  const { state } = node;
  for (const { request } of state.waiting.filter(isMeant)) {
    node.cancel(waitTimer(request));
    node.reply(request, { type });
  }
  state.waiting = state.waiting.filter((one) => !isMeant(one));
};
