import { expect, test, vi } from "vitest";
import { applyCommand } from "../../../../impl/kit/state-machine.ts";
import { withDependencies } from "../../../../impl/services/database/dependencies.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { IndexedRows } from "../../../../impl/transactions/indexed-rows.ts";

const machine = withDependencies(shard);
const ALL_KEYS = { from: "", until: null };

// A read that is not trusted gets a view of the state, for which the shard would index all its rows.
test("a read of a shard with dependencies uses the shard's index, and builds no new one", () => {
  const state = shard.initial();
  shard.apply.take(state, { type: "take", ...ALL_KEYS, epoch: 1, oldest: 0 });
  const paste = vi.spyOn(IndexedRows.prototype, "paste");
  const read = { type: "read", ...ALL_KEYS, most: 1, snapshot: null };
  expect(applyCommand(machine, state, read)).toEqual({ type: "found", rows: [], until: null });
  const indexesBuilt = paste.mock.calls.length;
  paste.mockRestore();
  expect(indexesBuilt).toBe(0);
});
