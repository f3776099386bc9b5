// A server pushes numbered events to the socket that it has attached for its client. Unless it checks which socket has closed, the
// late close of a replaced one detaches the new one.
import {
  boolean,
  breaks,
  eventually,
  oneOf,
  ordered,
  range,
  record,
  spec,
} from "../../../specs/language/index.ts";

export const feed = ({ events, checksSocket }: { events: number; checksSocket: boolean }) => {
  const [Client, Server, Count] = [oneOf("client"), oneOf("server"), range(0, events)];
  const network = ordered({
    messages: {
      Resume: { from: Client, to: Server, seen: Count },
      Event: { from: Server, to: Client, n: Count },
    },
    atMost: events,
  });
  const socket = breaks(network, { client: Client, server: Server });
  return spec({
    name: "feed",
    state: {
      client: record({ seen: Count }),
      server: record({ attached: boolean, sent: Count }),
      network,
    },
    init: { client: { seen: 0 }, server: { attached: false, sent: 0 }, network: [] },
    actions: {
      socket,
      resume: {
        params: socket.clientOpens,
        effect: (s, { client, server }) =>
          s.network.send({ type: "Resume", from: client, to: server, seen: s.client.seen }),
      },
      accept: {
        params: socket.serverOpens,
        effect: (s) => {
          s.server.attached = false;
        },
      },
      attach: {
        params: { m: network.any("Resume") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.server.attached = true;
          s.server.sent = m.seen;
        },
      },
      detach: {
        params: socket.serverCloses,
        effect: (s, { replaced }) => {
          if (!(checksSocket && replaced)) s.server.attached = false;
        },
      },
      push: {
        guard: (s) => s.server.attached && s.server.sent < events,
        effect: (s) =>
          s.network.send({ type: "Event", from: "server", to: "client", n: ++s.server.sent }),
      },
      show: {
        params: { m: network.any("Event") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.client.seen++;
        },
      },
    },
    invariants: { noEventTwice: (s) => s.client.seen <= s.server.sent },
    terminal: (s) => s.client.seen === events,
    liveness: { allSeen: eventually((s) => s.client.seen === events) },
    assumeProgress: true,
  });
};
