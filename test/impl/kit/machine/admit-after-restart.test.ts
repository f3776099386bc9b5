// A restarted node has only its last checkpoint until a leader tells it what was committed.
import { expect, test } from "vitest";
import { natural, replicated } from "../../../../impl/entries/kit.ts";
import { serverCluster } from "../timed-cluster.ts";
import { type LogName, logs, type Untyped } from "./logs.ts";

const hall = replicated({
  name: "hall",
  commands: { book: {}, count: {} },
  results: { seats: { seats: natural } },
  reads: ["count"],
  initial: () => ({ seats: 0 }),
  apply: {
    book: (state) => ({ type: "seats", seats: ++state.seats }),
    count: ({ seats }) => ({ type: "seats", seats }),
  },
  admit: ({ seats }, command) => (command.type !== "book" || seats < 3 ? command : "it is full"),
});

const IDS = ["a", "b", "c"];

const createHall = (log: LogName) => {
  const cluster = serverCluster((logs[log] as Untyped)(hall), IDS);
  let lastSeq = 0;
  /** Like a client, it sends the request again if the node says that it may. */
  const ask = (node: string, type: string, seq = ++lastSeq): Untyped => {
    for (let tries = 0; tries < 20; tries++) {
      const reply = cluster.request(node, { type }, seq);
      if (!reply.canRetry) return reply;
    }
  };
  const startNodes = (...ids: string[]) => {
    cluster.start(...ids);
    if (log === "leaderFollower") cluster.submit("a", { type: "promote" } as never);
  };
  startNodes(...IDS);
  return { ...cluster, ask, startNodes };
};

test.each(Object.keys(logs) as LogName[])(
  "%s: a restarted node without a leader admits no write against its old state",
  (log) => {
    const { ask, crash, start, startNodes, run, submit } = createHall(log);
    for (const seats of [1, 2, 3]) expect(ask("a", "book")).toEqual({ type: "seats", seats });
    run(200);
    crash(...IDS);
    start("a");
    run(3_500);
    const early = submit("a", { type: "book" } as never);
    run(600);
    expect(early).toMatchObject([
      log === "primaryBackup" ? { type: "refused" } : { canRetry: true },
    ]);
    submit("a", { type: "book" } as never);
    startNodes("b", "c");
    expect(ask("a", "book")).toEqual({ type: "refused", why: "it is full" });
    expect(ask("a", "count")).toEqual({ type: "seats", seats: 3 });
  },
);

test.each(["raft", "multiPaxos", "zab"] as const)(
  "%s: a restarted node takes writes again if its last entry was never committed",
  (log) => {
    const { ask, crash, start, run, submit } = createHall(log);
    ask("a", "book");
    run(200);
    crash("b", "c");
    submit("a", { type: "book" } as never);
    run(50);
    crash("a");
    start("b", "c");
    run(2_000);
    start("a");
    expect(ask("a", "book")).toEqual({ type: "seats", seats: 2 });
  },
);
