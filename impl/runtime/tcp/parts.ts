// A message that is too long for a frame goes as frames of type `part`, and a last one of type `message`.
import { encodeFrame } from "./frame.ts";
import { Malformed } from "./malformed.ts";

/** The frames in one buffer: they are queued, sent or lost together. */
export const encodeMultipart = (payload: Uint8Array, frameBytes: number): Buffer => {
  const frames: Buffer[] = [];
  for (let at = 0; at < payload.length; at += frameBytes)
    frames.push(
      encodeFrame(
        at + frameBytes < payload.length ? "part" : "message",
        payload.subarray(at, at + frameBytes),
      ),
    );
  return Buffer.concat(frames);
};

/** What one connection has received of a message. */
export class MultipartAssembler {
  readonly #most: number;
  #room = Buffer.alloc(0);
  #bytes = 0;

  constructor(mostBytes: number) {
    this.#most = mostBytes;
  }

  add(part: Uint8Array): void {
    const bytes = this.#bytes + part.length;
    if (bytes > this.#most)
      throw new Malformed(`a message has ${bytes} bytes or more; here the most is ${this.#most}`);
    if (bytes > this.#room.length)
      this.#room = Buffer.concat([this.#room], Math.min(2 * bytes, this.#most));
    this.#room.set(part, this.#bytes);
    this.#bytes = bytes;
  }

  /** The whole payload, of which this is the end. */
  end(last: Uint8Array): Uint8Array {
    if (this.#bytes === 0) return last;
    this.add(last);
    const whole = this.#room.subarray(0, this.#bytes);
    [this.#room, this.#bytes] = [Buffer.alloc(0), 0];
    return whole;
  }
}
