import { describe, expect, test } from "vitest";
import type { Command, Message, Result } from "../../../../impl/replication/quorum-store/schema.ts";
import {
  isCommand,
  isMessage,
  isResult,
} from "../../../../impl/replication/quorum-store/validation.ts";
import { copy, op, parseVersion } from "./test-node.ts";

const sampleCopy = copy("x", "1:a.1.1");
const messages: Message[] = [
  { type: "Ask", op: op(1), key: "k" },
  { type: "Answer", op: op(1), copy: sampleCopy },
  { type: "Answer", op: op(1), copy: null },
  { type: "Store", op: op(1), key: "k", copy: sampleCopy },
  { type: "Ask", op: op(1), key: "k", claim: parseVersion("2:a.1.1") },
  { type: "Answer", op: op(1), copy: null, promised: parseVersion("2:a.1.1"), outbid: "store" },
  { type: "Store", op: op(1), key: "k", copy: { ...sampleCopy, value: "", deleted: true } },
  { type: "List", after: "k", range: { op: op(1), prefix: "k" } },
  { type: "Stored", op: op(1) },
  { type: "Repair", key: "k", copy: sampleCopy },
  { type: "List", after: null },
  { type: "List", after: "k" },
  {
    type: "Versions",
    after: null,
    versions: [{ key: "k", version: parseVersion("1:a.1.1") }],
    more: false,
  },
  { type: "Pull", keys: ["k"] },
  {
    type: "Copies",
    copies: [
      { key: "k", copy: sampleCopy },
      { key: "l", copy: null },
    ],
  },
];
const commands: Command[] = [
  { type: "put", key: "k", value: "x" },
  { type: "put", key: "k", value: "x", w: 1, r: 2 },
  { type: "delete", key: "k", w: 1 },
  { type: "cas", key: "k", expected: null, value: "x" },
  { type: "cas", key: "k", expected: "x", value: null },
  { type: "list", prefix: "k", after: "k1", most: 3 },
  { type: "get", key: "k" },
  { type: "get", key: "k", r: 1, w: 2, writeBack: false, readRepair: true },
];

/** Returns copies of the value in which one field, at any depth, is missing or mistyped. */
const listCorruptions = (value: unknown): unknown[] => {
  if (typeof value !== "object" || value === null) return [Symbol("another type")];
  const without = Array.isArray(value)
    ? []
    : Object.keys(value).map((key) => ({ ...value, [key]: undefined }));
  const inside = Object.entries(value).flatMap(([key, field]) =>
    listCorruptions(field).map((corrupted) =>
      Array.isArray(value) ? value.with(Number(key), corrupted) : { ...value, [key]: corrupted },
    ),
  );
  return [...without, ...inside, 7];
};

const omitsOptionalField = (corrupted: unknown, optional: ReadonlySet<string>): boolean =>
  Object.entries(Object(corrupted)).some(
    ([key, value]) =>
      (optional.has(key) && value === undefined) ||
      (typeof value === "object" && omitsOptionalField(value, optional)),
  );

describe("isMessage", () => {
  test.each(messages)("accepts $type", (message) => expect(isMessage(message)).toBe(true));
  test.each(messages)("rejects $type with a missing or mistyped field", (message) => {
    const optional = new Set(["claim", "promised", "outbid", "deleted", "range"]);
    const invalid = listCorruptions(message).filter(
      (corrupted) => !omitsOptionalField(corrupted, optional),
    );
    expect(invalid.length).toBeGreaterThan(3);
    expect(invalid.filter(isMessage)).toEqual([]);
  });
  test.each([-1, 0.5, 2 ** 53, "1"])("rejects the operation number %j", (number) => {
    expect(isMessage({ type: "Stored", op: { start: 1, number } })).toBe(false);
  });
});

describe("isCommand", () => {
  test.each(commands)("accepts %j", (command) => expect(isCommand(command)).toBe(true));
  test.each(commands)("rejects %j with a missing or mistyped field", (command) => {
    const optional = new Set(["w", "r", "writeBack", "readRepair", "prefix", "after", "most"]);
    expect(
      listCorruptions(command).filter(
        (corrupted) => isCommand(corrupted) && !omitsOptionalField(corrupted, optional),
      ),
    ).toEqual([]);
  });
  test.each([null, undefined, "get", [], { type: "erase", key: "k" }])("rejects %j", (value) =>
    expect(isCommand(value)).toBe(false),
  );
});

const results: Result[] = [
  { type: "written", version: parseVersion("1:a.1.1") },
  { type: "value", value: "x", version: parseVersion("1:a.1.1") },
  { type: "value", value: null, version: null },
  { type: "unknown", why: "" },
  { type: "unavailable", why: "" },
  { type: "refused", why: "" },
];

describe("isResult", () => {
  test.each(results)("accepts %j", (result) => expect(isResult(result)).toBe(true));
  test.each(results)("rejects %j with a missing or mistyped field", (result) =>
    expect(listCorruptions(result).filter(isResult)).toEqual([]),
  );
});
