// Earlier releases wrote logs and messages with @msgpack/msgpack. Our own `pack` and `unpack` must
// stay compatible with it. Their second argument limits the nesting depth.
import { decode, encode } from "@msgpack/msgpack";
import fc from "fast-check";
import { expect, test } from "vitest";
import { DecodeError, EncodeError, pack, unpack } from "../../../impl/runtime/msgpack.ts";

const MAX_DEPTH = 8;
/** Space that `pack` leaves free before the value. */
const HEADER_BYTES = 3;

const around = (powers: readonly number[]) =>
  powers.flatMap((power) => [2 ** power - 1, 2 ** power, 2 ** power + 1]);

// Values around the sizes at which the encoding changes.
const edges = [
  ...around([1, 5, 7, 8, 15, 16, 31, 32, 53]).flatMap((number) => [number, -number]),
  ...around([4, 5, 7, 8, 14, 16, 17]).flatMap((length) => ["x".repeat(length), "é".repeat(length)]),
  ...around([4, 16]).map((length) => Array.from({ length }, () => 1)),
  ...around([4]).map((length) =>
    Object.fromEntries(Array.from({ length }, (_, i) => [`k${i}`, i])),
  ),
  // These strings collide in the string cache.
  ["axbxc", "aybxc", "axbyc", "axbxc"],
];

test("pack matches @msgpack/msgpack, does not overwrite earlier output, and round-trips", () => {
  const any = fc.oneof(fc.jsonValue({ maxDepth: 4, stringUnit: "binary" }), fc.maxSafeInteger());
  const values = [...edges, ...fc.sample(any, 500)].filter(
    (value) => !JSON.stringify(value).includes("__proto__"),
  );
  const all = values.map((value) => {
    // A call that fails halfway must not affect the next one.
    expect(() => pack(["begun", Number.NaN], MAX_DEPTH)).toThrow(EncodeError);
    return pack(value, MAX_DEPTH, HEADER_BYTES).subarray(HEADER_BYTES);
  });
  expect(values.filter((value, i) => !all[i].equals(encode(value)))).toEqual([]);
  expect(
    values.filter(
      (value, i) => JSON.stringify(unpack(all[i], MAX_DEPTH)) !== JSON.stringify(value),
    ),
  ).toEqual([]);
});

test("unpack agrees with @msgpack/msgpack on every input that it accepts", () => {
  const heads = new Set<number>();
  for (let head = 0; head < 256; head++)
    for (const length of [0, 1, 2, 4, 8])
      for (const fill of [0, 1, 0x9c]) {
        const bytes = Buffer.alloc(1 + length, fill).fill(head, 0, 1);
        try {
          expect(unpack(bytes, MAX_DEPTH)).toEqual(decode(bytes));
          heads.add(head);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
      }
  // The accepted inputs include floats, 64-bit integers, and strings, arrays and maps with 32-bit
  // lengths.
  expect([...heads]).toEqual(expect.arrayContaining([0xca, 0xcb, 0xcf, 0xd3, 0xdb, 0xdd, 0xdf]));
});

test("strings round-trip for any length and last character, across buffer boundaries", () => {
  for (let length = 28; length < 260; length++) {
    for (const text of ["a", "é", "€", "😀"].map((last) => "x".repeat(length) + last))
      expect(unpack(pack(text, 0), 0)).toBe(text);
    expect(() => pack(`${"x".repeat(length)}\ud800`, 0)).toThrow("surrogate");
  }
});
