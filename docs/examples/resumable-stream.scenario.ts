// Tests the classes of resumable-stream.ts against the built-in spec, while their connections
// break and the server restarts.
//
//   npx quorate check resumable-stream.scenario.ts
import { type NodeContext, type NodeSocket, scenario } from "quorate/async";
import { resumableStream } from "quorate/specs/patterns/resumable-stream";
import { type Entry, StreamClient, StreamServer } from "./resumable-stream.ts";

/** The spec's messages have no text. */
const omitText = ({ text: _, ...others }: { text?: string }) => others;

const startClient = ({ connect }: NodeContext) => {
  const delivered: Entry[] = [];
  const dial = () => connect("server");
  const client = new StreamClient(dial, (entry) => delivered.push(entry));
  const view = () => ({
    client: {
      posted: client.posted,
      outbox: client.outbox.map(({ seq }) => seq),
      delivered: delivered.map(omitText),
    },
  });
  return { client, view };
};

const startServer = ({ store }: NodeContext) => {
  const server = new StreamServer(store);
  const subscription = (client: string) => (server.subscribers.has(client) ? "live" : "none");
  const view = () => ({
    server: {
      log: server.log.map(omitText),
      subscription: { client1: subscription("client1"), client2: subscription("client2") },
    },
  });
  return { accept: (socket: NodeSocket, from: string) => server.accept(socket, from), view };
};

export const chat = scenario(
  async (world) => {
    const nodes = world.nodes({
      names: ["client1", "client2", "server"],
      design: { spec: resumableStream, constants: { clients: 2, posts: 3 }, message: omitText },
      start: (node) => (node.name === "server" ? startServer(node) : startClient(node)),
    });
    // The clients post while they first connect, and again after they may have reconnected.
    for (const authors of [["client1", "client2"], ["client1", "client1"], ["client2"]]) {
      for (const name of authors)
        nodes.request(name, (node) => "client" in node && node.client.post("hello"));
      await world.settled(600);
    }
  },
);
