// The decoder splits a TCP stream into frames. A frame has a length (4 bytes), a checksum (4), a
// version (1), a type (1) and a payload. The length covers the last three.
import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import {
  createFrameDecoder,
  encodeFrame,
  type FrameType,
  Malformed,
} from "../../../../impl/runtime/tcp/frame.ts";

const MAX_PAYLOAD_BYTES = 4096;

/** Decodes all frames in the chunks, and copies their payloads. */
const decodeChunks = (chunks: readonly Uint8Array[], max = MAX_PAYLOAD_BYTES) => {
  const decoder = createFrameDecoder(max);
  const frames = chunks.flatMap((chunk) => {
    decoder.push(chunk);
    return [...drainFrames(decoder)];
  });
  return { frames, partial: decoder.partial };
};

function* drainFrames(decoder: ReturnType<typeof createFrameDecoder>) {
  for (let frame = decoder.next(); frame; frame = decoder.next())
    yield { type: frame.type, payload: [...frame.payload] };
}

const type = fc.constantFrom<FrameType>("hello", "refusal", "message", "request", "reply", "beat");
const frame = fc.record({ type, payload: fc.uint8Array({ maxLength: 300 }) });

/** Splits the bytes at these offsets. Equal offsets give an empty chunk. */
const cutAt = (bytes: Buffer, offsets: readonly number[]): Buffer[] => {
  const sorted = [
    0,
    ...offsets.map((offset) => offset % (bytes.length + 1)).sort((a, b) => a - b),
    bytes.length,
  ];
  return sorted.slice(1).map((offset, index) => bytes.subarray(sorted[index], offset));
};

const streamOf = (frames: readonly { type: FrameType; payload: Uint8Array }[]): Buffer =>
  Buffer.concat(frames.map((each) => encodeFrame(each.type, each.payload)));

test("frames round-trip however the stream is split into chunks", () => {
  fc.assert(
    fc.property(
      fc.array(frame, { maxLength: 8 }),
      fc.array(fc.nat(3000), { maxLength: 12 }),
      (frames, offsets) => {
        const expected = frames.map(({ type, payload }) => ({ type, payload: [...payload] }));
        expect(decodeChunks(cutAt(streamOf(frames), offsets))).toEqual({
          frames: expected,
          partial: false,
        });
      },
    ),
    { numRuns: 400 },
  );
});

test("two frames decode when split at any two offsets, or into single bytes", () => {
  const frames = [
    { type: "message" as const, payload: Buffer.from("first") },
    { type: "reply" as const, payload: Buffer.from("second one") },
  ];
  const stream = streamOf(frames);
  const expected = frames.map(({ type, payload }) => ({ type, payload: [...payload] }));
  for (let i = 0; i <= stream.length; i++)
    for (let j = i; j <= stream.length; j++)
      expect(decodeChunks(cutAt(stream, [i, j])).frames).toEqual(expected);
  expect(decodeChunks([...stream].map((byte) => Uint8Array.of(byte))).frames).toEqual(expected);
});

test("a truncated stream yields its complete frames and reports a partial one", () => {
  const stream = streamOf([
    { type: "message", payload: Buffer.from("first") },
    { type: "message", payload: Buffer.from("second") },
  ]);
  const first = encodeFrame("message", Buffer.from("first")).length;
  for (let length = 0; length < stream.length; length++) {
    const { frames, partial } = decodeChunks([stream.subarray(0, length)]);
    expect(frames).toHaveLength(length < first ? 0 : 1);
    expect(partial).toBe(length !== 0 && length !== first);
  }
});

test("a flipped bit is detected, or leaves the frame incomplete", () => {
  const good = encodeFrame("message", Buffer.from("promised"));
  for (let bit = 0; bit < good.length * 8; bit++) {
    const bad = Buffer.from(good);
    bad[bit >> 3] ^= 1 << (bit & 7);
    const frames = () => decodeChunks([bad]).frames;
    try {
      expect(frames()).toEqual([]);
      // Only a flip in the length can leave the decoder waiting for more bytes.
      expect(bit).toBeLessThan(32);
    } catch (error) {
      expect(error).toBeInstanceOf(Malformed);
    }
  }
});

describe("frame validation", () => {
  const header = (length: number, ...more: number[]) => {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(length);
    return Buffer.concat([bytes, Buffer.from(more)]);
  };
  const unknown = encodeFrame("beat", new Uint8Array());
  test.each([
    [
      "a length too small for version and type",
      header(1),
      "a frame has length 1; the minimum is 2",
    ],
    [
      "a length above the limit, from four bytes",
      header(MAX_PAYLOAD_BYTES + 3),
      "payload of 4097 bytes; here the most is 4096",
    ],
    ["the longest length there is", header(0xffffffff), "here the most is 4096"],
    [
      "another version, before the rest has come",
      header(100, 0, 0, 0, 0, 9),
      "a frame has version 9; this side supports version 1",
    ],
    ["text of another protocol", Buffer.from("GET / HTTP/1.1\r\n\r\n"), "here the most is 4096"],
    [
      "a checksum of other bytes",
      Buffer.concat([unknown.subarray(0, 9), Buffer.of(3)]),
      "checksum",
    ],
  ])("rejects %s", (_, bytes, reason) => {
    expect(() => decodeChunks([bytes])).toThrow(Malformed);
    expect(() => decodeChunks([bytes])).toThrow(reason);
  });

  test("accepts a payload of exactly the limit", () => {
    const long = encodeFrame("message", new Uint8Array(MAX_PAYLOAD_BYTES));
    expect(decodeChunks([long]).frames).toHaveLength(1);
  });

  test("applies a raised limit to the following frames", () => {
    const decoder = createFrameDecoder(4);
    const long = encodeFrame("message", new Uint8Array(5));
    decoder.push(Buffer.concat([encodeFrame("hello", new Uint8Array(4)), long]));
    expect(decoder.next()?.type).toBe("hello");
    decoder.allow(5);
    expect(decoder.next()?.type).toBe("message");
  });
});

test("a long frame that arrives byte by byte is decoded with a linear amount of copying", () => {
  const length = 1 << 15;
  const stream = encodeFrame("message", new Uint8Array(length));
  const decoder = createFrameDecoder(length);
  const copy = vi.spyOn(Buffer.prototype, "copy");
  for (let at = 0; at < stream.length; at++) decoder.push(stream.subarray(at, at + 1));
  const copiedBytes = copy.mock.results.reduce((sum, { value }) => sum + value, 0);
  copy.mockRestore();

  expect(decoder.next()?.payload.length).toBe(length);
  expect(decoder.partial).toBe(false);
  // The buffer doubles, so the copies add up to between one and two times the stream.
  expect(copiedBytes).toBeGreaterThanOrEqual(length);
  expect(copiedBytes).toBeLessThan(2 * stream.length);
});
