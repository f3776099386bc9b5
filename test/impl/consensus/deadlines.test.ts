// A node that cannot reach a leader keeps a request in `waiting` and retries it, but must give up
// at a deadline. `timedCluster` runs nodes in virtual time: `run(ms)` lets time pass, and `fire`
// makes a timer expire now.
import { expect, test } from "vitest";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../../../impl/consensus/primary-backup/primary-backup.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../impl/consensus/zab/zab.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore } from "../../../impl/kit/create-core.ts";
import { REQUEST_DEADLINE_MS } from "../../../impl/kit/log/forwarding.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { leaderFollower } from "../../../impl/replication/leader-follower/leader-follower.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import { database } from "../../../impl/services/database/database.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { timedCluster } from "../kit/timed-cluster.ts";

const put = { type: "put", key: "k", value: "v" };
const gaveUp = [{ type: "$no-answer", why: expect.stringContaining("leader"), canRetry: true }];

/** Node c, which has never reached the others. */
const startAlone = (protocol: unknown) => {
  const cluster = timedCluster(protocol as Protocol<Schema, { waiting: object }>, ["a", "b", "c"]);
  cluster.crash("a");
  cluster.crash("b");
  return cluster;
};

test.each(Object.entries({ raft, multiPaxos, zab, primaryBackup, leaderFollower }))(
  "%s gives up on a request at its deadline, and says why",
  (_, replicate) => {
    const cluster = startAlone(replicate(keyValue));
    const replies = cluster.request("c", put);
    cluster.run(3_000);
    expect(replies).toEqual([]);
    cluster.run(REQUEST_DEADLINE_MS.value - 3_000 + 1);
    expect(replies).toEqual(gaveUp);
    expect(cluster.stateOf("c")?.waiting).toEqual({});
  },
);

test("a node gives up on a request although further requests keep arriving", () => {
  const cluster = startAlone(raft(keyValue));
  const replies = cluster.request("c", put);
  const intervalMs = 50;
  for (let elapsedMs = 0; elapsedMs <= REQUEST_DEADLINE_MS.value; elapsedMs += intervalMs) {
    cluster.request("c", put, 1, `client ${elapsedMs}`);
    cluster.run(intervalMs);
  }
  expect(replies).toEqual(gaveUp);
});

test("a database node gives up on a client's request, but keeps retrying its own internal one", () => {
  const cluster = startAlone(database);
  const replies = cluster.request("c", {
    type: "directory",
    of: 0,
    command: { type: "members" },
  } as never);
  cluster.run(REQUEST_DEADLINE_MS.value);
  expect(replies).toEqual(gaveUp);
  expect(cluster.stateOf("c")).toMatchObject({
    directory: [{ waiting: { "node c": { size: 1 } } }],
  });
});

test("in a transition system, a request that its node has given up on has no reply", () => {
  const protocol = multiPaxos(keyValue) as unknown as Protocol<Schema, { waiting: object }>;
  const config = resolveConfig(protocol, { nodes: ["a", "b"] });
  const system = createSystem({
    core: createPureCore(protocol),
    nodes: { a: config, b: config },
    requests: [{ session: "one", seq: 1, to: "a", command: put }],
    timers: 100,
  });
  let [state] = system.initial();
  // Submit the request, then fire its retry timer until the node gives up.
  do {
    const [next] = [...system.successors(state)].filter(
      ({ action, args }) =>
        action === "request" || (action === "timer" && args.timer.includes("askAgain")),
    );
    state = next.state;
  } while (Object.keys(state.nodes.a.core!.state.waiting).length > 0);
  expect(state.replies).toEqual([]);
  expect(state.requests).toHaveLength(1);
});
