import type { Socket } from "node:net";
import { createFrameDecoder, encodeFrame, type Frame, Malformed } from "./frame.ts";
import type { Limits } from "./limits.ts";
import { encodeRefusal, type Refusal, type RefusalCode } from "./refusal.ts";
import { describeSocketError } from "./tls.ts";

/** Frames over one socket, for either side of it. */
export interface Connection {
  /** False when the socket's buffer is full: `drained` follows. */
  write(frame: Buffer): boolean;
  /** The hello is accepted: from now on payloads may be as long as this, and silence counts. */
  greeted(payloadBytes: number): void;
  /** Tells the other side why, and closes. */
  refuse(refusal: Refusal): void;
  /** What was written still leaves; nothing more is read. */
  close(why: string): void;
  /** Reads nothing until `resume`. */
  pause(): void;
  resume(): void;
  /** Bytes that were written and have not left. */
  readonly unsent: number;
  readonly remote: string;
  /** When the last bytes came, by `performance.now`. */
  readonly heardAt: number;
}

export interface ConnectionEvents {
  /** It may throw `Malformed`, by which the connection is refused. */
  frame(frame: Frame): void;
  drained?(): void;
  /** A beat that says more than that the other side lives. */
  beat?(payload: Uint8Array): void;
  /** Once, at the very end. */
  closed(why: string): void;
}

const HEARTBEAT = encodeFrame("beat", new Uint8Array());

/** Bytes that leave without waiting for the end of the turn, so that the other side can begin meanwhile. */
const FLUSH_BUFFERED_BYTES = 2 ** 14;
/** So does one frame of this length, ahead of this node's own write to its disk. */
const FLUSH_FRAME_BYTES = 2 ** 12;

/** The hello counts from now. */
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
  // What is written in one turn of the event loop, whichever sockets it answers, leaves by one call.
  let gathered: Buffer[] = [];
  let gatheredBytes = 0;
  // Beats since the connection began, since the last byte, and since a frame began that has not ended.
  let [age, silent, unfinished] = [0, 0, 0];
  let heardAt = performance.now();

  const write = (frame: Buffer): boolean => {
    if (phase === "closing") return false;
    wrote = true;
    if (gathered.push(frame) === 1) setImmediate(flush);
    gatheredBytes += frame.length;
    if (gatheredBytes >= FLUSH_BUFFERED_BYTES || frame.length >= FLUSH_FRAME_BYTES) flush();
    return !socket.writableNeedDrain;
  };

  const flush = (): void => {
    if (gathered.length === 0) return;
    const bytes = gathered.length === 1 ? gathered[0] : Buffer.concat(gathered, gatheredBytes);
    gathered = [];
    gatheredBytes = 0;
    if (socket.writable) socket.write(bytes);
  };

  let linger: NodeJS.Timeout | undefined;
  const close = (why: string): void => {
    if (phase === "closing") return;
    phase = "closing";
    reason ??= why;
    // A socket that is closed with bytes unread resets the connection, and the other side may never see what was written last.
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
    silent = 0;
    heardAt = performance.now();
    try {
      decoder.push(chunk);
      for (let frame = decoder.next(); frame; frame = isOpen() ? decoder.next() : undefined) {
        unfinished = 0;
        if (frame.type !== "beat") events.frame(frame);
        else if (frame.payload.length > 0) events.beat?.(frame.payload);
      }
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      refuseAs("malformed", error.message);
    }
  };
  const isOpen = () => phase !== "closing";

  const beat = (): void => {
    if (phase === "closing") return;
    age++;
    if (phase === "open" && !wrote && socket.writableLength === 0) write(HEARTBEAT);
    wrote = false;
    if (paused) return;
    silent++;
    unfinished = decoder.partial ? unfinished + 1 : 0;
    if (phase === "hello" && age >= limits.helloBeats)
      refuseAs("late", `no hello within ${limits.helloBeats * limits.beatMs} ms`);
    else if (unfinished > limits.frameBeats)
      refuseAs("late", `a frame took longer than ${limits.frameBeats * limits.beatMs} ms`);
    else if (phase === "open" && silent > limits.silentBeats) {
      reason = `silent for ${limits.silentBeats * limits.beatMs} ms`;
      socket.destroy();
    }
  };
  const beats = setInterval(beat, limits.beatMs);

  socket.setNoDelay(true);
  socket.on("data", receive);
  socket.on("drain", () => events.drained?.());
  socket.on("end", () => {
    reason ??= decoder.partial
      ? "closed by the other side in the middle of a frame"
      : "closed by the other side";
  });
  socket.on("error", (error: NodeJS.ErrnoException) => {
    reason ??= describeSocketError(error);
  });
  socket.on("close", () => {
    phase = "closing";
    clearInterval(beats);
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
      socket.resume();
    },
    get unsent() {
      return socket.writableLength + gatheredBytes;
    },
    remote,
    get heardAt() {
      return heardAt;
    },
  };
};
