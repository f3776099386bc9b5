import { createServer, type Socket, connect as socketTo } from "node:net";
import type { Address } from "../../../impl/runtime/tcp/address.ts";

export interface Cuttable {
  /** The proxy's address. It forwards connections unless the link is cut. */
  readonly at: Address;
  cut(): void;
  mend(): void;
  close(): Promise<void>;
}

/** Starts a TCP proxy. Cutting it closes all connections and refuses new ones. */
export const cuttable = async (to: Address): Promise<Cuttable> => {
  const sockets = new Set<Socket>();
  let isCut = false;
  const track = (socket: Socket, other: Socket): void => {
    sockets.add(socket);
    socket.setNoDelay(true);
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      sockets.delete(socket);
      other.destroy();
    });
  };
  const server = createServer((inbound) => {
    if (isCut) return void inbound.destroy();
    const outbound = socketTo(to);
    track(inbound, outbound);
    track(outbound, inbound);
    inbound.pipe(outbound);
    outbound.pipe(inbound);
  });
  await new Promise<void>((resolve) => server.listen({ host: "127.0.0.1", port: 0 }, resolve));
  const { port } = server.address() as { port: number };
  const cut = (): void => {
    isCut = true;
    for (const socket of sockets) socket.destroy();
  };
  return {
    at: { host: "127.0.0.1", port },
    cut,
    mend: () => {
      isCut = false;
    },
    close: async () => {
      cut();
      await new Promise((resolve) => server.close(resolve));
    },
  };
};
