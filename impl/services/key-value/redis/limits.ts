import { DEFAULT_LIMITS } from "../../../runtime/tcp/limits.ts";

/** Past each of these comes a quick refusal. */
export interface RedisLimits {
  /** Connections at a time. */
  readonly clients: number;
  /** Bytes of all words of a command, or of a transaction: they travel as one request between nodes. */
  readonly commandBytes: number;
}

const MiB = 2 ** 20;

export const REDIS_LIMITS: RedisLimits = {
  clients: 1_024,
  // A request has a frame around its words.
  commandBytes: DEFAULT_LIMITS.requestBytes - 4_096,
};

/** What a client may announce at all, as with Redis: more is no command, and the connection ends. */
export const PROTOCOL_LIMITS = { words: MiB, wordBytes: 512 * MiB, lineBytes: 64 * 1024 } as const;

/** What a word costs in a request, beside its text. */
export const ARGUMENT_OVERHEAD_BYTES = 5;
