// Nodes that are started to join, above all on a new disk under the name of a removed member.
import { describe, expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { initialConfiguration } from "../../../../impl/kit/log/configuration.ts";
import { lastIndex } from "../../../../impl/kit/log/log.ts";
import { database } from "../../../../impl/services/database/database.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { serverCluster, timedCluster } from "../../kit/timed-cluster.ts";

const protocol: Untyped = raft(keyValue);
const put = { type: "put", key: "k", value: "v" };
const add = (id: string) => ({
  type: "add-member",
  id,
  address: `127.0.0.1:${7000 + id.charCodeAt(0)}`,
});
const remove = (id: string) => ({ type: "remove-member", id });

type Filter = (envelope: Untyped) => boolean;

/** A group such as "bc" stands for the nodes that can reach each other. Its first node acts. */
const startCluster = (founders: string, options: object = {}) => {
  const config = { nodes: [...founders], addresses: {}, batch: 1, election: [60_000, 60_000] };
  const cluster = timedCluster<Untyped, Untyped>(protocol, [..."abcde"], { ...config, ...options });
  const runGroup = (group: string, arrives: Filter = () => true) =>
    cluster.run(
      130,
      (sent) => group.includes(sent.from) && group.includes(sent.to) && arrives(sent),
    );
  /** Returns whether the group's first node wins an election. */
  const elect = (group: string, arrives?: Filter): boolean => {
    for (const id of group.slice(1)) cluster.fire(id, { type: "election" });
    cluster.settle(() => false);
    cluster.fire(group[0], { type: "election" });
    runGroup(group, arrives);
    return cluster.stateOf(group[0]).role === "leader";
  };
  const submit = (group: string, command: Untyped, arrives?: Filter) => {
    const replies = cluster.request(group[0], command);
    runGroup(group, arrives);
    return replies;
  };
  const restartWith = (id: string, records: Iterable<object>) => {
    cluster.disks[id] = [...records];
    cluster.start(id);
  };
  const replaceDisk = (id: string, peers: string) =>
    restartWith(id, [{ type: "Members", members: initialConfiguration([...peers]).members }]);
  /** Cuts a node off once its log has reached an index. */
  const stallAt =
    (id: string, index: number): Filter =>
    ({ to }) =>
      to !== id || lastIndex(cluster.stateOf(id).log) < index;
  elect(founders);
  return { ...cluster, runGroup, elect, submit, restartWith, replaceDisk, stallAt };
};

/** The founder a has a new disk, and has caught up to where it was the only voter. */
const stallNewFounder = () => {
  const cluster = startCluster("a");
  const { submit, replaceDisk, stallAt, stateOf } = cluster;
  submit("ab", add("b"));
  submit("abc", add("c"));
  submit("abc", { type: "transfer-leadership", to: "b" });
  submit("bc", remove("a"));
  replaceDisk("a", "bc");
  const addition = submit("bca", add("a"), stallAt("a", 2));
  expect(stateOf("a").log.configurations.at(-1).members).toMatchObject([
    { id: "a", votes: true },
    { id: "b", votes: false },
  ]);
  return { ...cluster, addition };
};

describe("a node with a new disk and an old name", () => {
  test.each(["memory", "log", "checkpoint"])(
    "leads only once it has caught up, with the state from its %s",
    (source) => {
      const { elect, runGroup, restartWith, disks, stateOf, addition } = stallNewFounder();
      if (source === "log") restartWith("a", disks.a);
      if (source === "checkpoint") restartWith("a", protocol.checkpoint(stateOf("a")));
      expect(elect("a")).toBe(false);
      runGroup("abc");
      expect(addition).toMatchObject([{ type: "members" }]);
      expect(elect("ac")).toBe(true);
    },
  );

  test("does not elect itself on records as release 0.7.0 stores them", () => {
    const { elect, restartWith } = startCluster("b");
    const createRecords = (term: object) => [
      { type: "Members", members: [{ id: "b", address: null, votes: true }] },
      { type: "Term", term: 2, votedFor: null, ...term },
      {
        type: "Entries",
        prevLogIndex: 0,
        entries: [{ term: 1, members: [{ id: "a", address: null, votes: true }] }],
      },
      { type: "Term", term: 3, votedFor: null },
    ];
    restartWith("a", createRecords({ joinedAt: [2, 7] }));
    expect(elect("a")).toBe(false);
    restartWith("a", createRecords({}));
    expect(elect("a")).toBe(true);
  });

  test("leads a cluster that is restored from its unfinished log", () => {
    const { elect, restartWith, stateOf } = stallNewFounder();
    const state = stateOf("a");
    protocol.backup.restore({ state, self: "a", config: { nodes: ["a"], keep: 0 } });
    restartWith("a", protocol.checkpoint(state));
    expect(elect("a")).toBe(true);
  });

  test.each([false, true])(
    "gives no vote to a node that has missed its removal (knew the term before joining: %s)",
    (knowsTerm) => {
      const { submit, replaceDisk, stallAt, elect, deliver, stateOf } = startCluster("abc");
      const requestVote = (term: number) =>
        deliver({
          from: "b",
          to: "c",
          message: { type: "RequestVoteRequest", term, lastLogTerm: 1, lastLogIndex: 1 },
        });
      submit("acd", add("d"));
      submit("acde", add("e"));
      submit("ade", remove("c"));
      replaceDisk("c", "abde");
      if (knowsTerm) requestVote(1);
      submit("acde", add("c"), stallAt("c", 1));
      expect(elect("bc")).toBe(false);
      requestVote(2);
      expect(stateOf("c")).toMatchObject({ currentTerm: 2, votedFor: null });
    },
  );

  test("does not campaign with a snapshot from before its removal", () => {
    const { submit, replaceDisk, stallAt, elect, stateOf } = startCluster("abcde", { keep: 1 });
    // The leader keeps a snapshot for b, which is away.
    for (let i = 0; i < 6; i++) submit("acde", put);
    submit("ade", remove("c"));
    replaceDisk("c", "abde");
    submit("acde", add("c"), stallAt("c", 1));
    expect(stateOf("c").log.base.index).toBeGreaterThan(0);
    expect(stateOf("c").log.configurations[0].members[2]).toMatchObject({ id: "c", votes: true });
    elect("c");
    expect(stateOf("c").role).toBe("follower");
  });

  test("votes although it has missed its promotion", () => {
    const { submit, replaceDisk, stallAt, elect, stateOf } = startCluster("abc");
    submit("ab", remove("c"));
    replaceDisk("c", "ab");
    submit("abc", add("c"), stallAt("c", 3));
    expect(stateOf("c").log.configurations.at(-1).members[2].votes).toBe(false);
    expect(elect("bc")).toBe(true);
  });

  test("catches up although a late response of its predecessor arrives", () => {
    const { submit, replaceDisk, deliver, runGroup } = startCluster("abc");
    const late: Untyped[] = [];
    submit("abc", put, (sent) => {
      if (sent.from === "c") late.push(sent);
      return true;
    });
    submit("ab", remove("c"));
    replaceDisk("c", "ab");
    const addition = submit("ab", add("c"));
    late.forEach(deliver);
    runGroup("abc");
    expect(addition).toMatchObject([{ type: "members" }]);
  });
});

describe.each([
  ["Raft", protocol],
  ["the database", database],
])("a first node of %s that is started with join", (_, service) => {
  const startWithJoiner = (...nodes: string[]) => {
    const cluster = serverCluster(service, ["a", "b", "c"]);
    const logged: string[] = [];
    const onEvent = ({ level, text }: Untyped) => level === "alarm" && logged.push(text);
    cluster.options.c = { join: true, onEvent };
    cluster.start(...nodes);
    cluster.run(8_000);
    return { ...cluster, logged };
  };

  test("has one alarm for as long as the cluster lacks its vote", () => {
    const { statusOf, logged, start, run } = startWithJoiner("a", "c");
    expect(logged).toEqual([expect.stringContaining("without join")]);
    expect(statusOf("c").alarms).toEqual(logged);
    start("b");
    run(3_000);
    expect(statusOf("c").alarms).toBeUndefined();
  });

  test("has no alarm if the others are a majority", () => {
    expect(startWithJoiner("a", "b", "c").logged).toEqual([]);
  });
});
