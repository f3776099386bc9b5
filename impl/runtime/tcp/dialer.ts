// Keeps one outgoing connection open. It tries addresses in turn, exchanges hellos, and reconnects
// with exponential backoff. Peer links and clients both use it.
import { createRefusal } from "../identity/refusal.ts";
import { type Address, formatAddress } from "./address.ts";
import { type Connection, createConnection } from "./connection.ts";
import { trackSocket } from "./descriptors.ts";
import { encodeFrame, type Frame, Malformed } from "./frame.ts";
import { decodeNodeHello, encodeHello, type Hello, type NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { decodeRefusal, type Refusal } from "./refusal.ts";
import { checkAnsweringNode, openSocket, type TlsCredentials } from "./tls.ts";

/** The time that Node.js by default gives each IP address of a host name. */
const MIN_ATTEMPT_TIMEOUT_MS = 250;

/**
 * Returns the connect timeout for each IP address of a host name. It grows with each failure, so
 * that a slow peer is reached eventually. It stays within half of the hello timeout, so that the
 * next address gets a turn.
 */
export const attemptTimeoutMs = (
  failures: number,
  { beatMs, helloBeats }: Pick<Limits, "beatMs" | "helloBeats">,
): number =>
  Math.max(
    MIN_ATTEMPT_TIMEOUT_MS,
    Math.min(MIN_ATTEMPT_TIMEOUT_MS * 2 ** Math.min(failures, 10), (beatMs * helloBeats) / 2),
  );

/**
 * Returns the delay before an attempt, counted from 1. The mean doubles with each failure, up to a
 * limit. A jitter of 50 % keeps nodes that failed together from retrying together.
 */
export const backoffDelayMs = (
  attempt: number,
  [minMs, maxMs]: readonly [min: number, max: number],
  random: () => number = Math.random,
): number => {
  const mean = Math.min(maxMs, minMs * 2 ** Math.min(attempt - 1, 30));
  return mean * (0.5 + random());
};

/**
 * A broken link can recover at any moment without notice, and a long wait would keep a majority
 * apart. A refusal is likely to persist, so only then does the delay grow further.
 */
const limitBackoff = (
  [minMs, maxMs]: Limits["backoffMs"],
  isRefused: boolean,
): Limits["backoffMs"] => [minMs, isRefused ? maxMs : Math.min(maxMs, 2 * minMs)];

/** Returns the longest that a dialer with one address pauses after a failed attempt. */
export const getMaxRedialMs = (backoffMs: Limits["backoffMs"], isRefused: boolean): number =>
  backoffDelayMs(Number.POSITIVE_INFINITY, limitBackoff(backoffMs, isRefused), () => 1);

/** A failed attempt to connect. `refusal` is set if either side refused the other. */
export interface DialFailure {
  readonly address: Address;
  readonly why: string;
  readonly refusal?: Refusal;
  /** The number of consecutive failures, including this one. */
  readonly attempt: number;
}

export interface DialerOptions {
  /** Returns the addresses to try in turn. It is called before each attempt. */
  addresses(): readonly Address[];
  readonly hello: Hello;
  /** Without this, connections do not use TLS. */
  readonly security?: TlsCredentials | undefined;
  /** Returns a refusal if the answering node's hello is unacceptable. It must not reject. */
  check(answer: NodeHello): Refusal | undefined | Promise<Refusal | undefined>;
  opened(connection: Connection, address: Address): void;
  frame(frame: Frame): void;
  drained?(): void;
  /** Called whenever bytes arrive, also those of a heartbeat. */
  heard?(): void;
  /** An established connection closed. `refusal` is set if the other side sent one. */
  lost(why: string, refusal?: Refusal): void;
  failed(failure: DialFailure): void;
}

export interface Dialer {
  /** Closes the current connection, if any, and reconnects using the current addresses. */
  again(why: string): void;
  /** Retries at once if disconnected, because the other side is known to be up. */
  soon(): void;
  close(): Promise<void>;
}

/**
 * If a thousand clients of one process began their TLS handshakes together, all could time out, again
 * and again. So only this many call one address at a time.
 */
const MAX_HANDSHAKES = 64;
const handshakesByAddress = new Map<string, number>();

const countHandshakes = (address: Address): number =>
  handshakesByAddress.get(formatAddress(address)) ?? 0;

const addHandshakes = (address: Address, change: number): void => {
  const count = countHandshakes(address) + change;
  if (count === 0) handshakesByAddress.delete(formatAddress(address));
  else handshakesByAddress.set(formatAddress(address), count);
};

export const startDialer = (options: DialerOptions, limits: Limits): Dialer => {
  let failures = 0;
  let addressIndex = 0;
  let timer: NodeJS.Timeout | undefined;
  let current: Connection | undefined;
  let onStopped: (() => void) | undefined;
  let closing: Promise<void> | undefined;

  const takesTurns = options.security !== undefined && options.hello.role === "client";

  /** After a beat, a waiting client tries the next address, because this node may be frozen. */
  const awaitTurn = (address: Address, waitedMs: number): void => {
    const delayMs = Math.max(1, limits.backoffMs[0]);
    if (waitedMs < limits.beatMs) {
      timer = setTimeout(() => attempt(waitedMs + delayMs), delayMs);
      return;
    }
    addressIndex++;
    timer = setTimeout(attempt, 0);
    const why = `${MAX_HANDSHAKES} other clients of this process are still waiting to connect`;
    options.failed({ address, why, attempt: ++failures });
  };

  const attempt = (waitedMs = 0): void => {
    const addresses = options.addresses();
    const address = addresses[addressIndex % addresses.length];
    if (takesTurns && countHandshakes(address) >= MAX_HANDSHAKES)
      return awaitTurn(address, waitedMs);
    addressIndex++;
    if (takesTurns) addHandshakes(address, 1);
    let hasHello = false;
    let openedAt: number | undefined;
    let refusal: Refusal | undefined;
    const family = {
      autoSelectFamily: true,
      autoSelectFamilyAttemptTimeout: attemptTimeoutMs(failures, limits),
    };

    const checkAnswer = (answer: NodeHello): void => {
      const { security, hello } = options;
      const why =
        security && hello.role === "node"
          ? checkAnsweringNode(socket, security, answer.node)
          : undefined;
      const checked = why === undefined ? options.check(answer) : createRefusal("untrusted", why);
      // Stay synchronous if possible, because a reply may follow the hello in the same packet.
      if (checked instanceof Promise) void checked.then(admit);
      else admit(checked);
    };

    const admit = (problem: Refusal | undefined): void => {
      if (current !== connection) return;
      if (problem) {
        // Omit `forgot`: it describes the other side, and this node would take it to mean itself.
        const { code, why, isForeign } = problem;
        refusal = { code, why, ...(isForeign && { isForeign }) };
        return connection.refuse(problem);
      }
      openedAt = performance.now();
      if (takesTurns) addHandshakes(address, -1);
      connection.greeted(limits.frameBytes);
      options.opened(connection, address);
    };

    const socket = trackSocket(openSocket({ ...address, ...family }, options.security));
    const connection = createConnection(socket, limits, {
      frame: (frame) => {
        if (frame.type === "refusal") {
          refusal = decodeRefusal(frame.payload);
          connection.close(`refused: ${refusal.why}`);
        } else if (frame.type === "hello") {
          if (hasHello) throw new Malformed("a second hello");
          hasHello = true;
          checkAnswer(decodeNodeHello(frame.payload));
        } else if (openedAt === undefined) throw new Malformed(`a ${frame.type} before the hello`);
        else options.frame(frame);
      },
      drained: () => options.drained?.(),
      heard: () => options.heard?.(),
      closed: (why) => {
        current = undefined;
        if (takesTurns && openedAt === undefined) addHandshakes(address, -1);
        // Only a connection that lasted resets the backoff. A short one may be refused again at
        // once.
        if (openedAt !== undefined && performance.now() - openedAt > limits.backoffMs[1])
          failures = 0;
        failures++;
        if (openedAt !== undefined) options.lost(why, refusal);
        // An attempt that this side abandoned is not a failure of the other side.
        else if (!onStopped)
          options.failed({ address, why, attempt: failures, ...(refusal && { refusal }) });
        scheduleAttempt(addresses.length, refusal !== undefined && refusal.code !== "late");
      },
    });
    current = connection;
    connection.write(encodeFrame("hello", encodeHello(options.hello)));
  };

  /** The delay grows only after every address has been tried. */
  const scheduleAttempt = (addresses: number, isRefused: boolean): void => {
    if (onStopped) return onStopped();
    const backoffMs = limitBackoff(limits.backoffMs, isRefused);
    timer = setTimeout(attempt, backoffDelayMs(Math.ceil(failures / addresses), backoffMs));
  };

  const stop = (): Promise<void> =>
    new Promise((resolve) => {
      onStopped = resolve;
      clearTimeout(timer);
      if (current) current.close("closed by this side");
      else resolve();
    });

  timer = setTimeout(attempt, 0);
  return {
    again: (why) => {
      if (onStopped) return;
      failures = 0;
      if (current) return current.close(why);
      clearTimeout(timer);
      timer = setTimeout(attempt, 0);
    },
    soon: () => {
      if (onStopped || current) return;
      clearTimeout(timer);
      timer = setTimeout(attempt, 0);
    },
    close: () => {
      closing ??= stop();
      return closing;
    },
  };
};

export const formatDialFailure = ({ address, why }: DialFailure): string =>
  `${formatAddress(address)}: ${why}`;
