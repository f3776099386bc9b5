// A restarted node a, whose log has two entries of term 2, hears from the leader of another cluster.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createPureCore } from "../../../../impl/kit/create-core.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/logs.ts";

const protocol: Untyped = raft(keyValue);
const core: Untyped = createPureCore(protocol);
const config = resolveConfig(protocol, { nodes: ["a", "b", "c"], addresses: { a: "a:7000" } });

const toMembers = (ids: string) => [...ids].map((id) => ({ id, address: null, votes: true }));

/** `later` are the members that a third entry names. */
const receive = (message: object, founders: string, later?: string) => {
  const change = later === undefined ? [] : [{ term: 2, members: toMembers(later) }];
  const records = [
    { type: "Members", members: toMembers(founders) },
    { type: "Term", term: 2, votedFor: "a" },
    { type: "Entries", prevLogIndex: 0, entries: [{ term: 2 }, { term: 2 }, ...change] },
  ];
  const { state } = core.boot(config, "a", { lsn: records.length, records });
  return core.step(state, { kind: "message", from: "b", message }).state.state;
};

const entryAfter = (prevLogIndex: number) => ({
  type: "AppendEntriesRequest",
  term: 3,
  round: 1,
  prevLogIndex,
  prevLogTerm: 2,
  entries: [{ term: 3 }],
  commitIndex: 0,
});

const snapshot = (index: number, lastTerm: number) => ({
  type: "InstallSnapshotRequest",
  term: 3,
  round: 1,
  index,
  lastTerm,
  members: toMembers("abc"),
  at: 0,
  text: "[",
  isLast: false,
});

const STOPS = /never replaced.*another cluster.*Keep this folder/;

test("a node that was always alone stops even if the leader's entries seem to continue its log", () => {
  expect(() => receive(entryAfter(2), "a")).toThrow(STOPS);
});

test.each([
  ["another entry", entryAfter(1)],
  ["a snapshot that ends in another entry", snapshot(2, 3)],
  ["a longer snapshot of an earlier term", snapshot(9, 1)],
])("a node stops rather than replace what it stored as the only voter with %s", (_, message) => {
  expect(() => receive(message, "a", "ab")).toThrow(STOPS);
});

test("a node gives up an entry that needed other voters", () => {
  expect(receive(entryAfter(1), "abc").log.entries).toEqual([{ term: 2 }, { term: 3 }]);
  expect(receive(entryAfter(2), "a", "ab").log.entries.at(2)).toEqual({ term: 3 });
});

test.each([2, 9])(
  "a node accepts a snapshot up to entry %i that agrees with its commits",
  (index) => {
    expect(receive(snapshot(index, 2), "a", "ab").received).toMatchObject({ index });
  },
);
