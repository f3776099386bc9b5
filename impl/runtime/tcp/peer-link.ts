import type { NodeId } from "../core.ts";
import { type Address, formatAddress } from "./address.ts";
import type { Connection } from "./connection.ts";
import { startDialer } from "./dialler.ts";
import { encodeFrame } from "./frame.ts";
import { createFrameQueue } from "./frame-queue.ts";
import type { NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { Malformed } from "./malformed.ts";
import { encodePayload } from "./payload.ts";
import type { Refusal } from "./refusal.ts";
import type { TlsCredentials } from "./security.ts";
import type { TransportEvent } from "./transport-event.ts";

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
