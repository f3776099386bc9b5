// Earlier releases wrote logs and messages with @msgpack/msgpack. Our own `pack` and `unpack` must
// stay compatible with it. Their second argument limits the nesting depth.
import { decode, encode } from "@msgpack/msgpack";
import fc from "fast-check";
import { expect, test } from "vitest";
import { DecodeError, EncodeError, pack, unpack } from "../../../impl/runtime/msgpack.ts";
import { anyCharacter } from "../../support/any-character.ts";

const MAX_DEPTH = 8;
/** Space that `pack` leaves free before the value. */
const HEADER_BYTES = 3;

const aroundPowersOfTwo = (powers: readonly number[]) =>
  powers.flatMap((power) => [2 ** power - 1, 2 ** power, 2 ** power + 1]);

// Values around the sizes at which the encoding changes.
const edges = [
  ...aroundPowersOfTwo([1, 5, 7, 8, 15, 16, 31, 32, 53]).flatMap((number) => [number, -number]),
  ...aroundPowersOfTwo([4, 5, 7, 8, 14, 16, 17]).flatMap((length) => [
    "x".repeat(length),
    "é".repeat(length),
  ]),
  ...aroundPowersOfTwo([4, 16]).map((length) => Array.from({ length }, () => 1)),
  ...aroundPowersOfTwo([4]).map((length) =>
    Object.fromEntries(Array.from({ length }, (_, i) => [`k${i}`, i])),
  ),
  // These strings collide in the string cache.
  ["axbxc", "aybxc", "axbyc", "axbxc"],
];

test("pack matches @msgpack/msgpack, does not overwrite earlier output, and round-trips", () => {
  const anyValue = fc.oneof(
    fc.jsonValue({ maxDepth: 4, stringUnit: anyCharacter }),
    fc.maxSafeInteger(),
  );
  const values = [...edges, ...fc.sample(anyValue, 500)].filter(
    (value) => !JSON.stringify(value).includes("__proto__"),
  );
  const packed = values.map((value) => {
    // A call that fails halfway must not affect the next one.
    expect(() => pack(["begun", Number.NaN], MAX_DEPTH)).toThrow(EncodeError);
    return pack(value, MAX_DEPTH, HEADER_BYTES).subarray(HEADER_BYTES);
  });

  const encodedDifferently = values.filter((value, i) => !packed[i].equals(encode(value)));
  expect(encodedDifferently).toEqual([]);

  const unpacked = packed.map((bytes) => unpack(bytes, MAX_DEPTH));
  const changed = values.filter(
    (value, i) => JSON.stringify(unpacked[i]) !== JSON.stringify(value),
  );
  expect(changed).toEqual([]);
});

test("unpack agrees with @msgpack/msgpack on every input that it accepts", () => {
  // The first byte gives a value's type. Try each one, followed by various filler bytes.
  const acceptedTypes = new Set<number>();
  for (let typeByte = 0; typeByte < 256; typeByte++)
    for (const length of [0, 1, 2, 4, 8])
      for (const fill of [0, 1, 0x9c]) {
        const bytes = Buffer.alloc(1 + length, fill).fill(typeByte, 0, 1);
        try {
          expect(unpack(bytes, MAX_DEPTH)).toEqual(decode(bytes));
          acceptedTypes.add(typeByte);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
      }
  // The accepted inputs include floats, 64-bit integers, and strings, arrays and maps with 32-bit
  // lengths.
  expect([...acceptedTypes]).toEqual(
    expect.arrayContaining([0xca, 0xcb, 0xcf, 0xd3, 0xdb, 0xdd, 0xdf]),
  );
});

test("strings round-trip for any length and last character, across buffer boundaries", () => {
  for (let length = 28; length < 260; length++) {
    for (const text of ["a", "é", "€", "😀"].map((last) => "x".repeat(length) + last))
      expect(unpack(pack(text, 0), 0)).toBe(text);
    expect(() => pack(`${"x".repeat(length)}\ud800`, 0)).toThrow("surrogate");
  }
});
