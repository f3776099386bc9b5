// Instances of the resumable stream, and mutants. Most are bugs that real projects have had, which the pattern's page links to.
import { instancesOf, mutant, restarts } from "../language/index.ts";
import { resumableStream } from "./resumable-stream.ts";

export { resumableStream };

const instance = instancesOf(import.meta.url);

export const oneClient = instance(
  resumableStream,
  { clients: 1, posts: 2 },
  { name: "one-client", expect: { states: 638, generated: 2_575, depth: 21 } },
);
export const withReader = instance(
  resumableStream,
  { clients: 2, authors: 1, posts: 1 },
  { name: "with-reader", expect: { states: 7_384, generated: 45_373, depth: 25 } },
);
export const twoAuthors = instance(
  resumableStream,
  { clients: 2, posts: 1 },
  { name: "two-authors", default: false, expect: { states: 91_240, generated: 592_065, depth: 34 } },
);

/** An entry that is stored between the replay and the subscription is in neither. */
export const lateSubscription = instance(
  resumableStream,
  { clients: 1, posts: 2, subscribesLate: true },
  {
    name: "late-subscription",
    expect: { verdict: "violated", breaks: "deliveredInOrder", states: 310, generated: 986, depth: 11 },
  },
);

export const forgetsWhenWritten = mutant(oneClient, "a message leaves the outbox when it is written", {
  actions: {
    resume: {
      effect: (s, { client: from, server: to }) => {
        s.network.send({ type: "Resume", from, to, cursor: s.client[from].delivered.length });
        for (const seq of s.client[from].outbox) s.network.send({ type: "Post", from, to, seq });
        s.client[from].outbox = [];
      },
    },
  },
  breaks: "storedInOrder",
  after: 10,
  also: ["nothingLost", "allDelivered", "deadlock"],
});
export const neverResends = mutant(oneClient, "the outbox is not sent on a new connection", {
  actions: {
    resume: {
      effect: (s, { client: from, server: to }) =>
        s.network.send({ type: "Resume", from, to, cursor: s.client[from].delivered.length }),
    },
  },
  breaks: "allDelivered",
  after: 4,
  also: ["storedInOrder", "nothingLost", "allAcknowledged", "deadlock"],
});
export const staleCursor = mutant(oneClient, "the client resumes from its first cursor", {
  actions: {
    resume: {
      effect: (s, { client: from, server: to }) => {
        s.network.send({ type: "Resume", from, to, cursor: 0 });
        for (const seq of s.client[from].outbox) s.network.send({ type: "Post", from, to, seq });
      },
    },
  },
  breaks: "deliveredInOrder",
  after: 12,
});
export const clearsOutbox = mutant(oneClient, "an acknowledgement empties the whole outbox", {
  actions: {
    forget: {
      effect: (s, { m }) => {
        s.network.consume(m);
        s.client[m.to].outbox = [];
      },
    },
  },
  breaks: "nothingLost",
  after: 8,
  also: ["allDelivered", "deadlock"],
});
export const storesCopies = mutant(oneClient, "the server stores a copy as a new message", {
  actions: {
    store: {
      effect: (s, { m }) => {
        s.server.server.log.push({ author: m.from, seq: m.seq });
        if (s.server.server.subscription[m.from] === "live")
          s.network.send({ type: "Entry", from: m.to, to: m.from, author: m.from, seq: m.seq });
        s.network.reply(m, { type: "Ack", seq: m.seq });
      },
    },
  },
  breaks: "storedInOrder",
  after: 11,
});
export const ignoresCopies = mutant(oneClient, "the server does not acknowledge a copy", {
  actions: {
    store: {
      effect: (s, context) => {
        if (context.m.seq <= s.server.server.log.length) s.network.consume(context.m);
        else oneClient.spec.actions.store.effect(s, context);
      },
    },
  },
  breaks: "allAcknowledged",
  after: 12,
  also: ["deadlock"],
});
export const lateClose = mutant(oneClient, "the close of an old connection ends the new subscription", {
  actions: {
    unsubscribe: {
      effect: (s, { client }) => {
        s.server.server.subscription[client] = "none";
      },
    },
  },
  breaks: "allDelivered",
  after: 10,
  also: ["deadlock"],
});
export const keepsSubscription = mutant(withReader, "a new connection inherits the subscription of the old one", {
  actions: { accept: { effect: () => {} } },
  breaks: "deliveredInOrder",
  after: 15,
  also: ["deadlock"],
});
export const logInMemory = mutant(oneClient, "a restart loses the log", {
  actions: { restart: restarts(oneClient.spec.state.server, { log: [], subscription: "none" }) },
  breaks: "nothingLost",
  after: 8,
  also: ["storedInOrder", "deliveredInOrder", "deadlock"],
});
export const neverReplays = mutant(oneClient, "the server sends no entries", {
  actions: { replay: { effect: (s, { m }) => s.network.consume(m) } },
  breaks: "everythingDelivered",
  also: ["allDelivered", "deadlock"],
});
