// Speaks the protocol of Redis for the replicated key-value store, so that clients in any language can use it.
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { type Address, type AddressLike, toAddress } from "../../../runtime/tcp/address.ts";
import { serveConnection } from "./connection.ts";
import { REDIS_LIMITS, type RedisLimits } from "./limits.ts";
import { createServerInfo, createSession } from "./server-state.ts";
import { createRedisStore, type KeyValueNode } from "./store-client.ts";

export interface RedisOptions {
  /** Where clients connect: a port of this machine alone, or `host:port`. Port 0, the default, lets the system choose. */
  readonly listen?: number | AddressLike;
  readonly limits?: Partial<RedisLimits>;
}

export interface RedisServer {
  readonly address: Address;
  /** Takes no more clients, and disconnects those it has. */
  close(): Promise<void>;
}

/**
 * Serves clients of Redis from a node of the key-value store: `await startRedis(node, { listen: 6379 })`. The node may be any of the
 * cluster, or a client of it. Rejects with the system's error if it cannot listen.
 */
export const startRedis = async (
  node: KeyValueNode,
  { listen = 0, ...options }: RedisOptions = {},
): Promise<RedisServer> => {
  const limits = { ...REDIS_LIMITS, ...options.limits };
  const place =
    typeof listen === "number" ? { host: "127.0.0.1", port: listen } : toAddress(listen);
  let address = place;
  const server = createServerInfo(() => address.port, limits);
  const service = { store: createRedisStore(node), server, limits };
  const sockets = new Set<Socket>();
  let last = 0;

  const take = async (socket: Socket): Promise<void> => {
    socket.on("error", () => undefined);
    if (sockets.size >= limits.clients) return rejectClient(socket);
    const session = createSession(++last, `${socket.remoteAddress}:${socket.remotePort}`);
    sockets.add(socket);
    server.sessions.add(session);
    socket.on("close", () => {
      sockets.delete(socket);
      server.sessions.delete(session);
    });
    await serveConnection(socket, session, service);
  };

  const listener = createServer(
    { noDelay: true, keepAlive: true, allowHalfOpen: true },
    (socket) => void take(socket),
  );
  listener.listen({ host: place.host, port: place.port });
  await once(listener, "listening");
  // A connection that cannot be accepted does not concern the others.
  listener.on("error", () => undefined);
  const bound = listener.address();
  if (typeof bound === "object" && bound !== null) address = { host: place.host, port: bound.port };
  return {
    address,
    close: async () => {
      const closed = once(listener, "close");
      listener.close();
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
};

/** Time that a refused client has to read the error and close its side. */
const REFUSAL_LINGER_MS = 500;

const rejectClient = (socket: Socket): void => {
  const timer = setTimeout(() => socket.destroy(), REFUSAL_LINGER_MS);
  socket.on("close", () => clearTimeout(timer));
  // Unread input would keep the client's close from being seen.
  socket.resume().end("-ERR max number of clients reached\r\n");
};
