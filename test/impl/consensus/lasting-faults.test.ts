// A replicated log must get past a fault that is never repaired, but must not take a busy disk or
// machine for one. The nodes run in virtual time, with default settings and their supervisors.
import { describe, expect, test } from "vitest";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../../../impl/consensus/primary-backup/primary-backup.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../impl/consensus/zab/zab.ts";
import { leaderFollower } from "../../../impl/replication/leader-follower/leader-follower.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { serverCluster } from "../kit/timed-cluster.ts";

const LOGS = {
  Raft: raft(keyValue),
  "Multi-Paxos": multiPaxos(keyValue),
  Zab: zab(keyValue),
};
const PRIMARY_BACKUP = primaryBackup(keyValue);
const MAX_WAIT_MS = 6_000;

/** Starts a node for each letter of `names`. Node a leads, and b is the backup if there is one. */
const startCluster = (protocol: Untyped, names = "abc", config = {}) => {
  const cluster = serverCluster(protocol, [...names], config);
  /** The link "ab" carries the messages from a to b. */
  const brokenLinks = new Set<string>();
  const run = (ms: number) => cluster.run(ms, ({ from, to }) => !brokenLinks.has(from + to));
  const submitWrite = (node: string, value = "v") =>
    cluster.submit(node, { type: "put", key: "k", value } as never);
  const expectWrite = (node: string, value?: string): void => {
    const replies = submitWrite(node, value);
    for (let ms = 0; ms < MAX_WAIT_MS && replies.length === 0; ms += 50) run(50);
    expect(replies, `the reply of ${node}`).toMatchObject([{ type: "value" }]);
  };
  const getLeadership = (node: string) => protocol.leadership(cluster.stateOf(node));
  const cut = (links: string): void => {
    for (const link of links.split(" ")) brokenLinks.add(link);
  };
  cluster.start(...names);
  run(1_000);
  expectWrite("a");
  expect(getLeadership("b").leader).toBe("a");
  return { ...cluster, run, cut, submitWrite, expectWrite, getLeadership };
};

describe.each(Object.entries({ ...LOGS, "primary-backup": PRIMARY_BACKUP }))("%s", (_, log) => {
  test.each([
    ["the idle leader receives nothing", "ba ca"],
    ["the leader's messages are lost", "ab ac"],
    ["the leader hears only one node, and reaches only the other", "ab ca"],
    ["one of the leader's links is broken", "ab ba"],
    ["a follower receives nothing", "ab cb"],
    ["a follower's messages are lost", "ba bc"],
  ])("answers while %s", (_, links) => {
    const { cut, expectWrite } = startCluster(log);
    cut(links);
    expectWrite("c");
  });

  test.each([..."abc"])("answers at the other nodes while the disk of %s is stalled", (stalled) => {
    const { stallDisk, expectWrite } = startCluster(log);
    stallDisk(stalled);
    for (const node of "abc".replace(stalled, "").repeat(2)) expectWrite(node);
  });

  test.each(["a", "b"])(
    "replaces a leader whose only majority has the stalled disk of %s",
    (node) => {
      const { cut, stallDisk, submitWrite, run, expectWrite } = startCluster(log, "abcde");
      cut("ad da ae ea");
      // The primary and its backup must not both fail, so a spare takes the part of b there.
      stallDisk(log === PRIMARY_BACKUP && node === "b" ? "c" : node);
      submitWrite("a");
      run(4_000);
      expectWrite(log === PRIMARY_BACKUP ? "b" : "d");
    },
  );

  test("keeps its leader while it is idle", () => {
    const { run, getLeadership } = startCluster(log);
    const before = getLeadership("a");
    run(10_000);
    expect(getLeadership("a")).toEqual(before);
  });

  test.each(["a", "b", "bc", "abc"])(
    "keeps its leader and term while a checkpoint makes each write of %s take 2 s",
    (busy) => {
      const { stallDisk, resumeDisk, submitWrite, run, getLeadership } = startCluster(log);
      const before = getLeadership("a");
      const replies = [];
      for (let write = 0; write < 6; write++) {
        for (const node of busy) stallDisk(node);
        replies.push(submitWrite("a"));
        run(2_000);
        expect(getLeadership("a")).toEqual(before);
        for (const node of busy) resumeDisk(node);
      }
      run(200);
      expect(getLeadership("a")).toEqual(before);
      expect(replies.flat().map(({ type }) => type)).toEqual(Array(6).fill("value"));
    },
  );

  test("keeps its leader and term while busy machines read each message 100 ms late", () => {
    const { links, run, expectWrite, getLeadership } = startCluster(log);
    const before = getLeadership("a");
    for (const link of Object.values(links)) {
      link.delayMs = 100;
      run(1_500);
    }
    for (let write = 0; write < 15; write++) expectWrite("c");
    expect(getLeadership("a")).toEqual(before);
  });
});

describe.each(Object.entries(LOGS))("%s, when the leader's disk is stalled,", (_, log) => {
  test.each([
    ["entries", 1_000, 10],
    ["a snapshot", 0, 10],
    ["a streamed snapshot", 0, 60_000],
  ])("brings a follower up to date that needs %s", (_, keep, size) => {
    const cluster = startCluster(log, "abcde", { keep });
    // The leader is elected again, so that it knows nothing about e.
    cluster.crash("a", "b", "c", "d", "e");
    cluster.start("a", "b", "c", "d");
    for (const letter of "wxy") cluster.expectWrite("a", letter.repeat(size));
    expect(cluster.getLeadership("b").leader).toBe("a");
    cluster.stallDisk("a");
    cluster.expectWrite("b", "z".repeat(size));
    cluster.start("e");
    cluster.run(3_000);
    const getIndex = (node: string) => log.replicas?.(cluster.stateOf(node))[0].index();
    expect(getIndex("e")).toBe(getIndex("b"));
    cluster.expectWrite("e");
  });
});

describe("primary-backup, when a spare leads the view server,", () => {
  const startWithSpareLeading = (names: string) => {
    const cluster = startCluster(PRIMARY_BACKUP, names);
    const spare = names.slice(-1);
    const message = { type: "TimeoutNow", term: cluster.stateOf("a").views.currentTerm };
    cluster.send("a", spare, { type: "views", of: 0, message });
    cluster.run(200);
    const getView = () => cluster.stateOf(spare).views.machine.view;
    expect(cluster.stateOf(spare).views.role).toBe("leader");
    expect(getView()).toEqual({ number: 1, primary: "a", backup: "b" });
    return { ...cluster, getView };
  };

  test.each(["ab ba", "ab", "ba"])("replaces the backup once if the links %s break", (links) => {
    const { cut, expectWrite, run, getView } = startWithSpareLeading("abc");
    cut(links);
    expectWrite("c");
    run(8_000);
    expect(getView()).toEqual({ number: 2, primary: "a", backup: "c" });
  });

  test("replaces a new backup that the primary cannot reach", () => {
    const { cut, crash, expectWrite, getView } = startWithSpareLeading("abcde");
    cut("ac ad");
    crash("b");
    expectWrite("e");
    expect(getView()).toEqual({ number: 3, primary: "a", backup: "e" });
  });

  test("promotes the backup if the primary reaches only a node whose disk is stalled", () => {
    const { cut, stallDisk, run, start, expectWrite, getView } = startWithSpareLeading("abcde");
    stallDisk("e");
    // The restart renews the view, which gives e something to write.
    start("a");
    run(500);
    cut("ab ac ad");
    expectWrite("c");
    expect(getView().primary).toBe("b");
  });

  test.each([
    ["stallDisk", "a", "b"],
    ["stallDisk", "b", "a"],
    ["crash", "a", "b"],
    ["crash", "b", "a"],
  ] as const)(
    "answers after %s of %s, although that spare has no link to %s",
    (fault, lost, holder) => {
      const cluster = startWithSpareLeading("abcde");
      cluster.cut(`e${holder} ${holder}e`);
      cluster[fault](lost);
      cluster.run(4_000);
      cluster.expectWrite("c");
      expect(cluster.stateOf("c").views.machine.view.primary).toBe(holder);
    },
  );

  test.each([
    ["the spare", "ba ca da"],
    ["its backup", "ca da ea"],
  ])("replaces an idle primary that hears only %s", (heard, links) => {
    const { cut, run, send, stateOf, expectWrite } = startWithSpareLeading("abcde");
    // The view server replaces a primary that is silent, but this one keeps answering its leader.
    if (heard === "its backup") {
      const message = { type: "TimeoutNow", term: stateOf("e").views.currentTerm };
      send("e", "b", { type: "views", of: 0, message });
      run(200);
    }
    cut(links);
    expectWrite("c");
    run(8_000);
    expect(stateOf("c").views.machine.view).toMatchObject({ number: 2, primary: "b" });
  });

  test("renews the view of a restarted primary, although that spare reaches only spares", () => {
    const { cut, start, run, expectWrite } = startWithSpareLeading("abcde");
    cut("ea ae eb be");
    start("a");
    run(4_000);
    expectWrite("c");
  });

  test.each(["a", "b"])("replaces %s if its disk is stalled", (node) => {
    const { stallDisk, expectWrite, getView } = startWithSpareLeading("abc");
    stallDisk(node);
    expectWrite("c");
    expect(getView()).toEqual({ number: 2, primary: node === "a" ? "b" : "a", backup: "c" });
  });
});

test("primary-backup keeps a backup with a stalled disk if there is no spare", () => {
  const cluster = startCluster(PRIMARY_BACKUP, "ab");
  cluster.stallDisk("b");
  cluster.submitWrite("a");
  cluster.run(10_000);
  cluster.resumeDisk("b");
  cluster.expectWrite("a");
  cluster.run(1_000);
  expect(cluster.stateOf("a").view).toEqual({ number: 1, primary: "a", backup: "b" });
});

describe("leader-follower keeps a promoted leader", () => {
  type Cluster = ReturnType<typeof startCluster>;
  test.each<[string, (cluster: Cluster) => void]>([
    ["has a stalled disk", ({ stallDisk }) => stallDisk("a")],
    ["cannot send", ({ cut }) => cut("ab ac")],
    ["cannot receive", ({ cut }) => cut("ba ca")],
    [
      "has restarted and cannot receive",
      ({ cut, start }) => {
        cut("ba ca");
        start("a");
      },
    ],
  ])("while the former one %s", (_, strike) => {
    const cluster = startCluster(leaderFollower(keyValue), "abc", { mode: "majority" });
    strike(cluster);
    cluster.run(100);
    cluster.submit("b", { type: "promote" } as never);
    cluster.expectWrite("c");
    const promoted = cluster.getLeadership("c");
    cluster.run(20_000);
    expect(cluster.getLeadership("c")).toEqual({ ...promoted, leader: "b" });
  });
});

test("leader-follower ends competing failovers while a node stays cut off", () => {
  const cluster = startCluster(leaderFollower(keyValue), "abcd");
  cluster.cut("ab ac ad ba ca da");
  for (const node of "bcd") {
    cluster.submit(node, { type: "promote" } as never);
    cluster.run(300);
  }
  cluster.expectWrite("b");
});
