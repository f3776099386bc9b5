/**
 * A stream that survives reconnects: clients post messages to a server, which appends them to a log and sends that to all.
 *
 * A connection loses nothing until it breaks. Then neither end knows how much of what it wrote has arrived. So a client keeps
 * each message in an outbox until the server acknowledges it, and sends the whole outbox on every new connection. The server
 * drops the copies by their sequence numbers. For the other direction, the client keeps a cursor into the log, and the server
 * resumes from there.
 *
 * Source:     Written for this catalogue. Socket.IO's manual, "Delivery guarantees", describes the retries and the cursor.
 * Simplified: Clients do not restart, and the log is never trimmed. A message has no text. The server stores a message and sends
 *             it in one step. Once it has accepted a client's new connection, it reads nothing more from the old one.
 */
import {
  breaks,
  equal,
  forEach,
  type Id,
  ids,
  leadsTo,
  listOf,
  mapOf,
  oneOf,
  ordered,
  type Read,
  range,
  record,
  restarts,
  spec,
} from "../language/index.ts";
import { isPrefix } from "../prefixes.ts";

export interface ResumableStream {
  readonly clients: number;
  /** The number of clients that post (default: all). The others only read. */
  readonly authors?: number;
  /** The number of messages that each author may post. */
  readonly posts: number;
  /** Whether the server replays the log in one step, and subscribes the client to new entries only in a later one. */
  readonly subscribesLate?: boolean;
}

export const resumableStream = ({ clients, authors = clients, posts, subscribesLate = false }: ResumableStream) => {
  const Client = ids("client", clients);
  const Server = oneOf("server");
  const Seq = range(1, posts);
  const maxEntries = authors * posts;
  const Cursor = range(0, maxEntries);
  // A log has room for one entry too many, so that a duplicate violates a property and not its type.
  const Log = listOf(record({ author: Client, seq: Seq }), { atMost: maxEntries + 1 });

  const network = ordered({
    messages: {
      Post: { from: Client, to: Server, seq: Seq },
      Ack: { from: Server, to: Client, seq: Seq },
      Resume: { from: Client, to: Server, cursor: Cursor },
      Entry: { from: Server, to: Client, author: Client, seq: Seq },
    },
    atMost: maxEntries + posts + 1,
  });
  const socket = breaks(network, { client: Client, server: Server });

  const client = mapOf(Client, record({ posted: range(0, posts), outbox: listOf(Seq, { atMost: posts }), delivered: Log }));
  const server = mapOf(Server, record({ log: Log, subscription: mapOf(Client, oneOf("none", "pending", "live")) }));
  const state = { client, server, network };
  type State = Read<typeof state>;

  const listStored = (s: State, c: Id<"client">) => s.server.server.log.filter(({ author }) => author === c);
  const hasReachedAll = (s: State, c: Id<"client">) =>
    Client.every((reader) => s.client[reader].delivered.filter(({ author }) => author === c).length === s.client[c].posted);

  return spec({
    name: "resumable-stream",
    state,
    init: { client: { posted: 0, outbox: [], delivered: [] }, server: { log: [], subscription: "none" }, network: [] },

    actions: {
      // The client.

      /** Without a live connection the `Post` vanishes, and only the outbox has the message. */
      post: {
        role: "request",
        params: { c: Client },
        guard: (s, { c }) => Client.values.indexOf(c) < authors && s.client[c].posted < posts,
        effect: (s, { c }) => {
          const seq = ++s.client[c].posted;
          s.client[c].outbox.push(seq);
          s.network.send({ type: "Post", from: c, to: "server", seq });
        },
      },

      /** The cursor is the number of entries that the client has delivered. */
      resume: {
        params: socket.clientOpens,
        effect: (s, { client: from, server: to }) => {
          s.network.send({ type: "Resume", from, to, cursor: s.client[from].delivered.length });
          for (const seq of s.client[from].outbox) s.network.send({ type: "Post", from, to, seq });
        },
      },

      forget: {
        params: { m: network.any("Ack") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.client[m.to].outbox = s.client[m.to].outbox.filter((seq) => seq > m.seq);
        },
      },

      deliver: {
        params: { m: network.any("Entry") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.client[m.to].delivered.push({ author: m.author, seq: m.seq });
        },
      },

      // The server.

      /** A new connection gets no entries until the client has said where to resume. */
      accept: {
        params: socket.serverOpens,
        effect: (s, { client }) => {
          s.server.server.subscription[client] = "none";
        },
      },

      replay: {
        params: { m: network.any("Resume") },
        effect: (s, { m }) => {
          const { log, subscription } = s.server[m.to];
          s.network.consume(m);
          for (const { author, seq } of log.slice(m.cursor))
            s.network.send({ type: "Entry", from: m.to, to: m.from, author, seq });
          subscription[m.from] = subscribesLate ? "pending" : "live";
        },
      },

      subscribe: {
        when: subscribesLate,
        params: { c: Client },
        guard: (s, { c }) => s.server.server.subscription[c] === "pending",
        effect: (s, { c }) => {
          s.server.server.subscription[c] = "live";
        },
      },

      /** A copy is acknowledged too, because the first acknowledgement may have been lost. */
      store: {
        params: { m: network.any("Post") },
        effect: (s, { m }) => {
          const { log, subscription } = s.server[m.to];
          const isCopy = log.some(({ author, seq }) => author === m.from && seq >= m.seq);
          if (!isCopy) {
            log.push({ author: m.from, seq: m.seq });
            for (const to of Client.filter((c) => subscription[c] === "live"))
              s.network.send({ type: "Entry", from: m.to, to, author: m.from, seq: m.seq });
          }
          s.network.reply(m, { type: "Ack", seq: m.seq });
        },
      },

      /** The close of an old connection can come after the client has subscribed on a new one. */
      unsubscribe: {
        params: socket.serverCloses,
        effect: (s, { client, replaced }) => {
          if (!replaced) s.server.server.subscription[client] = "none";
        },
      },

      // The environment.

      socket,
      restart: restarts(server, { subscription: "none" }),
    },

    terminal: (s) => Client.every((c) => s.client[c].outbox.length === 0 && hasReachedAll(s, c)),

    invariants: {
      /** The log has each client's messages once, in the order in which they were posted, and without a gap. */
      storedInOrder: (s) => Client.every((c) => listStored(s, c).every(({ seq }, index) => seq === index + 1)),

      /** Each client delivers the entries of the log once, in order, and without a gap. */
      deliveredInOrder: (s) => Client.every((c) => isPrefix(s.client[c].delivered, s.server.server.log, equal)),

      /** A message that was posted is in its client's outbox, or in the log. */
      nothingLost: (s) =>
        Client.every((c) =>
          Seq.every(
            (seq) =>
              seq > s.client[c].posted ||
              s.client[c].outbox.includes(seq) ||
              listStored(s, c).some((entry) => entry.seq === seq),
          ),
        ),
    },

    assumeProgress: true,

    liveness: {
      /** Every client eventually delivers every message. */
      allDelivered: forEach(Client, (c) =>
        leadsTo(
          (s: State) => !hasReachedAll(s, c),
          (s: State) => hasReachedAll(s, c),
        ),
      ),

      /** Every message eventually leaves its outbox. */
      allAcknowledged: forEach(Client, (c) =>
        leadsTo(
          (s: State) => s.client[c].outbox.length > 0,
          (s: State) => s.client[c].outbox.length === 0,
        ),
      ),
    },

    witnesses: {
      /** All messages are posted, and every client has delivered them. */
      everythingDelivered: (s) => Client.every((c) => s.client[c].delivered.length === maxEntries),
    },
  });
};
