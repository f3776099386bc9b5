// The outgoing link to one peer: a connection that is redialed when it breaks, and a bounded queue
// of frames. Each link is one-way, so two nodes have two connections between them.
import type { NodeId } from "../core.ts";
import { PeerWatch } from "../identity/peer-watch.ts";
import { type Address, formatAddress } from "./address.ts";
import type { Connection } from "./connection.ts";
import { startDialer } from "./dialer.ts";
import { type Downgrade, type DowngradeChooser, downgradeFrames } from "./downgrade.ts";
import { encodeFrame, HEADER_BYTES, Malformed } from "./frame.ts";
import type { NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { encodePayload } from "./payload.ts";
import type { Refusal } from "./refusal.ts";
import type { TlsCredentials } from "./tls.ts";
import type { TransportEvent } from "./transport-event.ts";

/** A queue that drops its oldest frames when full. Protocols tolerate loss and prefer new data. */
export interface FrameQueue {
  /** Returns how many frames were dropped. That includes this one if it alone exceeds the limit. */
  push(frame: Buffer): number;
  shift(): Buffer | undefined;
  readonly length: number;
}

export const createFrameQueue = (
  maxFrames: number,
  maxBytes: number,
  repeatBytes: number = Number.POSITIVE_INFINITY,
): FrameQueue => {
  let frames: (Buffer | undefined)[] = [];
  let [first, bytes] = [0, 0];
  /** The queued frames that must not be repeated, by their header, which has a checksum. */
  const large = new Map<string, Buffer>();
  const readHeader = (frame: Buffer): string => frame.toString("latin1", 0, HEADER_BYTES);

  const shift = (): Buffer | undefined => {
    const frame = frames[first];
    if (!frame) return undefined;
    frames[first++] = undefined;
    bytes -= frame.length;
    if (frame.length >= repeatBytes) large.delete(readHeader(frame));
    // Compact once half of the array is consumed, so that each frame moves once on average.
    if (first * 2 >= frames.length) [frames, first] = [frames.slice(first), 0];
    return frame;
  };

  const push = (frame: Buffer): number => {
    if (frame.length >= repeatBytes) {
      if (large.get(readHeader(frame))?.equals(frame)) return 0;
      large.set(readHeader(frame), frame);
    }
    frames.push(frame);
    bytes += frame.length;
    let dropped = 0;
    while (frames.length - first > maxFrames || bytes > maxBytes) {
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

/** Sends frames to one peer. Only heartbeats come back on this connection. */
export interface PeerLink {
  send(frame: Buffer): void;
  /** Reconnects to a new address. */
  moved(address: Address): void;
  /** Tries these addresses in turn. It stays at the current one if that is among them. */
  setAddresses(addresses: readonly Address[]): void;
  /** Retries at once if disconnected, because the peer is known to be up. */
  heard(): void;
  close(): Promise<void>;
  /** The number of frames dropped because the queue was full. */
  readonly dropped: number;
  /** The number of queued frames. */
  readonly waiting: number;
  readonly address: Address;
  readonly isUp: boolean;
  /** The time since the peer's last heartbeat, or since this link was created. */
  readonly silentMs: number;
  /** Whether this node saw the peer stop, and would have noticed if it had run since. */
  readonly isWitness?: boolean;
}

/** A node sends this in a heartbeat after dropping messages, so that the peer can catch up. */
export const DROPPED_NOTICE = "dropped";
const DROPPED_FRAME = encodeFrame("beat", encodePayload(DROPPED_NOTICE));

export const openPeerLink = (
  peer: NodeId,
  initialAddress: Address,
  hello: NodeHello,
  check: (answer: NodeHello) => Promise<Refusal | undefined>,
  limits: Limits,
  emit: (emit: TransportEvent) => void,
  security?: TlsCredentials,
  chooseDowngrade?: DowngradeChooser,
): PeerLink => {
  const queue = createFrameQueue(limits.queueFrames, limits.queueBytes, limits.repeatBytes);
  /** The current address comes first. */
  let addresses: readonly Address[] = [initialAddress];
  let current: Connection | undefined;
  let lastConnection: Pick<Connection, "heardAt"> = { heardAt: performance.now() };
  let writable = false;
  let dropped = 0;
  /** Whether frames were dropped since the queue was last empty. Only the first is reported. */
  let dropping = false;
  const watch = new PeerWatch(limits.beatMs);
  let downgrade: Downgrade | undefined;

  const adaptToPeer = (frame: Buffer): Buffer =>
    downgrade ? downgradeFrames(frame, downgrade, limits.frameBytes) : frame;

  const drainQueue = (): void => {
    while (current && writable && queue.length > 0)
      writable = current.write(adaptToPeer(queue.shift() as Buffer));
    if (queue.length > 0 || !dropping) return;
    dropping = false;
    if (current) writable = current.write(DROPPED_FRAME);
  };

  const dialer = startDialer(
    {
      addresses: () => [addresses[0]],
      hello,
      security,
      check: (answer) => {
        downgrade = chooseDowngrade?.(answer.settings ?? {});
        return check(answer);
      },
      opened: (connection, reached) => {
        [current, lastConnection, writable] = [connection, connection, true];
        watch.noteConnected();
        emit({ kind: "connected", peer, address: formatAddress(reached) });
        drainQueue();
      },
      heard: () => watch.noteSign(),
      drained: () => {
        writable = true;
        drainQueue();
      },
      frame: ({ type }) => {
        throw new Malformed(
          `a ${type} from node ${JSON.stringify(peer)} on an outgoing connection`,
        );
      },
      lost: (why) => {
        current = undefined;
        watch.noteDisconnected();
        emit({ kind: "disconnected", peer, why });
      },
      failed: (failure) => {
        const { why, refusal, attempt } = failure;
        if (why === "ECONNREFUSED") watch.noteSign();
        if (failure.address === addresses[0]) addresses = [...addresses.slice(1), addresses[0]];
        emit({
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

  const moveTo = (next: readonly Address[]): void => {
    addresses = next;
    dialer.again(`${peer} moved to ${formatAddress(next[0])}`);
  };

  return {
    send: (frame) => {
      if (current && writable && queue.length === 0) {
        writable = current.write(adaptToPeer(frame));
        return;
      }
      const lost = queue.push(frame);
      dropped += lost;
      if (lost > 0 && !dropping) emit({ kind: "dropping", peer, waiting: queue.length, dropped });
      dropping ||= lost > 0;
      drainQueue();
    },
    moved: (to) => moveTo([to]),
    setAddresses: (next) => {
      const others = next.filter((other) => formatAddress(other) !== formatAddress(addresses[0]));
      if (others.length === next.length) moveTo(next);
      else addresses = [addresses[0], ...others];
    },
    heard: dialer.soon,
    close: () => dialer.close(),
    get dropped() {
      return dropped;
    },
    get waiting() {
      return queue.length;
    },
    get address() {
      return addresses[0];
    },
    get silentMs() {
      return performance.now() - lastConnection.heardAt;
    },
    get isWitness() {
      return watch.isWitness;
    },
    get isUp() {
      return current !== undefined;
    },
  };
};

/** A message above this size suppresses its type for one second per this many bytes. */
const THROTTLE_BYTES_PER_SECOND = 2 ** 24;

/**
 * Drops repeats of a very long message for a while. Protocols resend what is not answered soon, and
 * a whole state takes so long to encode and store that a node would do nothing else.
 */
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
    const lastConnection = this.#last.get(to);
    return (
      lastConnection !== undefined &&
      lastConnection.type === type &&
      performance.now() < lastConnection.until
    );
  }
}
