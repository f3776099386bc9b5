// Keeps clients from using up the process's file descriptors, because a node must stop if it cannot
// open the next file of its log.
//
// With a limit of 1,024, a node that has two peers reserves 16 descriptors, so clients may raise the
// number in use to 1,008. The system always hands out the lowest free descriptor. So a connection that
// gets number 900 shows that 900 others are taken, whether by this node or by the program around it.
// If 108 known sockets have higher numbers, that connection uses the reserve.
//
// Such a caller may be a peer, so a few are kept until their hello says who they are. A client is
// then refused. All nodes and listeners of a process share its descriptors, and so this file's state.
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";

/** For a new segment, the folder's sync, the small files beside the log, a status and a backup. */
const FILES_PER_NODE = 8;
/** Those files are open only briefly, so the nodes of one process can share most of that room. */
const FILES_PER_FURTHER_NODE = 2;
const CONNECTIONS_PER_PEER = 2;

/** The number of unidentified callers that may have reserved descriptors. */
const MAX_STRANGERS = 4;
/** After this time, one of them must make way for a new caller. */
const MAX_STRANGER_MS = 1_000;

/** The status shows a shortage for this long after its last sign. */
const ALARM_MS = 10_000;

/** An operator may change the limit of a running process. */
const MAX_LIMIT_AGE_MS = 1_000;

const reserves = new Set<DescriptorReserve>();
/** The open sockets of all nodes, listeners and clients in this process. */
const sockets = new Set<Socket>();
/** Oldest first, by descriptor, which a TLS socket shares with the TCP socket under it. */
const strangers = new Map<number, { readonly socket: Socket; readonly arrivedAt: number }>();
let limit: { readonly value: number; readonly readAt: number } | undefined;

/** The descriptors of one node. They are reserved until `release`. */
export class DescriptorReserve {
  readonly #listPeers: () => readonly { readonly connected: boolean }[];
  readonly #raiseAlarm: (text: string) => void;
  #lastShortageAt: number | undefined;

  /** `raiseAlarm` is called only for the first shortage. */
  constructor(
    listPeers: () => readonly { readonly connected: boolean }[],
    raiseAlarm: (text: string) => void,
  ) {
    this.#listPeers = listPeers;
    this.#raiseAlarm = raiseAlarm;
    reserves.add(this);
  }

  /** The descriptors for all connections to peers, whether they are open or not. */
  get peerConnections(): number {
    return CONNECTIONS_PER_PEER * this.#listPeers().length;
  }

  /** The descriptors that the node needs when the peers that are down return. */
  get missingConnections(): number {
    return CONNECTIONS_PER_PEER * this.#listPeers().filter(({ connected }) => !connected).length;
  }

  noteShortage(): void {
    if (this.#lastShortageAt === undefined) this.#raiseAlarm(describeShortage());
    this.#lastShortageAt = performance.now();
  }

  listAlarms(): string[] {
    const isRecent = performance.now() - (this.#lastShortageAt ?? -Infinity) < ALARM_MS;
    return isRecent ? [describeShortage()] : [];
  }

  release(): void {
    reserves.delete(this);
  }
}

const describeShortage = (): string =>
  `this process has used nearly all of its ${getLimit()} file descriptors, so the node turns new clients away. ` +
  "Raise the limit with ulimit -n, or with LimitNOFILE in its systemd unit, and restart it";

/**
 * Only the node with the most peers gets a whole reserve, because sixteen such reserves would take
 * half of 1,024 descriptors. The other nodes share it, and add what they are sure to need.
 */
const measureReserve = (): { readonly shared: number; readonly forFurtherPeers: number } => {
  const [largest, ...others] = [...reserves].sort((a, b) => b.peerConnections - a.peerConnections);
  const files = FILES_PER_NODE + FILES_PER_FURTHER_NODE * others.length;
  return {
    shared: MAX_STRANGERS + files + largest.peerConnections,
    forFurtherPeers: others.reduce((sum, node) => sum + node.missingConnections, 0),
  };
};

/** Whether a connection leaves fewer descriptors free than are reserved against such a caller. */
const usesReserve = (socket: Socket, caller: "client" | "unidentified"): boolean => {
  const descriptor = getDescriptor(socket);
  if (descriptor < 0 || reserves.size === 0) return false;
  const { shared, forFurtherPeers } = measureReserve();
  // Before its hello, the caller may be one of the missing peers.
  const reserved = caller === "client" ? shared + forFurtherPeers : shared;
  const room = getLimit() - reserved - descriptor;
  // Counting is slow, and cannot matter while the limit is far away.
  return room <= sockets.size && room <= countSocketsAbove(descriptor);
};

/** A peer that goes down frees low descriptors. Without this count, clients could take them all. */
const countSocketsAbove = (descriptor: number): number => {
  let count = 0;
  for (const socket of sockets) {
    const other = getDescriptor(socket);
    if (other > descriptor && strangers.get(other)?.socket !== socket) count++;
  }
  return count;
};

/** Counts a socket until it closes. Call this for each outgoing connection. */
export const trackSocket = (socket: Socket): Socket => {
  sockets.add(socket);
  return socket.once("close", () => sockets.delete(socket));
};

/** Call this for each incoming TCP connection. It closes one if too many use the reserve. */
export const protectReserve = (socket: Socket): void => {
  trackSocket(socket);
  if (!usesReserve(socket, "unidentified")) return;
  noteShortage();
  for (const [descriptor, stranger] of strangers)
    if (getDescriptor(stranger.socket) < 0) strangers.delete(descriptor);
  const now = performance.now();
  if (strangers.size >= MAX_STRANGERS) {
    const [[descriptor, oldest]] = strangers;
    // If each caller displaced the oldest, none of a crowd would have time for its hello.
    if (now - oldest.arrivedAt < MAX_STRANGER_MS) return void socket.destroy();
    oldest.socket.destroy();
    strangers.delete(descriptor);
  }
  strangers.set(getDescriptor(socket), { socket, arrivedAt: now });
};

/** Returns false, and raises the alarm, if a client must be refused for lack of descriptors. */
export const admitClient = (socket: Socket): boolean => {
  if (!usesReserve(socket, "client")) return true;
  noteShortage();
  return false;
};

const noteShortage = (): void => {
  for (const reserve of reserves) reserve.noteShortage();
};

/** Lets a peer or a backup keep its descriptor. */
export const grantReserve = (socket: Socket): void => void strangers.delete(getDescriptor(socket));

/** Node.js has no public way to ask. The number is negative for a closed socket, and on Windows. */
const getDescriptor = (socket: Socket): number =>
  (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1;

const getLimit = (): number => {
  const now = performance.now();
  if (limit === undefined || now - limit.readAt > MAX_LIMIT_AGE_MS)
    limit = { value: readLinuxLimit() ?? limit?.value ?? readReportedLimit(), readAt: now };
  return limit.value;
};

const readLinuxLimit = (): number | undefined => {
  try {
    const found = /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"));
    return found ? Number(found[1]) : undefined;
  } catch {
    return undefined;
  }
};

/** A diagnostic report has the limit on every system, but is too slow to be made repeatedly. */
const readReportedLimit = (): number => {
  const { report } = process;
  const excludeNetwork: unknown = Reflect.get(report, "excludeNetwork");
  // Otherwise the report looks up the host name of each socket.
  Reflect.set(report, "excludeNetwork", true);
  const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft: unknown } } };
  Reflect.set(report, "excludeNetwork", excludeNetwork);
  return Number(userLimits?.open_files?.soft) || Number.POSITIVE_INFINITY;
};
