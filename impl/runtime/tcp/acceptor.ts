import type { Socket } from "node:net";
import type { NodeId } from "../core.ts";
import { type Address, formatAddress } from "./address.ts";
import { type Connection, createConnection } from "./connection.ts";
import { encodeFrame, type Frame, Malformed, MultipartAssembler } from "./frame.ts";
import { decodeHello, encodeHello, type Hello, isStatusRequest, type NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { encodePayload } from "./payload.ts";
import type { Refusal } from "./refusal.ts";
import { createListener, isLoopback, limitHandshakes, type TlsCredentials } from "./tls.ts";
import type { TransportEvent } from "./transport-event.ts";

export interface AcceptorHandlers {
  readonly hello: NodeHello;
  /** What is wrong with the hello of who connects. It does not reject. */
  check(hello: Hello): Promise<Refusal | undefined>;
  message(from: NodeId, payload: Uint8Array): void;
  request(session: string, payload: Uint8Array): void;
  /** A node says how far its log is. */
  beat(from: NodeHello, payload: Uint8Array): void;
  event(event: TransportEvent): void;
  /** How this node is. */
  status(): Promise<object>;
}

/** The connections that others open to this node. */
export interface Acceptor {
  readonly address: Address;
  /** How many are connected. */
  readonly clients: number;
  isConnected(node: NodeId): boolean;
  /** False when the session has no connection now, or does not read what it is sent. */
  reply(session: string, frame: Buffer): boolean;
  /** Ends the connection of a node that does not belong here any more. */
  dismiss(node: NodeId, refusal: Refusal): void;
  dismissClients(refusal: Refusal): void;
  /** Reads from nobody until `resume`. */
  pause(): void;
  resume(): void;
  close(): Promise<void>;
}

/** Rejects when the address cannot be listened at. */
export const startAcceptor = async (
  listen: Address,
  accepting: AcceptorHandlers,
  limits: Limits,
  security?: TlsCredentials,
): Promise<Acceptor> => {
  /** In the order in which they came. */
  const strangers = new Set<Connection>();
  const nodes = new Map<NodeId, Connection>();
  const clients = new Map<string, Connection>();
  const all = new Set<Connection>();
  let paused = false;

  const accept = (socket: Socket): void => {
    let who: Hello | undefined;
    let said: Hello | undefined;
    let isOperator = false;
    const parts = new MultipartAssembler(limits.messageBytes ?? limits.frameBytes);
    const connection = createConnection(socket, limits, {
      frame: (frame) => {
        if (who) return take(who, frame, parts);
        if (said) throw new Malformed(`a ${frame.type} before the hello was answered`);
        if (frame.type !== "hello") throw new Malformed(`a ${frame.type} before the hello`);
        if (isOperator) throw new Malformed("a second question");
        isOperator = isStatusRequest(frame.payload);
        if (isOperator) return void tell(connection);
        said = decodeHello(frame.payload);
        void greet(connection, said).then((greeted) => {
          who = greeted;
        });
      },
      beat: (payload) => {
        if (who?.role === "node") accepting.beat(who, payload);
      },
      closed: (why) => {
        all.delete(connection);
        strangers.delete(connection);
        if (who?.role === "node" && nodes.get(who.node) === connection) nodes.delete(who.node);
        if (who?.role === "client" && clients.get(who.session) === connection)
          clients.delete(who.session);
        if (!isOperator)
          accepting.event({
            kind: "closed",
            ...(who && { from: callerName(who) }),
            remote: connection.remote,
            why,
          });
      },
    });
    all.add(connection);
    strangers.add(connection);
    const [longest] = strangers;
    if (strangers.size > limits.strangers)
      dismiss(longest, { code: "busy", why: "too many connections without a hello" });
  };

  const tell = async (connection: Connection): Promise<void> => {
    try {
      connection.write(encodeFrame("reply", encodePayload(await accepting.status())));
    } catch (error) {
      failed(
        connection.remote,
        `the status could not be sent: ${error instanceof Error ? error.message : String(error)}`,
      );
    }
    connection.close("told how the node is");
  };

  const dismiss = (stranger: Connection, refusal: Refusal): void => {
    strangers.delete(stranger);
    stranger.refuse(refusal);
  };

  const greet = async (connection: Connection, hello: Hello): Promise<Hello | undefined> => {
    const refusal = (await accepting.check(hello)) ?? crowded(hello);
    // It was a stranger until now: whoever was turned out or went away meanwhile is none any more.
    if (!strangers.delete(connection)) return undefined;
    if (refusal) {
      connection.refuse(refusal);
      return undefined;
    }
    const known = hello.role === "node" ? nodes : clients;
    // A node or client that lost its connection notices first: the one that this side still holds is dead.
    known.get(callerName(hello))?.close("replaced by a newer connection");
    known.set(callerName(hello), connection);
    connection.write(encodeFrame("hello", encodeHello(accepting.hello)));
    connection.greeted(hello.role === "node" ? limits.frameBytes : limits.requestBytes);
    if (paused) connection.pause();
    accepting.event({
      kind: "accepted",
      from: callerName(hello),
      role: hello.role,
      remote: connection.remote,
    });
    return hello;
  };

  const crowded = (hello: Hello): Refusal | undefined =>
    hello.role === "client" && clients.size >= limits.clients && !clients.has(hello.session)
      ? { code: "busy", why: `${limits.clients} clients are connected already` }
      : undefined;

  const take = (who: Hello, { type, payload }: Frame, parts: MultipartAssembler): void => {
    if (type === "message" && who.role === "node") accepting.message(who.node, parts.end(payload));
    else if (type === "part" && who.role === "node") parts.add(payload);
    else if (type === "request" && who.role === "client") accepting.request(who.session, payload);
    else throw new Malformed(`a ${type} from a ${who.role}`);
  };

  /** Strangers are still heard: what they may say is short. */
  const greeted = () => [...nodes.values(), ...clients.values()];

  const failed = (remote: string, why: string) => accepting.event({ kind: "closed", remote, why });
  const distrust = (socket: Socket, why: string): void => {
    const connection = createConnection(socket, limits, {
      frame: () => undefined,
      closed: () => {
        all.delete(connection);
        failed(connection.remote, why);
      },
    });
    all.add(connection);
    connection.refuse({ code: "untrusted", why });
  };
  const server = createListener({ accept, distrust, failed }, security);
  const handshakes = security && limitHandshakes(server, limits, failed);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    // Workers of node:cluster would else share one port, and each node is to have its own.
    server.listen({ ...listen, backlog: 511, exclusive: true }, () => {
      server.off("error", reject);
      resolve();
    });
  });
  // Running out of file descriptors, for one, concerns a connection that was not accepted, and not those that are there.
  server.on("error", (error) =>
    accepting.event({ kind: "closed", remote: "?", why: error.message }),
  );
  const bound = server.address() as { readonly port: number };
  const address = { host: listen.host, port: bound.port };
  accepting.event({ kind: "listening", address: formatAddress(address) });
  if (security === undefined && !isLoopback(listen.host))
    accepting.event({ kind: "unprotected", address: formatAddress(address) });

  return {
    address,
    get clients() {
      return clients.size;
    },
    isConnected: (node) => nodes.has(node),
    reply: (session, frame) => {
      const connection = clients.get(session);
      if (!connection) return false;
      connection.write(frame);
      if (connection.unsent <= limits.replyBytes) return true;
      connection.close("the client does not read its replies");
      return false;
    },
    dismiss: (node, refusal) => nodes.get(node)?.refuse(refusal),
    dismissClients: (refusal) => {
      for (const connection of clients.values()) connection.refuse(refusal);
    },
    pause: () => {
      paused = true;
      for (const connection of greeted()) connection.pause();
    },
    resume: () => {
      paused = false;
      for (const connection of greeted()) connection.resume();
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        handshakes?.abortAll();
        for (const connection of all) connection.close("this node stops");
      }),
  };
};

const callerName = (hello: Hello): string => (hello.role === "node" ? hello.node : hello.session);
