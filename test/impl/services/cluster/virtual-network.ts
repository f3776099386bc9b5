// Sockets in memory, with links that can be slow or cut. A node's host name is its id. Everything
// above the bytes is the real code: frames, hellos, refusals, heartbeats and reconnection.
import { EventEmitter } from "node:events";
import { type Address, formatAddress } from "../../../../impl/runtime/tcp/address.ts";
import { HEADER_BYTES } from "../../../../impl/runtime/tcp/frame.ts";
import { decodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import { schedule } from "./virtual-clock.ts";

const SLOW_BYTES_PER_SECOND = 5_000;
const SLOW_PACKET_BYTES = 500;
const HIGH_WATER_BYTES = 2 ** 14;
const RETRANSMIT_MS = 200;

/** A slow host receives slowly. One that is cut off neither sends nor receives. */
export const linkFaults = new Map<string, "slow" | "cut">();
/** The nodes whose host name is not their id. */
export const nodesByAddress = new Map<string, string>();
/** Addresses that lead to others. If nothing listens there, a proxy closes or holds the connection. */
export const proxies = new Map<string, { target: string; ifDown: "closes" | "holds" }>();
const cutLinks = new Set<readonly [string, string]>();
const listeners = new Map<string, (socket: VirtualSocket) => void>();
const sockets = new Set<VirtualSocket>();

export const resetNetwork = (): void => {
  for (const collection of [linkFaults, nodesByAddress, proxies, cutLinks, listeners, sockets])
    collection.clear();
};

/** Cuts two nodes off from each other, and returns a function that ends the cut. */
export const cutLink = (...pair: [string, string]): (() => void) => {
  cutLinks.add(pair);
  return () => cutLinks.delete(pair);
};

/** A host's open connections go silent for good, and their other ends are not told. */
export const loseConnections = (host: string): void => {
  for (const socket of sockets) socket.isLost ||= socket.host === host;
};

class VirtualSocket extends EventEmitter {
  host: string | undefined;
  peer: VirtualSocket | undefined;
  isLost = false;
  writable = true;
  writableLength = 0;
  writableNeedDrain = false;
  #isPaused = false;
  /** Null stands for the end of the stream. */
  readonly #unsent: (Buffer | null)[] = [];

  constructor(host?: string) {
    super();
    this.host = host;
    sockets.add(this);
  }

  setNoDelay() {}

  pause() {
    this.#isPaused = true;
  }

  resume() {
    this.#isPaused = false;
  }

  write(bytes: Buffer) {
    this.host ??= readCallerName(bytes);
    this.writableLength += bytes.length;
    this.writableNeedDrain ||= this.writableLength >= HIGH_WATER_BYTES;
    this.#enqueue(Buffer.from(bytes));
  }

  end() {
    this.writable = false;
    this.#enqueue(null);
  }

  destroy() {
    if (!sockets.delete(this)) return;
    this.writable = false;
    schedule(0, () => this.emit("close"));
    if (!this.#isCut()) schedule(1, () => this.peer?.destroy());
  }

  #isCut() {
    if (this.isLost || this.peer?.isLost) return true;
    const hosts = [this.host, this.peer?.host];
    for (const pair of cutLinks) if (pair.every((host) => hosts.includes(host))) return true;
    return hosts.some((host) => linkFaults.get(host ?? "") === "cut");
  }

  #enqueue(item: Buffer | null) {
    if (this.#unsent.push(item) === 1) schedule(1 + 2 * Math.random(), this.#deliver);
  }

  readonly #deliver = (): void => {
    const { peer } = this;
    const [next] = this.#unsent;
    if (!sockets.has(this)) return;
    // biome-ignore lint/complexity/useOptionalChain: TypeScript allows no private name after `?.`.
    if (this.#isCut() || (peer && peer.#isPaused)) return schedule(RETRANSMIT_MS, this.#deliver);
    if (!peer)
      this.emit("error", Object.assign(new Error(), { code: "ECONNREFUSED", syscall: "connect" }));
    if (!peer || !sockets.has(peer) || next === null) return this.destroy();
    const isSlow = linkFaults.get(peer.host ?? "") === "slow";
    const packet = isSlow ? next.subarray(0, SLOW_PACKET_BYTES) : next;
    if (packet.length < next.length) this.#unsent[0] = next.subarray(packet.length);
    else this.#unsent.shift();
    if (this.#unsent.length > 0)
      schedule(isSlow ? (1_000 * packet.length) / SLOW_BYTES_PER_SECOND : 0, this.#deliver);
    this.writableLength -= packet.length;
    peer.emit("data", packet);
    if (this.writableLength > 0 || !this.writableNeedDrain) return;
    this.writableNeedDrain = false;
    this.emit("drain");
  };
}

/** All nodes share this process, so only the hello tells which one has opened a socket. */
const readCallerName = (hello: Buffer): string =>
  (decodePayload(hello.subarray(HEADER_BYTES)) as { node?: string }).node ?? "client";

export const openSocket = (to: Address): VirtualSocket => {
  const socket = new VirtualSocket();
  const proxy = proxies.get(formatAddress(to));
  const address = proxy?.target ?? formatAddress(to);
  const accept = listeners.get(address);
  if (accept || proxy) {
    const host = nodesByAddress.get(address) ?? to.host;
    socket.peer = Object.assign(new VirtualSocket(host), { peer: socket });
    if (accept) accept(socket.peer);
    else if (proxy?.ifDown === "closes") socket.peer.destroy();
  }
  return socket;
};

export const createListener = ({ accept }: { accept(socket: VirtualSocket): void }) => {
  let address: Address;
  const server = new EventEmitter();
  return Object.assign(server, {
    address: () => address,
    listen: (at: Address, done: () => void) => {
      if (listeners.has(formatAddress(at))) {
        const error = new Error(`listen EADDRINUSE: address already in use ${formatAddress(at)}`);
        return void server.emit("error", Object.assign(error, { code: "EADDRINUSE" }));
      }
      address = at;
      listeners.set(formatAddress(at), accept);
      done();
    },
    close: (done: () => void) => {
      listeners.delete(formatAddress(address));
      done();
    },
  });
};

/** Closes the connections of all clients, which then reconnect and resend their requests. */
export const disconnectClients = (): void => {
  for (const socket of sockets) if (socket.host === "client") socket.destroy();
};
