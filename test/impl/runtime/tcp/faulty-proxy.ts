// A TCP proxy that can silently drop traffic or close its connections.
import { connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { loopback } from "./echo-nodes.ts";

export interface FaultyProxy {
  readonly address: Address;
  /** Drops all traffic without closing the connections. */
  freeze(): void;
  /** Forwards traffic again on new connections. */
  thaw(): void;
  /** Closes all connections, so that both ends notice. */
  cut(): void;
}

export const startProxy = async (to: Address): Promise<FaultyProxy> => {
  let frozen = false;
  const sockets = new Set<Socket>();
  const forward = (from: Socket, into: Socket): void => {
    const lost = { is: false };
    sockets.add(from);
    from.on("data", (chunk) => {
      lost.is ||= frozen;
      if (!lost.is) into.write(chunk);
    });
    from.on("error", () => undefined);
    from.on("close", () => {
      sockets.delete(from);
      if (!lost.is && !frozen) into.destroy();
    });
  };
  const server = createServer((inbound) => {
    const outbound = connect(to);
    forward(inbound, outbound);
    forward(outbound, inbound);
  });
  await new Promise<void>((resolve) => server.listen({ ...loopback() }, resolve));
  const cut = () => {
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(() => {
    cut();
    server.close();
  });
  return {
    address: loopback((server.address() as { port: number }).port),
    freeze: () => {
      frozen = true;
    },
    thaw: () => {
      frozen = false;
    },
    cut,
  };
};
