// The backup handlers of each protocol. backup.ci.test.ts takes real backups, but only of a
// cluster at rest, so it reaches none of these cases.
import { expect, test } from "vitest";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const NODES = ["a", "b", "c"];
const put = { type: "put", key: "k", value: "v" };

const createProtocol = (log: LogName): Untyped => (logs[log] as Untyped)(keyValue);

test.for(Object.keys(logs) as LogName[])(
  "only the leader of %s reports progress, and it counts a write as committed only once it is",
  (log) => {
    const protocol = createProtocol(log);
    const cluster = timedCluster<Untyped, Untyped>(protocol, NODES, {}, 40);
    const getProgress = (node: string) => protocol.backup.progress(cluster.stateOf(node), node);
    cluster.run(2_000);
    const leaders = NODES.filter((node) => getProgress(node) !== undefined);
    expect(leaders).toHaveLength(1);
    const [leader] = leaders;
    const [{ committed }] = getProgress(leader);

    const replies = cluster.request(leader, put);
    cluster.run(20, ({ from, to }) => from === to);
    expect([replies, getProgress(leader)[0].committed]).toEqual([[], committed]);

    cluster.run(2_000);
    expect(replies).toHaveLength(1);
    expect(getProgress(leader)).toMatchObject([{ last: committed + 1, committed: committed + 1 }]);
  },
);

test("the log of a leader of Multi-Paxos ends before its first vote from an earlier ballot", () => {
  const [earlier, promised] = [1, 2].map((round) => ({ round, leader: "a" }));
  const votes = Object.fromEntries(
    [promised, promised, earlier, promised].map((ballot, i) => [i + 1, { ballot, entry: {} }]),
  );
  const state: Untyped = { role: "leader", promised, executed: 1, next: 5, votes };
  expect(multiPaxos(keyValue).backup?.progress(state, "a")).toEqual([
    { term: 2, last: 2, committed: 1 },
  ]);
});

const enterView = (primary: string, backup: string) => ({
  type: "View",
  view: { primary, backup },
});

test.for([
  ["multiPaxos", [{ type: "Joining" }], { type: "Joined" }, "had not caught up"],
  ["primaryBackup", [enterView("a", "b"), enterView("b", "c")], enterView("c", "a"), "was a spare"],
] as const)(
  "a node of %s that lacks the data gives no backup, until it has it",
  ([log, records, caughtUp, message]) => {
    const { requireData } = createProtocol(log).backup;
    expect(() => requireData(records, "a")).toThrow(message);
    expect(() => requireData([...records, caughtUp], "a")).not.toThrow();
  },
);
