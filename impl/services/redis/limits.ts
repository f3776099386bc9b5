// The limits of the Redis server.
import { DEFAULT_LIMITS } from "../../runtime/tcp/limits.ts";

/** Limits of the Redis server. A client that exceeds one gets an error immediately. */
export interface RedisLimits {
  /** Maximum number of concurrent connections (default: 1,024). */
  readonly clients: number;
  /** Maximum bytes of a command or a transaction, which nodes pass on as one request. */
  readonly commandBytes: number;
}

const MiB = 2 ** 20;

export const REDIS_LIMITS: RedisLimits = {
  clients: 1_024,
  // Leave space for the request's envelope.
  commandBytes: DEFAULT_LIMITS.requestBytes - 4_096,
};

/** Maximum sizes that a client may announce, as in Redis. More is a protocol error. */
export const PROTOCOL_LIMITS = { words: MiB, wordBytes: 512 * MiB, lineBytes: 64 * 1024 } as const;

/** The bytes that an argument takes in a request, in addition to its text. */
export const ARGUMENT_OVERHEAD_BYTES = 5;

/** The most that a client may hold before it has logged in, besides the length of the password. */
export const MAX_UNAUTHENTICATED_BYTES = 4_096;

/** The time for logging in, and for each `MIN_PROGRESS_BYTES` of a large command. */
export const INPUT_TIMEOUT_MS = 10_000;
export const MIN_PROGRESS_BYTES = 2 ** 15;
