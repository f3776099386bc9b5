// If a follower asked for entries that the leader has dropped, it would get the snapshot forever.
import { expect, test, vi } from "vitest";
import { onInstall } from "../../../../impl/replication/leader-follower/replication.ts";
import type { LeaderFollowerNode } from "../../../../impl/replication/leader-follower/schema.ts";

test.each([
  [0, 2],
  [3, 3],
])(
  "a follower that holds a snapshot's entry 2, and has committed %i, asks for those after %i",
  (committed, index) => {
    const log = { base: { index: 0, term: 0 }, entries: [{ term: 1 }, { term: 1 }, { term: 1 }] };
    const state = { log, committed, epoch: 2, leader: "a" };
    const send = vi.fn();
    const node = { state, send, config: {}, expireIn() {} } as unknown as LeaderFollowerNode;
    onInstall(node, { epoch: 2, at: { index: 2, epoch: 1 }, text: "" }, "a");
    expect(send.mock.calls).toEqual([["a", { type: "Differs", epoch: 2, index }]]);
  },
);
