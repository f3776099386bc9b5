// Tests what nodes retain and resend: snapshots on slow links, and the limits on kept commands and
// results. `linkCores` runs nodes in virtual time.
import { describe, expect, onTestFinished, test } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos.ts";
import { retentionLimits } from "../../../../impl/kit/retention.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import { keyValue } from "../../../../impl/services/key-value/key-value.ts";
import { type LogName, logs, type Untyped } from "./clusters.ts";
import { linkCores } from "./linked-cores.ts";

const VALUE_BYTES = 100_000;
const value = "x".repeat(VALUE_BYTES);
const set = (key: string) => ({ type: "run", calls: [["SET", key, value]] });

const lowerLimits = (limits: Partial<typeof retentionLimits>) => {
  const before = { ...retentionLimits };
  Object.assign(retentionLimits, limits);
  onTestFinished(() => void Object.assign(retentionLimits, before));
};

/** The nodes a and b write `bytes` of values. Then c starts behind `link`, and needs a snapshot. */
const startLaggingNode = (log: LogName, bytes: number, link: object) => {
  const cluster = linkCores((logs[log] as Untyped)(keyValue), ["a", "b", "c"], { keep: 2 });
  cluster.start("a", "b");
  for (let i = 0; i < bytes / VALUE_BYTES; i++) cluster.request("a", set(`k${i}`));
  cluster.runFor(100);
  Object.assign(cluster.links.c, link);
  cluster.start("c");
  // A spare gets the state only when the backup fails.
  if (log === "primaryBackup") cluster.stop("b");
  const { version } = cluster.stateOf("a").machine;
  const catchUp = () => cluster.runUntil(() => cluster.stateOf("c").machine.version >= version);
  return { ...cluster, catchUp };
};

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  test.for([
    { bytes: 1e6, bytesPerMs: 25 },
    { bytes: 3e6, bytesPerMs: 250 },
    { bytes: 6e6, bytesPerMs: 1_000, delayMs: 100 },
  ])(
    "sends $bytes bytes at $bytesPerMs kB/s in less than twice the minimum time",
    ({ bytes, ...link }) => {
      expect(startLaggingNode(log, bytes, link).catchUp()).toBeLessThan(
        (2 * bytes) / link.bytesPerMs,
      );
    },
  );

  test("completes a transfer that the only majority waits for, across elections", () => {
    const { stop, catchUp, request } = startLaggingNode(log, 3e6, { bytesPerMs: 250 });
    stop("b");
    expect(catchUp()).toBeLessThan(24_000);
    expect(request("a", set("next")).type).toBe("replies");
  });

  test("sends lost parts again", () => {
    let count = 0;
    const loses = ({ type }: Untyped) => type === "SnapshotPart" && count++ % 5 === 0;
    expect(startLaggingNode(log, 3e6, { loses }).catchUp()).toBeLessThan(10_000);
  });

  test("drops old large results, and does not run their retries", () => {
    lowerLimits({ results: 5 * VALUE_BYTES });
    const { start, request, stateOf } = linkCores((logs[log] as Untyped)(keyValue), ["a"]);
    const put = { type: "put", key: "k", value };
    start("a");
    for (let i = 0; i < 20; i++) request("a", put);
    expect(estimateSize(stateOf("a").answered)).toBeLessThan(retentionLimits.results);
    expect(request("a", put, 1)).toMatchObject({ type: "$no-answer", canRetry: false });
    expect(request("a", put, 19).version).toBe(19);
    expect(stateOf("a").machine.version).toBe(20);
  });
});

test.for(["raft", "multiPaxos", "zab", "leaderFollower"] as const)(
  "%s keeps only a limited size of commands for a slow peer, which still catches up",
  (log) => {
    lowerLimits({ commands: 10 * VALUE_BYTES });
    const { runFor, runUntil, request, stateOf } = startLaggingNode(log, 3e6, {
      bytesPerMs: 1_000,
    });
    runFor(1_000);
    for (let i = 0; i < 30; i++) request("a", set("k0"));
    const { log: entries, history, votes, machine } = stateOf("a");
    expect(estimateSize(entries ?? history ?? votes)).toBeLessThan(retentionLimits.commands);
    runUntil(() => stateOf("c").machine.version === machine.version);
  },
);

test.for(["raft", "multiPaxos", "zab"] as const)(
  "%s lets a new leader replace the transfer of a dead one at once",
  (log) => {
    const { runFor, stop, links, catchUp } = startLaggingNode(log, 3e6, { bytesPerMs: 1_000 });
    runFor(1_000);
    stop("a");
    links.c.bytesPerMs = 1e9;
    expect(catchUp()).toBeLessThan(3_000);
  },
);

test("primaryBackup keeps a new backup whose heartbeats wait behind the transfer", () => {
  const cluster = startLaggingNode("primaryBackup", 3e6, { bytesPerMs: 250 });
  // The node b returns as a spare, so the view server has a majority without c.
  cluster.runUntil(() => cluster.stateOf("a").view.backup === "c");
  cluster.start("b");
  expect(cluster.catchUp()).toBeLessThan(24_000);
});

test("primaryBackup replaces a new backup that fails during the transfer", () => {
  const cluster = startLaggingNode("primaryBackup", 3e6, { bytesPerMs: 250 });
  cluster.runFor(3_000);
  cluster.stop("c");
  cluster.start("b");
  expect(cluster.runUntil(() => cluster.stateOf("a").view.backup === "b")).toBeLessThan(2_000);
});

test("results of 200 characters count toward the limit", () => {
  lowerLimits({ results: 1_000 });
  const { start, request } = linkCores(logs.raft(keyValue), ["a"]);
  const put = { type: "put", key: "k", value: "x".repeat(170) };
  start("a");
  for (let i = 0; i < 10; i++) request("a", put);
  expect(request("a", put, 1).type).toBe("$no-answer");
});

test("a node that is full of sessions refuses only the writes of new ones", () => {
  lowerLimits({ sessions: 3 });
  const { start, request } = linkCores(logs.raft(keyValue), ["a"]);
  const put = { type: "put", key: "k", value: "" };
  const putOnce = (key: string) => request("a", { ...put, $idempotencyKey: key });
  start("a");
  request("a", put);
  const [first, , third] = ["1", "2", "3"].map(putOnce);
  expect(third.why).toContain("3 clients and idempotency keys");
  expect(putOnce("1")).toEqual(first);
  expect(request("a", put).version).toBe(4);
});

test("a protocol without a log also drops old large results", () => {
  lowerLimits({ results: 5_000 });
  const { start, request } = linkCores(casPaxos, ["a"]);
  const put = { type: "put", key: "k", value: "x".repeat(1_000) };
  start("a");
  const results = Array.from({ length: 10 }, () => request("a", put));
  expect(request("a", put, 1).type).toBe("$no-answer");
  expect(request("a", put, 9)).toEqual(results[8]);
});
