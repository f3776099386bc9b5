// A node remembers a hash of each write, to tell a retry from another command with the same request
// number. `r` and `w` are a command's quorum sizes.
import { expect, test } from "vitest";
import type { KeyCommand } from "../../../../impl/replication/quorum-store/schema.ts";
import { hashCommand } from "../../../../impl/replication/quorum-store/writes.ts";
import { get, put } from "./test-node.ts";

test("hashCommand ignores the order of fields, and undefined fields", () => {
  expect(hashCommand({ value: "x", r: 2, key: "k", type: "put" })).toBe(
    hashCommand({ type: "put", key: "k", value: "x", r: 2 }),
  );
  expect(hashCommand({ ...put("x"), w: undefined } as unknown as KeyCommand)).toBe(
    hashCommand(put("x")),
  );
});

test("hashCommand gives different commands different hashes", () => {
  const commands = [
    ...["", "x", "y", "xy", "yx", "x".repeat(1_000), "x".repeat(1_001)].map((value) => put(value)),
    ...[{ key: "kx" }, { key: "" }, { r: 1 }, { w: 1 }, { r: 1, w: 1 }, { r: 11 }].map((fields) =>
      put("x", fields),
    ),
    ...[{}, { key: "kx" }, { r: 1 }, { w: 1 }].map((fields) => get(fields)),
    ...Array.from({ length: 10_000 }, (_, i) => put(`value ${i}`)),
  ];
  expect(new Set(commands.map(hashCommand)).size).toBe(commands.length);
});
