import { type Address, formatAddress } from "./address.ts";
import { type Connection, createConnection } from "./connection.ts";
import { encodeFrame, type Frame, Malformed } from "./frame.ts";
import { decodeNodeHello, encodeHello, type Hello, type NodeHello } from "./hello.ts";
import type { Limits } from "./limits.ts";
import { decodeRefusal, type Refusal } from "./refusal.ts";
import { openSocket, type TlsCredentials } from "./tls.ts";

/** What Node gives each address of a name before it tries the next one. */
const MIN_ATTEMPT_TIMEOUT_MS = 250;

/**
 * How long one address of a name that has several may take to be reached, in milliseconds: longer after each failure, so that a slow
 * peer is reached in the end, and at most half of the time for a hello, so that the next address gets its turn.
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
 * Milliseconds to wait before attempt number `attempt`, from 1: twice as long after each failure up to a limit, and half of it by
 * chance, so that nodes that failed together do not come back together.
 */
export const backoffDelayMs = (
  attempt: number,
  [least, most]: readonly [least: number, most: number],
  random: () => number = Math.random,
): number => {
  const mean = Math.min(most, least * 2 ** Math.min(attempt - 1, 30));
  return mean * (0.5 + random());
};

/** An attempt that came to nothing; with the refusal, if either side refused the other. */
export interface DialFailure {
  readonly address: Address;
  readonly why: string;
  readonly refusal?: Refusal;
  /** How many came to nothing in a row, this one included. */
  readonly attempt: number;
}

export interface DialerOptions {
  /** Tried in turn; asked for before each attempt. */
  addresses(): readonly Address[];
  readonly hello: Hello;
  /** Without it, connections are plain. */
  readonly security?: TlsCredentials | undefined;
  /** What is wrong with the hello of who answers. It does not reject. */
  check(answer: NodeHello): Refusal | undefined | Promise<Refusal | undefined>;
  opened(connection: Connection, address: Address): void;
  frame(frame: Frame): void;
  drained?(): void;
  /** An open connection is gone; with the refusal, if the other side could make nothing of what it was sent. */
  lost(why: string, refusal?: Refusal): void;
  failed(failure: DialFailure): void;
}

export interface Dialer {
  /** Lets go of the connection that is there, if any, and connects to the addresses as they are now. */
  again(why: string): void;
  /** The other side is there: what is not connected waits no longer for its next attempt. */
  soon(): void;
  close(): Promise<void>;
}

/** Keeps one connection open, and connects again whenever it is gone. */
export const startDialer = (dialling: DialerOptions, limits: Limits): Dialer => {
  let failures = 0;
  let turn = 0;
  let timer: NodeJS.Timeout | undefined;
  let current: Connection | undefined;
  let stopped: (() => void) | undefined;
  let closing: Promise<void> | undefined;

  const attempt = (): void => {
    const addresses = dialling.addresses();
    const address = addresses[turn++ % addresses.length];
    let said = false;
    let openedAt: number | undefined;
    let refusal: Refusal | undefined;
    const family = {
      autoSelectFamily: true,
      autoSelectFamilyAttemptTimeout: attemptTimeoutMs(failures, limits),
    };

    const greet = (answer: NodeHello): void => {
      const checked = dialling.check(answer);
      // What can be said at once is: a reply may follow the hello in the same packet.
      if (checked instanceof Promise) void checked.then(admit);
      else admit(checked);
    };

    const admit = (found: Refusal | undefined): void => {
      if (current !== connection) return;
      if (found) {
        // What the other side has forgotten is not said of this one.
        refusal = { code: found.code, why: found.why };
        return connection.refuse(found);
      }
      openedAt = performance.now();
      connection.greeted(limits.frameBytes);
      dialling.opened(connection, address);
    };

    const connection = createConnection(
      openSocket({ ...address, ...family }, dialling.security),
      limits,
      {
        frame: (frame) => {
          if (frame.type === "refusal") {
            refusal = decodeRefusal(frame.payload);
            connection.close(`refused: ${refusal.why}`);
          } else if (frame.type === "hello") {
            if (said) throw new Malformed("a second hello");
            said = true;
            greet(decodeNodeHello(frame.payload));
          } else if (openedAt === undefined)
            throw new Malformed(`a ${frame.type} before the hello`);
          else dialling.frame(frame);
        },
        drained: () => dialling.drained?.(),
        closed: (why) => {
          current = undefined;
          // A connection that lasted shows that all is well again; one that did not may be refused at once every time.
          if (openedAt !== undefined && performance.now() - openedAt > limits.backoffMs[1])
            failures = 0;
          failures++;
          if (openedAt !== undefined) dialling.lost(why, refusal);
          // An attempt that this side gave up says nothing about the other.
          else if (!stopped)
            dialling.failed({ address, why, attempt: failures, ...(refusal && { refusal }) });
          next(addresses.length, refusal !== undefined && refusal.code !== "late");
        },
      },
    );
    current = connection;
    connection.write(encodeFrame("hello", encodeHello(dialling.hello)));
  };

  /** Every address gets its turn before the time between two turns grows. */
  const next = (addresses: number, isRefused: boolean): void => {
    if (stopped) return stopped();
    const [least, most] = limits.backoffMs;
    // A link may be mended at any moment, and nobody tells: a long wait would keep a majority apart. A refusal lasts.
    const longest = isRefused ? most : Math.min(most, 2 * least);
    timer = setTimeout(attempt, backoffDelayMs(Math.ceil(failures / addresses), [least, longest]));
  };

  const stop = (): Promise<void> =>
    new Promise((resolve) => {
      stopped = resolve;
      clearTimeout(timer);
      if (current) current.close("this side stops");
      else resolve();
    });

  timer = setTimeout(attempt, 0);
  return {
    again: (why) => {
      if (stopped) return;
      failures = 0;
      if (current) return current.close(why);
      clearTimeout(timer);
      timer = setTimeout(attempt, 0);
    },
    soon: () => {
      if (stopped || current) return;
      clearTimeout(timer);
      timer = setTimeout(attempt, 0);
    },
    close: () => {
      closing ??= stop();
      return closing;
    },
  };
};

/** Where an attempt failed and why, in a line. */
export const formatDialFailure = ({ address, why }: DialFailure): string =>
  `${formatAddress(address)}: ${why}`;
