import type { NodeId } from "../core.ts";
import { type Address, formatAddress } from "./address.ts";
import type { Connection } from "./connection.ts";
import { startDialer } from "./dialer.ts";
import { encodeFrame, Malformed } from "./frame.ts";
import type { NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { encodePayload } from "./payload.ts";
import type { Refusal } from "./refusal.ts";
import type { TlsCredentials } from "./tls.ts";
import type { TransportEvent } from "./transport-event.ts";

/** Frames that wait for a peer. A protocol bears lost messages, and newer ones serve it better: the oldest give way. */
export interface FrameQueue {
  /** The number of frames dropped to make room; the frame itself is one of them if it is longer than the queue. */
  push(frame: Buffer): number;
  shift(): Buffer | undefined;
  readonly length: number;
}

export const createFrameQueue = (mostFrames: number, mostBytes: number): FrameQueue => {
  let frames: (Buffer | undefined)[] = [];
  let [first, bytes] = [0, 0];

  const shift = (): Buffer | undefined => {
    const frame = frames[first];
    if (!frame) return undefined;
    frames[first++] = undefined;
    bytes -= frame.length;
    // The front is cut off when it is half of the list, so that each frame is moved once on average.
    if (first * 2 >= frames.length) [frames, first] = [frames.slice(first), 0];
    return frame;
  };

  const push = (frame: Buffer): number => {
    frames.push(frame);
    bytes += frame.length;
    let dropped = 0;
    while (frames.length - first > mostFrames || bytes > mostBytes) {
      shift();
      dropped++;
    }
    return dropped;
  };

  return {
    push,
    shift,
    get length() {
      return frames.length - first;
    },
  };
};

/** What a node sends to one of its peers: over a connection of its own, on which nothing but heartbeats comes back. */
export interface PeerLink {
  send(frame: Buffer): void;
  /** The peer listens elsewhere. */
  moved(address: Address): void;
  /** It has been heard of: it is worth another attempt at once. */
  heard(): void;
  close(): Promise<void>;
  /** Frames dropped because too many waited. */
  readonly dropped: number;
  /** Frames that wait. */
  readonly waiting: number;
  readonly address: Address;
  readonly isUp: boolean;
  /** Since its last heartbeat, or since this link was made. */
  readonly silentMs: number;
}

/** What a node says in a beat after it has given up messages, so that the other one can catch up. */
export const DROPPED_NOTICE = "dropped";
const DROPPED_FRAME = encodeFrame("beat", encodePayload(DROPPED_NOTICE));

export const openPeerLink = (
  peer: NodeId,
  at: Address,
  hello: NodeHello,
  check: (answer: NodeHello) => Promise<Refusal | undefined>,
  limits: Limits,
  event: (event: TransportEvent) => void,
  security?: TlsCredentials,
): PeerLink => {
  const queue = createFrameQueue(limits.queueFrames, limits.queueBytes);
  let address = at;
  let up: Connection | undefined;
  let last: Pick<Connection, "heardAt"> = { heardAt: performance.now() };
  let writable = false;
  let dropped = 0;
  /** Since when drops are not told of: once in a row of them is enough. */
  let dropping = false;

  const pump = (): void => {
    while (up && writable && queue.length > 0) writable = up.write(queue.shift() as Buffer);
    if (queue.length > 0 || !dropping) return;
    dropping = false;
    if (up) writable = up.write(DROPPED_FRAME);
  };

  const dialled = startDialer(
    {
      addresses: () => [address],
      hello,
      security,
      check,
      opened: (connection, reached) => {
        [up, last, writable] = [connection, connection, true];
        event({ kind: "connected", peer, address: formatAddress(reached) });
        pump();
      },
      drained: () => {
        writable = true;
        pump();
      },
      frame: ({ type }) => {
        throw new Malformed(`a ${type} from node ${JSON.stringify(peer)} on the way to it`);
      },
      lost: (why) => {
        up = undefined;
        event({ kind: "disconnected", peer, why });
      },
      failed: (failure) => {
        const { why, refusal, attempt } = failure;
        event({
          kind: "unreachable",
          peer,
          address: formatAddress(failure.address),
          why,
          attempt,
          ...(refusal && { refusal }),
        });
      },
    },
    limits,
  );

  return {
    send: (frame) => {
      if (up && writable && queue.length === 0) {
        writable = up.write(frame);
        return;
      }
      const lost = queue.push(frame);
      dropped += lost;
      if (lost > 0 && !dropping) event({ kind: "dropping", peer, waiting: queue.length, dropped });
      dropping ||= lost > 0;
      pump();
    },
    moved: (to) => {
      address = to;
      dialled.again(`${peer} moved to ${formatAddress(to)}`);
    },
    heard: dialled.soon,
    close: () => dialled.close(),
    get dropped() {
      return dropped;
    },
    get waiting() {
      return queue.length;
    },
    get address() {
      return address;
    },
    get silentMs() {
      return performance.now() - last.heardAt;
    },
    get isUp() {
      return up !== undefined;
    },
  };
};

// Protocols send again what is not answered soon. A whole state takes so long to encode and store that a node would do nothing else.

/** After a long message, those of its type to that peer are lost for a second for each so many bytes. */
const THROTTLE_BYTES_PER_SECOND = 2 ** 24;

export class LongMessageThrottle {
  readonly #last = new Map<NodeId, { readonly type: string; readonly until: number }>();

  encoded(to: NodeId, type: string, bytes: number): void {
    if (bytes > THROTTLE_BYTES_PER_SECOND)
      this.#last.set(to, {
        type,
        until: performance.now() + (1_000 * bytes) / THROTTLE_BYTES_PER_SECOND,
      });
  }

  isUnderWay(to: NodeId, type: string): boolean {
    const last = this.#last.get(to);
    return last !== undefined && last.type === type && performance.now() < last.until;
  }
}
