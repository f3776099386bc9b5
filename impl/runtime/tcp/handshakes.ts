// A TLS server hands out a socket only after its handshake. Until then, Node.js neither closes it nor limits how many there are.
import type { Server, Socket } from "node:net";
import type { Limits } from "./limits.ts";

export interface Handshakes {
  /** Closes the sockets whose handshake has not finished. */
  abortAll(): void;
}

/** Gives each handshake as long as a hello has. `failed` is told why a socket was closed here. */
export const limitHandshakes = (
  server: Server,
  limits: Limits,
  failed: (remote: string, why: string) => void,
): Handshakes => {
  /** Oldest first. */
  const pending = new Map<string, { readonly socket: Socket; readonly deadline: NodeJS.Timeout }>();
  // A handshake takes several round trips, so all clients may be in one at the same time.
  const maxPending = limits.clients + limits.strangers;
  const timeoutMs = limits.helloBeats * limits.beatMs;

  const forget = (key: string): void => {
    clearTimeout(pending.get(key)?.deadline);
    pending.delete(key);
  };
  const abort = (key: string, why?: string): void => {
    const socket = pending.get(key)?.socket;
    if (socket && why !== undefined) failed(`${socket.remoteAddress}:${socket.remotePort}`, why);
    socket?.destroy();
    forget(key);
  };

  server.on("connection", (socket: Socket) => {
    const key = endpointsOf(socket);
    // An earlier connection between the same endpoints has ended, though it may not have been reported yet.
    abort(key);
    pending.set(key, {
      socket,
      deadline: setTimeout(() => abort(key, `no TLS handshake within ${timeoutMs} ms`), timeoutMs),
    });
    socket.on("close", () => {
      if (pending.get(key)?.socket === socket) forget(key);
    });
    const [oldest] = pending.keys();
    if (pending.size > maxPending) abort(oldest, "too many connections without a TLS handshake");
  });
  server.prependListener("secureConnection", (socket: Socket) => forget(endpointsOf(socket)));

  return {
    abortAll: () => {
      for (const key of pending.keys()) abort(key);
    },
  };
};

/** The only public link between a TLS socket and the TCP socket under it. */
const endpointsOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`;
