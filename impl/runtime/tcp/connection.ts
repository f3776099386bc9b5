// One socket as a stream of frames, for either end of it. This layer batches writes, sends
// heartbeats, and enforces the timeouts.
import type { Socket } from "node:net";
import { createFrameDecoder, encodeFrame, type Frame, Malformed } from "./frame.ts";
import type { Limits } from "./limits.ts";
import { encodeRefusal, type Refusal, type RefusalCode } from "./refusal.ts";
import { describeSocketError } from "./tls.ts";

export interface Connection {
  /** Returns false if the socket's buffer is full. The `drained` event follows later. */
  write(frame: Buffer): boolean;
  /** Ends the hello phase: raises the payload limit, and starts the timeout for silence. */
  greeted(payloadBytes: number): void;
  /** Sends the refusal and closes. */
  refuse(refusal: Refusal): void;
  /** Stops reading and closes. Frames that were already written are still sent. */
  close(why: string): void;
  /** Reads nothing until `resume`. */
  pause(): void;
  resume(): void;
  /** The number of bytes that are written but not yet sent. */
  readonly unsent: number;
  readonly remote: string;
  /** The `performance.now` time at which the last bytes arrived. */
  readonly heardAt: number;
  /** Whether only a part of a frame has arrived so far. */
  readonly isMidFrame: boolean;
}

export interface ConnectionEvents {
  /** Whether a frame of this size may be read now. If not, reading stops until `onRoom` is called. */
  admit?(payloadBytes: number, onRoom: () => void): boolean;
  /** Receives each frame except heartbeats. Throwing `Malformed` refuses the connection. */
  frame(frame: Frame): void;
  drained?(): void;
  /** Called whenever bytes arrive, also those of a heartbeat. */
  heard?(): void;
  /** Receives a heartbeat that has a payload. */
  beat?(payload: Uint8Array): void;
  /** Called once, as the last event. */
  closed(why: string): void;
}

const HEARTBEAT = encodeFrame("beat", new Uint8Array());

/** Output of this size is flushed before the turn ends, so the other side can start on it. */
const FLUSH_BUFFERED_BYTES = 2 ** 14;
/** A single frame of this size is flushed at once too, ahead of this node's own disk write. */
const FLUSH_FRAME_BYTES = 2 ** 12;

/** This many bytes restart the timeout of a frame, so that a large one can cross a slow link. */
const MIN_PROGRESS_BYTES = 2 ** 15;

/** The timeout for the hello starts now. */
export const createConnection = (
  socket: Socket,
  limits: Limits,
  events: ConnectionEvents,
): Connection => {
  const decoder = createFrameDecoder(limits.helloBytes);
  const remote = `${socket.remoteAddress ?? "?"}:${socket.remotePort ?? "?"}`;
  let phase: "hello" | "open" | "closing" = "hello";
  let reason: string | undefined;
  let [paused, wrote] = [false, false];
  let awaitsRoom = false;
  // All frames written in one turn of the event loop go out in one system call.
  let buffered: Buffer[] = [];
  let bufferedBytes = 0;
  // Counted in beats: the connection's age, the silence, and the age of an incomplete frame.
  let [ageBeats, silentBeats, partialBeats] = [0, 0, 0];
  let progressBytes = 0;
  let heardAt = performance.now();

  const write = (frame: Buffer): boolean => {
    if (phase === "closing") return false;
    wrote = true;
    if (buffered.push(frame) === 1) setImmediate(flush);
    bufferedBytes += frame.length;
    if (bufferedBytes >= FLUSH_BUFFERED_BYTES || frame.length >= FLUSH_FRAME_BYTES) flush();
    return !socket.writableNeedDrain;
  };

  const flush = (): void => {
    if (buffered.length === 0) return;
    const bytes = buffered.length === 1 ? buffered[0] : Buffer.concat(buffered, bufferedBytes);
    buffered = [];
    bufferedBytes = 0;
    if (socket.writable) socket.write(bytes);
  };

  let linger: NodeJS.Timeout | undefined;
  const close = (why: string): void => {
    if (phase === "closing") return;
    phase = "closing";
    reason ??= why;
    // Keep draining. Closing with unread bytes resets the connection, which can lose the last
    // frames.
    socket.resume();
    flush();
    socket.end();
    linger = setTimeout(() => socket.destroy(), limits.lingerMs);
  };

  const refuse = (refusal: Refusal): void => {
    write(encodeFrame("refusal", encodeRefusal(refusal)));
    close(refusal.why);
  };
  const refuseAs = (code: RefusalCode, why: string) => refuse({ code, why });

  const receive = (chunk: Buffer): void => {
    if (phase === "closing") return;
    silentBeats = 0;
    progressBytes += chunk.length;
    if (progressBytes >= MIN_PROGRESS_BYTES) [progressBytes, partialBeats] = [0, 0];
    heardAt = performance.now();
    events.heard?.();
    decoder.push(chunk);
    readFrames();
  };

  const nextFrame = (): Frame | undefined => {
    if (phase === "closing" || !decoder.partial) return undefined;
    awaitsRoom = events.admit?.(decoder.nextPayloadBytes, onRoom) === false;
    if (!awaitsRoom) return decoder.next();
    socket.pause();
    return undefined;
  };

  const onRoom = (): void => {
    readFrames();
    if (!paused && !awaitsRoom) socket.resume();
  };

  const readFrames = (): void => {
    try {
      for (let frame = nextFrame(); frame; frame = nextFrame()) {
        partialBeats = 0;
        if (frame.type !== "beat") events.frame(frame);
        else if (frame.payload.length > 0) events.beat?.(frame.payload);
      }
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      refuseAs("malformed", error.message);
    }
  };

  const beat = (): void => {
    if (phase === "closing") return;
    ageBeats++;
    if (phase === "open" && !wrote && socket.writableLength === 0) write(HEARTBEAT);
    wrote = false;
    if (paused || awaitsRoom) return;
    silentBeats++;
    partialBeats = decoder.partial ? partialBeats + 1 : 0;
    if (phase === "hello" && ageBeats >= limits.helloBeats)
      refuseAs("late", `no hello within ${limits.helloBeats * limits.beatMs} ms`);
    else if (partialBeats > limits.frameBeats)
      refuseAs("late", `a frame took longer than ${limits.frameBeats * limits.beatMs} ms`);
    else if (phase === "open" && silentBeats > limits.silentBeats) {
      reason = `silent for ${limits.silentBeats * limits.beatMs} ms`;
      socket.destroy();
    }
  };
  const beatTimer = setInterval(beat, limits.beatMs);

  socket.setNoDelay(true);
  socket.on("data", receive);
  socket.on("drain", () => events.drained?.());
  socket.on("end", () => {
    if (decoder.partial) reason ??= "closed by the other side in the middle of a frame";
    // A node with certificates hangs up on a hello in plain text, without a byte of reply.
    const mayNeedTls =
      socket.bytesRead === 0 && socket.bytesWritten > 0 && !("encrypted" in socket);
    reason ??= `closed by the other side${mayNeedTls ? ", which may require a TLS certificate" : ""}`;
  });
  socket.on("error", (error: NodeJS.ErrnoException) => {
    reason ??= describeSocketError(error);
  });
  socket.on("close", () => {
    phase = "closing";
    clearInterval(beatTimer);
    clearTimeout(linger);
    events.closed(reason ?? "closed");
  });

  return {
    write,
    refuse,
    close,
    greeted: (payloadBytes) => {
      if (phase === "closing") return;
      phase = "open";
      decoder.allow(payloadBytes);
    },
    pause: () => {
      if (phase === "closing") return;
      paused = true;
      socket.pause();
    },
    resume: () => {
      paused = false;
      if (!awaitsRoom) socket.resume();
    },
    get unsent() {
      return socket.writableLength + bufferedBytes;
    },
    remote,
    get heardAt() {
      return heardAt;
    },
    get isMidFrame() {
      return decoder.partial;
    },
  };
};
