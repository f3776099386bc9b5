// Calls the key-value state machine directly, without a cluster. `now` is a command's time in
// milliseconds. `run` and `read` execute Redis commands (`calls`), as one transaction if `whole` is
// set. `watched` has the [key, version] pairs of WATCH, and `store.held` the stored entries.
import { expect, test } from "vitest";
import { bytesToText, textToBytes } from "../../../../impl/storage/key-value/binary-text.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Store } from "../../../../impl/storage/key-value/store.ts";

const { put, get, delete: remove, cas, list, run, read } = keyValue.apply;
const ask = { calls: [["GET", "a"]], whole: false };
const all = { type: "list", prefix: "", after: "", most: 100 } as const;
const putKey = (store: Store, key: string, options: object = {}) =>
  put(store, { type: "put", key, value: "v", ...options });

test("keys expire by the log's time, which never goes backwards", () => {
  const store = keyValue.initial();
  expect(putKey(store, "a", { ttl: 50, now: 1_000 })).toEqual({
    type: "value",
    value: "v",
    version: 1,
    expires: 1_050,
  });
  putKey(store, "b", { now: 1_049 });
  expect(get(store, { type: "get", key: "a", now: 0 })).toMatchObject({ value: "v" });
  expect(get(store, { type: "get", key: "a", now: 1_050 })).toEqual({
    type: "value",
    value: null,
    version: 0,
  });
  // A read changes nothing. Only the log can say that the key is gone.
  expect(read(store, { type: "read", ...ask, now: 1_050 })).toEqual({ type: "expired" });
  expect(Object.keys(store.held)).toEqual(["a", "b"]);
  expect(run(store, { type: "run", ...ask, watched: [], now: 1_050 })).toEqual({
    type: "replies",
    replies: [null],
  });
  expect(Object.keys(store.held)).toEqual(["b"]);
  expect(read(store, { type: "read", ...ask, now: 0 })).toEqual({
    type: "replies",
    replies: [null],
  });
  // A clock that is behind does not give a key more time.
  expect(putKey(store, "c", { ttl: 1, now: 7 })).toMatchObject({ expires: 1_051 });
});

test("a time beyond 2^53 ms that an earlier release logged and rejected is rejected again", () => {
  const store = keyValue.initial();
  const calls = [["SET", "a", "1", "PXAT", "9223372036854775807"]];
  const entry = { type: "run", calls, whole: false, now: 1_000 } as const;
  expect(run(store, { ...entry, calls, watched: [] })).toMatchObject({
    replies: [{ error: "ERR invalid expire time in 'set' command" }],
  });
  expect(run(store, { ...entry, calls, watched: [], wideTimes: true })).toMatchObject({
    replies: [{ status: "OK" }],
  });
  const restored: Store = JSON.parse(JSON.stringify(store));
  expect(
    read(restored, { type: "read", calls: [["PEXPIRETIME", "a"]], whole: false, now: 2_000 }),
  ).toMatchObject({
    replies: [{ integer: "9223372036854775807" }],
  });
  expect(get(restored, { type: "get", key: "a", now: 2_000 })).toMatchObject({
    value: "1",
    expires: Number.MAX_SAFE_INTEGER,
  });
});

test("list pages through keys in order while they change", () => {
  const store = keyValue.initial();
  for (const key of ["b2", "a", "b1", "c", "b3"]) putKey(store, key);
  expect(list(store, { ...all, prefix: "b", most: 2 })).toEqual({
    type: "keys",
    keys: ["b1", "b2"],
  });
  remove(store, { type: "delete", key: "b3" });
  putKey(store, "b4");
  putKey(store, "b22");
  expect(list(store, { ...all, prefix: "b", after: "b2" })).toEqual({
    type: "keys",
    keys: ["b22", "b4"],
  });
  expect(list(store, { ...all, prefix: "b", after: "c" })).toEqual({ type: "keys", keys: [] });
  expect(list(store, { ...all, after: "b22" })).toEqual({ type: "keys", keys: ["b4", "c"] });
});

test("a snapshot from before key expiry existed is readable", () => {
  const store: Store = {
    held: { a: { value: "1", version: 3 }, constructor: { value: "2", version: 4 } },
    version: 4,
  } as never;
  expect(get(store, { type: "get", key: "a", now: 5 })).toEqual({
    type: "value",
    value: "1",
    version: 3,
  });
  expect(get(store, { type: "get", key: "toString" })).toEqual({
    type: "value",
    value: null,
    version: 0,
  });
  expect(cas(store, { type: "cas", key: "a", expected: "1", value: null })).toEqual({
    type: "value",
    value: null,
    version: 5,
  });
  expect(remove(store, { type: "delete", key: "a" })).toEqual({
    type: "value",
    value: null,
    version: 6,
  });
  expect(list(store, all)).toEqual({ type: "keys", keys: ["constructor"] });
});

test("watches of missing keys are eventually evicted, which fails their transactions", () => {
  const store = keyValue.initial();
  const ask = (watching: string[], watched: [string, number][] = []) =>
    run(store, { type: "run", whole: true, calls: [["WATCH", "constructor"]], watching, watched });
  const others = (from: number) => Array.from({ length: 10_000 }, (_, i) => `k${from + i}`);
  expect(ask(["constructor"])).toMatchObject({ replies: [[1]] });
  expect(ask(others(0), [["constructor", 1]]).type).toBe("replies");
  expect(ask(others(10_000), [["constructor", 1]]).type).toBe("changed");
});

test("a transaction whose watched key has changed does nothing", () => {
  const store = keyValue.initial();
  putKey(store, "a");
  const calls = ["SET b 1", "INCR b", "INCR a"].map((line) => line.split(" "));
  const exec = (watched: [string, number][]) =>
    run(store, { type: "run", whole: true, calls, watched });
  expect(exec([["a", 0]])).toEqual({ type: "changed" });
  expect(store.version).toBe(1);
  const unchanged: [string, number][] = [
    ["a", 1],
    ["b", 0],
  ];
  expect(exec(unchanged)).toEqual({
    type: "replies",
    replies: [{ status: "OK" }, 2, { error: "ERR value is not an integer or out of range" }],
  });
});

test("a read rejects commands that write", () => {
  const store = keyValue.initial();
  expect(read(store, { type: "read", whole: false, calls: [["SET", "a", "1"]] })).toEqual({
    type: "replies",
    replies: [{ error: "ERR 'SET' does not only read" }],
  });
  expect(store.version).toBe(0);
});

test("calls whose replies would be too long are left for another request, except in a transaction", () => {
  const store = keyValue.initial();
  putKey(store, "a", { value: "x".repeat(500_000) });
  const calls = Array.from({ length: 12 }, () => ["GET", "a"]);
  const replies = (whole: boolean) => {
    const answer = read(store, { type: "read", calls, whole });
    return answer.type === "replies" ? answer.replies.map((reply) => typeof reply) : answer;
  };
  expect(replies(false)).toEqual(Array.from({ length: 9 }, () => "string"));
  // A transaction cannot be split, so the replies beyond the limit are error objects.
  expect(replies(true)).toEqual([
    ...Array.from({ length: 8 }, () => "string"),
    ...Array.from({ length: 4 }, () => "object"),
  ]);
});

test("arbitrary bytes round-trip through text", () => {
  for (const bytes of [
    "",
    "é",
    "__proto__",
    "\uffff",
    "\ufeff",
    Buffer.from([0xff, 0]),
    Buffer.from([0xc3]),
  ].map((one) => Buffer.from(one)))
    expect(textToBytes(bytesToText(bytes))).toEqual(bytes);
  expect(bytesToText(Buffer.from("é"))).toBe("é");
});

test("__proto__ is a valid key", () => {
  const store = keyValue.initial();
  putKey(store, "__proto__");
  expect(get(store, { type: "get", key: "__proto__" })).toMatchObject({ value: "v" });
  expect(Object.keys(JSON.parse(JSON.stringify(store.held)))).toHaveLength(1);
});

test("edge cases of Redis commands get the expected replies", () => {
  const lastReply = (...lines: string[]) => {
    const calls = lines.map((line) => line.split(" "));
    const answer = run(keyValue.initial(), {
      type: "run",
      whole: true,
      calls,
      watched: [],
      now: 1_400,
    });
    return answer.type === "replies" ? answer.replies.at(-1) : answer;
  };
  expect(lastReply("SET a 1 EX 5 GET EX 7", "PTTL a")).toBe(7_000);
  expect(lastReply("SET a 1 EX 5 PX 7")).toEqual({ error: "ERR syntax error" });
  expect(lastReply("SET a 1 PX 9100", "EXPIRETIME a")).toBe(11);
  expect(lastReply(`DECRBY a ${-(2n ** 63n)}`)).toEqual({ error: "ERR decrement would overflow" });
  expect(lastReply(`SET a ${2n ** 63n - 2n}`, "INCR a")).toEqual({
    integer: String(2n ** 63n - 1n),
  });
  expect(lastReply("SET a 007", "INCR a")).toEqual({
    error: "ERR value is not an integer or out of range",
  });
  expect(lastReply("SET lock mine", "DELIFEQ lock other")).toBe(0);
  expect(lastReply("SET lock mine", "DELEX lock IFEQ mine")).toBe(1);
  expect(lastReply("SET lock mine", "SET lock next IFEQ other")).toBeNull();
  expect(lastReply("SET lock mine", "SET lock next IFEQ mine PX 5 GET")).toBe("mine");
  expect(lastReply(`SET a ${"é".repeat(262_145)}`)).toEqual({
    error: "ERR string exceeds maximum allowed size (524288 bytes)",
  });
  expect(lastReply("MSET ab 1 b 2 b] 3", "KEYS [a-b")).toEqual(["b"]);
});
