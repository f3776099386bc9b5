// Generates valid and invalid Redis commands on a few keys.
import fc from "fast-check";

const key = fc.constantFrom("a", "b", "c", "", "\xff\x00", "__proto__");
const integer = fc.constantFrom(
  "0",
  "1",
  "-1",
  "7",
  "10",
  "007",
  "1.5",
  "",
  "9223372036854775807",
  "-9223372036854775808",
);
const value = fc.oneof(
  integer,
  fc.constantFrom("text", "\xc3\xa9", "\xff\r\n", " 1", "x".repeat(100)),
);
/** Durations that are very long, not positive, or invalid. */
const seconds = fc.constantFrom(
  "100000000",
  "1000000",
  "0",
  "-1",
  "x",
  "9223372036854775807",
  "-9223372036854775808",
);
const timestamp = fc.constantFrom(
  "4000000000",
  "4000000001",
  "1",
  "0",
  "-5",
  "9223372036854775",
  "9223372036854776",
);
/** Includes neighbours that are the same as JavaScript numbers. */
const timestampMs = fc.oneof(
  timestamp.map((time) => `${time}000`),
  fc.constantFrom(
    "9007199254740991",
    "9007199254740992",
    "9007199254740993",
    "9223372036854775000",
    "9223372036854775001",
  ),
);
const timing = fc.oneof(
  fc.tuple(fc.constantFrom("EX", "px"), seconds),
  fc.tuple(fc.constant("EXAT"), timestamp),
  fc.tuple(fc.constant("PXAT"), timestampMs),
  fc.constantFrom(["KEEPTTL"], ["EX"], ["PERSIST"]),
);
const setOption = fc.oneof(fc.constantFrom(["NX"], ["XX"], ["GET"], ["get"], ["wrong"]), timing);
/**
 * These times are all valid, because servers differ on whether they check the time or the key
 * first.
 */
const getexOption = fc.constantFrom(
  [],
  ["PERSIST"],
  ["EX", "1000000"],
  ["PXAT", "4000000000000"],
  ["EXAT", "1"],
  ["EX"],
  ["wrong"],
);
const pattern = fc.constantFrom(
  "*",
  "a*",
  "?",
  "[a-b]",
  "[b-a]",
  "[^a]",
  "\\a",
  "*\x00",
  "",
  "[",
  "[a",
  "a[",
  "**b",
  "__*__",
);
const expireOption = fc.subarray(["NX", "XX", "GT", "LT"], { maxLength: 2 });

const call = (
  name: string,
  ...args: fc.Arbitrary<string | readonly string[]>[]
): fc.Arbitrary<string[]> => fc.tuple(...args).map((parts) => [name, ...parts.flat()]);
const some = <T>(item: fc.Arbitrary<T>, max = 3): fc.Arbitrary<T[]> =>
  fc.array(item, { maxLength: max });
const flat = (item: fc.Arbitrary<readonly string[]>, max = 3) =>
  some(item, max).map((parts) => parts.flat());

const command: fc.Arbitrary<readonly string[]> = fc.oneof(
  ...[
    "GET",
    "get",
    "STRLEN",
    "INCR",
    "DECR",
    "GETDEL",
    "TYPE",
    "TTL",
    "PTTL",
    "EXPIRETIME",
    "PEXPIRETIME",
    "PERSIST",
  ].map((name) => call(name, key)),
  ...["RENAME", "RENAMENX"].map((name) => call(name, key, key)),
  call("SETRANGE", key, fc.constantFrom("0", "3", "-1", "x"), value),
  ...["SETNX", "GETSET", "APPEND", "INCRBY", "DECRBY"].map((name) => call(name, key, value)),
  { weight: 6, arbitrary: call("SET", key, value, flat(setOption)) },
  { weight: 2, arbitrary: call("GETEX", key, getexOption) },
  ...["SETEX", "PSETEX"].map((name) => call(name, key, seconds, value)),
  ...["EXPIRE", "PEXPIRE"].map((name) => call(name, key, seconds, expireOption)),
  call("EXPIREAT", key, timestamp, expireOption),
  call("PEXPIREAT", key, timestampMs, expireOption),
  ...["DEL", "UNLINK", "EXISTS", "TOUCH", "MGET", "WATCH"].map((name) => call(name, some(key))),
  ...["MSET", "MSETNX"].map((name) => call(name, flat(fc.tuple(key, value)))),
  call("KEYS", pattern),
  call("GETRANGE", key, integer, integer),
  {
    weight: 4,
    arbitrary: fc.constantFrom(["MULTI"], ["EXEC"], ["EXEC"], ["DISCARD"], ["UNWATCH"]),
  },
  fc.constantFrom(
    ["DBSIZE"],
    ["PING"],
    ["PING", "a"],
    ["PING", "a", "b"],
    ["ECHO", "a"],
    ["SELECT", "0"],
  ),
  fc.constantFrom(
    ["NOSUCH"],
    ["NOSUCH", "a", "b"],
    ["CONFIG", "GET", "save"],
    ["CLIENT", "SETNAME", "me"],
    ["CLIENT", "GETNAME"],
    ["CLIENT", "NOSUCH"],
    ["CLIENT", "SETNAME"],
    ["CONFIG", "GET"],
    ["COMMAND", "NOSUCH"],
    ["EXEC", "now"],
    ["DISCARD", "now"],
  ),
  fc.constantFrom(
    ["FLUSHDB"],
    ["FLUSHALL", "ASYNC"],
    ["FLUSHALL", "wrong"],
    ["HELLO", "4"],
    ["HELLO", "x"],
    ["CLIENT", "SETNAME", "a b"],
  ),
);

/** Drops WATCH, MULTI and KEYS inside a transaction, where real servers differ from each other. */
const dropServerSpecific = (commands: readonly (readonly string[])[]): (readonly string[])[] => {
  let isOpen = false;
  return commands.filter(([name, ...args]) => {
    if (isOpen && ["MULTI", "WATCH", "KEYS"].includes(name)) return false;
    if (name === "MULTI") isOpen = true;
    if (name === "EXEC" || (name === "DISCARD" && args.length === 0)) isOpen = false;
    return true;
  });
};

export const anyCommands: fc.Arbitrary<(readonly string[])[]> = fc
  .array(command, { minLength: 1, maxLength: 30 })
  .map(dropServerSpecific);

/** The arguments of an inline command, with white space, quotes, escapes and UTF-8 letters in any order. One character is one byte. */
export const anyInlineArguments: fc.Arbitrary<string> = fc
  .array(
    fc.oneof(
      fc.constantFrom(" ", " ", "\t", "\v", "\f", "\r", "\xa0", "\x85"),
      // Not the byte FF, which Valkey 9.1 drops from inline commands.
      fc.constantFrom("a", "b", "voil\xc3\xa0", "\xe4\xbd\xa0", "\xfe"),
      fc.constantFrom('"', "'", '"a b"', "'a b'", '""', "\\", "\\'", '\\"', "\\n", "\\x41", "\\x4"),
    ),
    { maxLength: 8 },
  )
  .map((parts) => parts.join(""));
