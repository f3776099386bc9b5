// Writes beyond a limit are refused by the client, before any request.
import { expect, test } from "vitest";
import { pack } from "../../../../impl/runtime/msgpack.ts";
import { DEFAULT_LIMITS } from "../../../../impl/runtime/tcp/limits.ts";
import { splitWrites } from "../../../../impl/services/database/client/attempt.ts";
import { beginTransaction } from "../../../../impl/services/database/client/transaction.ts";

const noRequest = (): never => expect.unreachable("a request was sent");
const begin = () => beginTransaction({ read: noRequest, commit: noRequest, abort: noRequest });

test("keys and values have a limit", async () => {
  const { transaction: tx, writes } = begin();
  await tx.put("k".repeat(1_024), "v".repeat(65_536));
  await expect(tx.put("k".repeat(1_025), "")).rejects.toThrow(/^key: .*1024/);
  await expect(tx.put("k", "v".repeat(65_537))).rejects.toThrow(/^value: .*65536/);
  expect(writes()).toHaveLength(1);
});

test("a transaction writes at most 100,000 keys", async () => {
  const { transaction: tx, writes } = begin();
  for (let i = 0; i < 100_000; i++) await tx.delete(String(i));
  await tx.put("0", "again");
  await expect(tx.delete("one more")).rejects.toThrow("at most 100000 keys");
  expect(writes()).toHaveLength(100_000);
});

test("a transaction writes at most 100 million UTF-16 units, not counting overwritten ones", async () => {
  const { transaction: tx } = begin();
  // With a key of 4 characters, a row has 50,000 units, so 2,000 rows reach the limit exactly.
  const value = "v".repeat(49_996);
  for (let i = 0; i < 2_000; i++) await tx.put(String(1_000 + i), value);
  await tx.put("1000", value);
  await expect(tx.put("k", "")).rejects.toThrow("at most 100000000 UTF-16 units");
  await tx.delete("1000");
  await tx.put("k", "");
});

test("many short rows are sent in requests that a node accepts", () => {
  const writes = Array.from({ length: 70_000 }, (_, i) => ({ key: i.toString(36), value: "" }));
  for (const part of splitWrites(writes))
    expect(pack(part, 64).length).toBeLessThan(DEFAULT_LIMITS.requestBytes);
});
