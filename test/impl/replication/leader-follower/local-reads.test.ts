// A read with the concern `local` shows what the node's log will give once it is committed.
import { expect, test, vi } from "vitest";
import { MAX_RESULTS_PER_SESSION } from "../../../../impl/kit/log/sessions.ts";
import { serveRead } from "../../../../impl/replication/leader-follower/requests.ts";
import type { LeaderFollowerNode } from "../../../../impl/replication/leader-follower/schema.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";

test.each([
  ["shows a write that a read has overtaken", 2, "late"],
  ["leaves out a write that is too late to run", MAX_RESULTS_PER_SESSION.usual + 2, null],
])("a local read %s", (_, seqOfRead, value) => {
  const get = { type: "get", key: "x" };
  const put = { type: "put", key: "x", value: "late" };
  const entries = [
    { term: 1, request: { session: "~client", seq: seqOfRead }, command: get },
    { term: 1, request: { session: "~client", seq: 1 }, command: put },
  ];
  const log = { base: { index: 0, term: 0 }, entries };
  const state = { log, committed: 0, machine: keyValue.initial(), answered: {} };
  const reply = vi.fn();
  const node = { state, reply } as unknown as LeaderFollowerNode;
  serveRead(node, keyValue, { ...get, readConcern: "local" }, { session: "~reader", seq: 1 });
  expect(reply.mock.calls[0][1]).toMatchObject({ value });
  expect(state.answered).toEqual({});
});
