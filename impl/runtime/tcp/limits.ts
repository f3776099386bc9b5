// The transport's limits and timeouts, and their defaults.

/** Bounds on all the memory and time that a remote side could make a node spend. */
export interface Limits {
  /** The maximum payload of one frame. */
  readonly frameBytes: number;
  /** The maximum size of a message to a peer, which may span frames. Default: `frameBytes`. */
  readonly messageBytes?: number;
  /** The maximum size of a client's request. A protocol still has to wrap it in messages. */
  readonly requestBytes: number;
  /** The maximum payload before the hello is accepted. */
  readonly helloBytes: number;
  /**
   * The heartbeat interval, called a beat. A side that wrote nothing during a beat sends a
   * heartbeat. Timeouts count beats, so a process that was suspended for an hour misses only one,
   * and does not blame its peers.
   */
  readonly beatMs: number;
  /** The beats allowed for connecting and receiving the hello. */
  readonly helloBeats: number;
  /** The beats of silence after which the other side is presumed dead. */
  readonly silentBeats: number;
  /** The beats allowed for a frame, or for each 32 KiB of a larger one. */
  readonly frameBeats: number;
  /** The maximum number of frames queued for one peer. The oldest are dropped first. */
  readonly queueFrames: number;
  /** The maximum total size of the frames queued for one peer. */
  readonly queueBytes: number;
  /**
   * A frame of at least this size is not queued while an equal one is. Otherwise, resends on a timer
   * could fill a slow link faster than it drains. By default all frames are queued.
   */
  readonly repeatBytes?: number;
  /** A client is disconnected if its unread replies exceed this size. */
  readonly replyBytes: number;
  /** The maximum number of connections that await a hello. The oldest is closed to make room. */
  readonly strangers: number;
  /** The maximum number of connected clients. */
  readonly clients: number;
  /**
   * The range of the mean delay between attempts to connect. The delay exceeds twice the minimum
   * only after refusals.
   */
  readonly backoffMs: readonly [min: number, max: number];
  /** The time that a closing connection has to send its last frames. */
  readonly lingerMs: number;
}

const MiB = 2 ** 20;

export const DEFAULT_LIMITS: Limits = {
  frameBytes: 16 * MiB,
  requestBytes: MiB,
  helloBytes: 4096,
  beatMs: 1000,
  helloBeats: 5,
  silentBeats: 5,
  frameBeats: 10,
  queueFrames: 8192,
  queueBytes: 64 * MiB,
  replyBytes: 64 * MiB,
  strangers: 64,
  clients: 1024,
  backoffMs: [50, 2000],
  lingerMs: 500,
};

export const LIMIT_NAMES: readonly string[] = [
  ...Object.keys(DEFAULT_LIMITS),
  "messageBytes",
  "repeatBytes",
];

/** For nodes that send their whole state. It must fit in a log record, which is at most 256 MiB. */
export const LONG_MESSAGES: Partial<Limits> = { messageBytes: 250 * MiB };

/** One UTF-16 unit takes at most this many bytes in UTF-8. */
const MAX_BYTES_PER_UNIT = 3;

/** Returns a request limit that fits `units` UTF-16 units of text, up to the size of one frame. */
export const limitsForText = (units: number): Pick<Limits, "requestBytes"> => ({
  requestBytes: Math.min(
    DEFAULT_LIMITS.frameBytes,
    Math.max(DEFAULT_LIMITS.requestBytes, MAX_BYTES_PER_UNIT * units + DEFAULT_LIMITS.helloBytes),
  ),
});
