/**
 * Lamport's mutual exclusion: one lock, without a lock server. Nodes get the lock in the order of
 * their requests' timestamps. Only requests carry a clock, whereas in the paper all messages do. So
 * with three or more nodes, a request can be granted ahead of one that happened before it.
 *
 * A node sends a request to all others on behalf of its first waiting client. It enters the
 * critical section once all have acknowledged and it knows of no older request.
 *
 * The algorithm needs reliable FIFO links. So its messages ("letters") are numbered, and are resent
 * until the receiver has them on disk. A node that restarts resumes where it stopped. While it is
 * down, no new request is granted.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7),
 *         1978.
 * Spec:   specs/clocks/lamport-mutex/lamport-mutex.ts, with the same names.
 */
import { interval, name, natural, node as nodeName, z } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const owner = name().describe("name of the client; must be unique among this node's clients");
const letter = z.discriminatedUnion("type", [
  z.object({ type: z.literal("Request"), clock: natural }),
  z.object({ type: z.literal("Acknowledge") }),
  z.object({ type: z.literal("Release") }),
]);
const peer = z.object({
  /** Timestamp of the peer's pending request, or 0 if it has none. */
  request: natural,
  /** Whether the peer has acknowledged this node's request. */
  acknowledged: z.boolean(),
  /** Number of letters received from the peer. */
  received: natural,
  /** Number of our letters that the peer has confirmed. `outbox` holds the later ones. */
  confirmed: natural,
  outbox: z.array(letter),
});
const process = z.object({
  clock: natural,
  /** Timestamp of this node's pending request, or 0 if it has none. */
  request: natural,
  critical: z.boolean(),
  /** The queue of this node's clients. When the node holds the lock, the first one owns it. */
  line: z.array(owner),
  peers: z.record(nodeName, peer),
});

const lamportMutexSchema = schema({
  config: {
    again: interval(200, 400).describe("milliseconds before an unconfirmed message is resent"),
    patience: interval(5_000, 5_000).describe("milliseconds before acquire returns `waiting`"),
  },
  messages: {
    /** `after` is the number of letters that precede these. */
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
    /** The client keeps its position in the queue. It must call `acquire` again, or `release`. */
    waiting: {},
    released: {},
  },
  timers: { again: {}, patience: { session: z.string(), seq: natural } },
});

type Letter = z.infer<typeof letter>;
type Process = z.infer<typeof process>;

export interface LamportMutexState {
  /** Durable. */
  process: Process;
  /** Volatile: `acquire` requests that have no reply yet. */
  waiting: { readonly owner: string; readonly request: RequestId }[];
}
type MutexNode = Node<typeof lamportMutexSchema, LamportMutexState>;

/** Lamport's mutual exclusion: one lock, granted in the order of the requests' timestamps. */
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
          node.append({ type: "Line", line: line.filter((client) => client !== owner) });
        replyToWaiting(node, (client) => client.owner === owner, "released");
        node.reply(request, { type: "released" });
        advance(node);
        sendAllOutboxes(node);
      },
    },

    receive: {
      Letters: (node, { after, letters }, from) => {
        const peer = node.state.process.peers[from];
        const unseen = letters.slice(peer.received - after);
        for (const letter of unseen) node.append({ type: "Received", from, letter });
        node.send(from, { type: "Confirmed", count: peer.received });
        if (advance(node)) sendAllOutboxes(node);
        else if (unseen.some(({ type }) => type === "Request")) sendOutbox(node, from);
      },
      // This needs no log record: after a restart the letters are resent and confirmed again.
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
    status: ({ process: { critical, clock, line } }) => ({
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

/** Whether all peers have acknowledged, and none has an older request. Names break ties. */
const canEnter = ({ request: own, peers }: Process, self: string): boolean =>
  Object.entries(peers).every(
    ([id, { acknowledged, request }]) =>
      acknowledged && (request === 0 || own < request || (own === request && self < id)),
  );

/** Requests, enters and leaves as far as possible. Returns whether new letters were queued. */
const advance = (node: MutexNode): boolean => {
  const { process } = node.state;
  const shouldRequest = process.request === 0 && process.line.length > 0;
  if (shouldRequest) node.append({ type: "Asked" });
  if (process.request > 0 && !process.critical && canEnter(process, node.self))
    node.append({ type: "Entered" });
  // A request cannot be withdrawn, so if all clients have given up, the node leaves at once.
  const shouldLeave = process.critical && process.line.length === 0;
  if (shouldLeave) node.append({ type: "Left" });
  if (process.critical) replyToWaiting(node, ({ owner }) => owner === process.line[0], "granted");
  return shouldRequest || shouldLeave;
};

/** Replies to the matching `acquire` requests, and stops waiting for them. */
const replyToWaiting = (
  node: MutexNode,
  matches: (client: LamportMutexState["waiting"][number]) => boolean,
  type: "granted" | "waiting" | "released",
): void => {
  const { state } = node;
  for (const { request } of state.waiting.filter(matches)) {
    node.cancel(waitTimer(request));
    node.reply(request, { type });
  }
  state.waiting = state.waiting.filter((client) => !matches(client));
};
