// Keeps clients from using up the process's file descriptors, because a node must stop if it cannot
// open the next file of its log.
//
// The system always hands out the lowest free descriptor. With a limit of 1,024, a node that has two
// peers reserves the 16 from 1,008 on. A connection that gets one of them shows that all lower ones
// are taken, whether by this node, another one, or the program around them.
//
// Such a caller may be a peer, so a few are kept until their hello says who they are. A client is
// then refused. All nodes and listeners of a process share its descriptors, and so this file's state.
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";

/** For a new segment, the folder's sync, the small files beside the log, a status and a backup. */
const FILES_PER_NODE = 8;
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
/** Oldest first, by descriptor, which a TLS socket shares with the TCP socket under it. */
const strangers = new Map<number, { readonly socket: Socket; readonly arrivedAt: number }>();
let limit: { readonly value: number; readonly readAt: number } | undefined;

/** The descriptors of one node. They are reserved until `release`. */
export class DescriptorReserve {
  readonly #countPeers: () => number;
  readonly #raiseAlarm: (text: string) => void;
  #lastShortageAt: number | undefined;

  /** `raiseAlarm` is called only for the first shortage. */
  constructor(countPeers: () => number, raiseAlarm: (text: string) => void) {
    this.#countPeers = countPeers;
    this.#raiseAlarm = raiseAlarm;
    reserves.add(this);
  }

  get size(): number {
    return FILES_PER_NODE + CONNECTIONS_PER_PEER * this.#countPeers();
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

/** Whether a connection has a descriptor that no client may keep. */
export const usesReserve = (socket: Socket): boolean => {
  const descriptor = getDescriptor(socket);
  if (descriptor < 0 || reserves.size === 0) return false;
  let reserved = MAX_STRANGERS;
  for (const { size } of reserves) reserved += size;
  return descriptor >= getLimit() - reserved;
};

/** Call this for each new TCP connection. It closes one if too many use the reserve. */
export const protectReserve = (socket: Socket): void => {
  if (!usesReserve(socket)) return;
  for (const reserve of reserves) reserve.noteShortage();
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
