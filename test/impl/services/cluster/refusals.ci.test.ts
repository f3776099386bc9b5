// A write that is refused must never run, although nodes judge each copy of it alone.

import { describe, expect, test } from "vitest";
import { replicated, z } from "../../../../impl/entries/kit.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { disconnectClients, linkFaults } from "./virtual-network.ts";

const IDS = ["a", "b", "c"];
const QUEUE_IS_FULL = "the queue is full";
const AT_LIMIT = {
  outcome: "not-sent",
  message: expect.stringContaining("refuses the writes of new ones"),
};
const UNKNOWN = {
  outcome: "unknown",
  message: expect.stringContaining("a repeat of the write was refused"),
};

/** The test decides when `admit` refuses, and when the schema does. */
const startQueue = async (cluster: Cluster) => {
  const rules = { isFull: false, isInvalid: false };
  const queue = replicated({
    name: "queue",
    commands: { push: { job: z.string().refine(() => !rules.isInvalid) }, list: {} },
    results: { jobs: { jobs: z.array(z.string()) } },
    reads: ["list"],
    initial: () => ({ jobs: [] as string[] }),
    apply: {
      push: ({ jobs }, { job }) => {
        jobs.push(job);
        return { type: "jobs", jobs };
      },
      list: ({ jobs }) => ({ type: "jobs", jobs }),
    },
    admit: (_, command) => (command.type === "push" && rules.isFull ? QUEUE_IS_FULL : command),
  });
  await cluster.create(IDS, queue);
  await cluster.nodes.a.list();
  const [leader] = cluster.jobs;
  const cutOffFollowers = () => {
    for (const id of IDS) if (id !== leader) linkFaults.set(id, "cut");
  };
  return { rules, queue, leader, cutOffFollowers };
};

const toOutcome = (call: Promise<unknown>) =>
  call.catch(({ outcome, message }) => ({ outcome, message }));

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  describe.each(["embedded", "remote"])("with the %s client", (kind) => {
    type Queue = Awaited<ReturnType<typeof startQueue>>;
    const withClient = (body: (client: Untyped, queue: Queue) => Promise<void>) => () =>
      withCluster(log, async (cluster) => {
        const started = await startQueue(cluster);
        if (kind === "embedded") return body(cluster.nodes[started.leader], started);
        const client = cluster.connect([started.leader], started.queue);
        await client.list();
        await body(client, started).finally(() => client.close());
      });

    test(
      "the only copy of a write is refused",
      withClient(async (client, { rules }) => {
        rules.isFull = true;
        expect(await awaitRefusal(client.push({ job: "x" }))).toBe(QUEUE_IS_FULL);
        const push = () => client.push({ job: "x" }, { idempotencyKey: "key" });
        expect(await Promise.all([push(), push()].map(awaitRefusal))).toEqual([
          QUEUE_IS_FULL,
          QUEUE_IS_FULL,
        ]);
        rules.isFull = false;
        expect((await push()).jobs).toEqual(["x"]);
      }),
    );

    for (const rule of ["isFull", "isInvalid"] as const)
      test(
        `a write that is resent once ${rule} holds has an unknown outcome`,
        withClient(async (client, { rules, cutOffFollowers }) => {
          cutOffFollowers();
          const call = toOutcome(client.push({ job: "x" }));
          await sleep(100);
          rules[rule] = true;
          disconnectClients();
          expect(await call).toEqual(UNKNOWN);
        }),
      );

    // In the other logs, a leader that is cut off steps down and dismisses its remote clients.
    if (kind === "embedded" || log === "leaderFollower")
      test(
        "a key whose outcome was unknown is not refused later",
        withClient(async (client, { rules, cutOffFollowers }) => {
          const push = () => toOutcome(client.push({ job: "x" }, { idempotencyKey: "key" }));
          cutOffFollowers();
          const first = push();
          await sleep(100);
          rules.isFull = true;
          expect([await first, await push()]).toEqual([UNKNOWN, UNKNOWN]);
        }),
      );

    test(
      "a repeat of a key that is under way gets the first call's result",
      withClient(async (client, { rules, cutOffFollowers }) => {
        const push = () => client.push({ job: "x" }, { idempotencyKey: "key" });
        cutOffFollowers();
        const first = push();
        await sleep(50);
        rules.isFull = true;
        const repeat = push();
        await sleep(50);
        linkFaults.clear();
        expect(await Promise.all([first, repeat])).toMatchObject([
          { jobs: ["x"] },
          { jobs: ["x"] },
        ]);
      }),
    );
  });
});

test("copies that a restarted node turned away do not make a refusal unknown", () =>
  withCluster("raft", async (cluster) => {
    const { rules } = await startQueue(cluster);
    await cluster.nodes.a.push({ job: "x" });
    await cluster.stopAll();
    await cluster.start("a");
    rules.isFull = true;
    const call = awaitRefusal(cluster.nodes.a.push({ job: "y" }));
    await sleep(6_000);
    await cluster.start("b");
    expect(await call).toBe(QUEUE_IS_FULL);
  }));

test("a spare passes on the primary's refusal of a new session even if it has asked twice", () =>
  withCluster("primaryBackup", async (cluster) => {
    cluster.options = { maxSessions: 3, evictSessions: false } as Untyped;
    const { leader } = await startQueue(cluster);
    await sleep(3_000);
    const spare = IDS.find((id) => cluster.nodes[id].leadership().role === "spare") as string;
    const push = (id: string, idempotencyKey: string) =>
      toOutcome(cluster.nodes[id].push({ job: "x" }, { idempotencyKey }));
    for (const key of "123") await push(leader, key);
    expect(await push(spare, "once")).toEqual(AT_LIMIT);
    linkFaults.set(spare, "cut");
    const call = push(spare, "twice");
    await sleep(400);
    linkFaults.clear();
    expect(await call).toEqual(AT_LIMIT);
  }));
