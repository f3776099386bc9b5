// Earlier releases wrote logs and messages with @msgpack/msgpack.
import { decode, encode } from "@msgpack/msgpack";
import fc from "fast-check";
import { expect, test } from "vitest";
import { DecodeError, EncodeError, pack, unpack } from "../../../impl/runtime/msgpack.ts";

const around = (powers: readonly number[]) =>
  powers.flatMap((power) => [2 ** power - 1, 2 ** power, 2 ** power + 1]);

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
    expect(() => pack(["begun", Number.NaN], 8)).toThrow(EncodeError);
    return pack(value, 8, 3).subarray(3);
  });
  expect(values.filter((value, i) => !all[i].equals(encode(value)))).toEqual([]);
  expect(
    values.filter((value, i) => JSON.stringify(unpack(all[i], 8)) !== JSON.stringify(value)),
  ).toEqual([]);
});

test("unpack agrees with @msgpack/msgpack on every input that it accepts", () => {
  const heads = new Set<number>();
  for (let head = 0; head < 256; head++)
    for (const length of [0, 1, 2, 4, 8])
      for (const fill of [0, 1, 0x9c]) {
        const bytes = Buffer.alloc(1 + length, fill).fill(head, 0, 1);
        try {
          expect(unpack(bytes, 8)).toEqual(decode(bytes));
          heads.add(head);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
      }
  expect([...heads]).toEqual(expect.arrayContaining([0xca, 0xcb, 0xcf, 0xd3, 0xdb, 0xdd, 0xdf]));
});

test("strings round-trip for any length and last character, across buffer boundaries", () => {
  for (let length = 28; length < 260; length++) {
    for (const text of ["a", "é", "€", "😀"].map((last) => "x".repeat(length) + last))
      expect(unpack(pack(text, 0), 0)).toBe(text);
    expect(() => pack(`${"x".repeat(length)}\ud800`, 0)).toThrow("surrogate");
  }
});
