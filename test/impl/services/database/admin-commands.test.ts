// The database wraps each command for one of its Raft groups: a shard, or the directory of key
// ranges. `isAdminCommand` says whether the sender needs an admin's certificate.
import { expect, test } from "vitest";
import { database } from "../../../../impl/services/database/database.ts";

test("isAdminCommand is true for membership changes, and false for reads and malformed commands", () => {
  const isAdmin = (type: string, command: unknown) =>
    database.isAdminCommand?.({ type, command } as never);
  expect([
    isAdmin("shard", { type: "remove-member" }),
    isAdmin("directory", { type: "add-member" }),
  ]).toEqual([true, true]);
  for (const command of [{ type: "members" }, { type: "read" }, null, 7])
    expect(isAdmin("shard", command)).toBe(false);
  expect(isAdmin("constructor", { type: "add-member" })).toBe(false);
});
