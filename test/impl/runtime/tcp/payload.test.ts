// The payload of a network frame is MessagePack, restricted to values that JSON can express.
import { deepStrictEqual } from "node:assert";
import { ExtData, encode } from "@msgpack/msgpack";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Malformed } from "../../../../impl/runtime/tcp/frame.ts";
import { decodePayload, encodePayload, MAX_DEPTH } from "../../../../impl/runtime/tcp/payload.ts";
import { decodeRecords, encodeRecord } from "../../../../impl/runtime/wal/frame.ts";

const nestedList = (depth: number): unknown => (depth === 0 ? 1 : [nestedList(depth - 1)]);

test("JSON values round-trip, except that a __proto__ key is rejected", () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 6 }), (value) => {
      // Like JSON text, the encoding does not preserve negative zero.
      const text = JSON.stringify(value);
      if (text.includes('"__proto__":'))
        expect(() => encodePayload(JSON.parse(text))).toThrow("__proto__");
      else expect(decodePayload(encodePayload(JSON.parse(text)))).toEqual(JSON.parse(text));
    }),
    { numRuns: 600 },
  );
  expect(decodePayload(encodePayload({ key: "__proto__" }))).toEqual({ key: "__proto__" });
  expect(decodePayload(encodePayload("\ufffd"))).toBe("\ufffd");
});

test("large lists, maps, strings and numbers round-trip, and undefined fields are omitted", () => {
  // MessagePack has several encodings for each type, depending on the size of the value.
  const values = [
    "x".repeat(31),
    "x".repeat(32),
    "é".repeat(200),
    "x".repeat(70_000),
    Array.from({ length: 20 }, (_, i) => i * 1000),
    Array.from({ length: 70_000 }, () => 0),
    Object.fromEntries(Array.from({ length: 70_000 }, (_, i) => [`key${i}`, i])),
    Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`key${i}`, null])),
    [-1, -33, -200, -70_000, -5e9, 255, 65_535, 70_000, 5e9, 2 ** 53 - 1, 0.5, 1e300],
    [[], {}, "", [[]], [{}], { a: [] }],
  ];
  for (const value of values) deepStrictEqual(decodePayload(encodePayload(value)), value);
  expect(decodePayload(encodePayload({ a: 1, b: undefined }))).toEqual({ a: 1 });
});

test("a leading byte order mark is preserved in short and long strings", () => {
  const long = `\ufeff${"é".repeat(200)}`;
  for (const value of ["\ufeffa", long, [long, 1], { a: { [long]: long, b: null } }]) {
    expect(decodePayload(encodePayload(value))).toEqual(value);
    expect(decodeRecords(encodeRecord(value))).toEqual([value]);
  }
});

test("a truncated value or trailing bytes are malformed", () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), fc.nat(), (value, offset) => {
      const bytes = encode(value);
      const truncated = bytes.subarray(0, offset % bytes.length);
      const withTrailingByte = Buffer.concat([bytes, Buffer.of(0xc0)]);
      expect(() => decodePayload(truncated)).toThrow(Malformed);
      expect(() => decodePayload(withTrailingByte)).toThrow(Malformed);
    }),
    { numRuns: 300 },
  );
});

test("random bytes either decode or throw Malformed", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      try {
        decodePayload(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(Malformed);
      }
    }),
    { numRuns: 3_000 },
  );
});

describe("payload validation", () => {
  // The byte 0x91 opens a list of one element.
  const nestedListBytes = (depth: number) =>
    Buffer.concat([Buffer.alloc(depth, 0x91), Buffer.of(1)]);

  // Each row is a description, the payload and the error. The bytes dd, df and db open a list, a
  // map and a string, and are followed by a 32-bit length.
  test.each([
    ["an empty payload", Buffer.of(), "ends before its value"],
    [
      "a list of four billion in five bytes",
      Buffer.from("ddffffffff", "hex"),
      "ends before its value",
    ],
    ["a map of four billion", Buffer.from("dfffffffff", "hex"), "ends before its value"],
    [
      "lists of millions in one another",
      Buffer.from("dd01000000".repeat(50), "hex"),
      "ends before its value",
    ],
    ["a text of four billion", Buffer.from("dbffffffff", "hex"), "ends before its value"],
    ["a million lists in one another", nestedListBytes(1_000_000), "nests deeper than 48"],
    ["half a surrogate pair", encode("\ud800"), "not Unicode"],
    ["half a surrogate pair in a long text", Buffer.from("d906616263eda080", "hex"), "not Unicode"],
    ["NaN", encode(Number.NaN), "not finite"],
    ["minus infinity", encode(Number.NEGATIVE_INFINITY), "not finite"],
    ["infinity in four bytes", Buffer.from("ca7f800000", "hex"), "not finite"],
    ["bytes", encode(new Uint8Array(3)), "JSON cannot say"],
    ["a date", encode(new Date(0)), "JSON cannot say"],
    ["an extension", encode(new ExtData(7, new Uint8Array(20))), "JSON cannot say"],
    ["the code that is never used", Buffer.of(0xc1), "JSON cannot say"],
    ["a key that is a number", Buffer.of(0x81, 1, 1), "a key that is no text"],
    [
      "a second key that is a list",
      Buffer.of(0x82, 0xa1, 0x61, 1, 0x90, 1),
      "a key that is no text",
    ],
    ["a key that would reach prototypes", encode(JSON.parse('{"__proto__": 1}')), "__proto__"],
  ])("decodePayload rejects %s", (_, bytes, reason) => {
    expect(() => decodePayload(bytes)).toThrow(Malformed);
    expect(() => decodePayload(bytes)).toThrow(reason);
  });

  test.each([MAX_DEPTH.request, MAX_DEPTH.message])(
    "a nesting depth of %d is accepted, and one more is rejected by both sides",
    (depth) => {
      expect(decodePayload(encodePayload(nestedList(depth), depth), depth)).toEqual(
        nestedList(depth),
      );
      expect(() => encodePayload(nestedList(depth + 1), depth)).toThrow();
      expect(() => decodePayload(nestedListBytes(depth + 1), depth)).toThrow(Malformed);
    },
  );

  test.each([
    "\ud800",
    `${"x".repeat(300)}\udc00`,
    Number.NaN,
    Number.POSITIVE_INFINITY,
    new Date(0),
    Buffer.of(1),
  ])("encodePayload rejects %s", (value) => {
    expect(() => encodePayload({ value })).toThrow(Malformed);
  });
});
