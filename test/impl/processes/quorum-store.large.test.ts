// Kills a put's coordinator, or a replica that stores it, at each record of their logs. A crash
// point is a type of log record and a moment of its write: requested, torn, written, synced, or
// sent (the messages that waited for it have left). A coordinator logs a put's version as `Write`,
// and a replica its value as `Copy`.

import { expect, test } from "vitest";
import type { QuorumStore } from "../../../impl/replication/quorum-store/protocol.ts";
import type { KeyCommand } from "../../../impl/replication/quorum-store/schema.ts";
import type { Client } from "../../../impl/runtime/tcp/client.ts";
import { RequestFailed } from "../../../impl/runtime/tcp/request-failed.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { findNonLinearizableKey, type Operation } from "../replication/quorum-store/histories.ts";
import { MOMENTS } from "./crash-point.ts";
import { startCrashingCluster } from "./crashing-cluster.ts";
import { storeClient } from "./store-client.ts";

/** Returns the value of a successful get, and throws for any other result. */
const valueOf = (result: QuorumStore["result"]): string | null => {
  if (result.type === "value") return result.value;
  throw new Error(`a get was answered with ${JSON.stringify(result)}`);
};

const REPLICAS = ["a", "b", "c"] as const;

/** Node a coordinates the puts, and node b is one of its replicas. */
const ALL = (["a Started", "a Write", "a Copy", "b Copy"] as const).flatMap((where) =>
  MOMENTS.map((moment) => {
    const [node, record] = where.split(" ") as ["a" | "b", string];
    return { node, record, moment };
  }),
);
/** Each record gets one moment, which changes with the seed. */
const POINTS = sampleEvenly(ALL, ALL.length / MOMENTS.length);

test("an acknowledged put survives any crash, and so does an unacknowledged one once it has been read", async () => {
  const cluster = await startCrashingCluster(REPLICAS);
  const [a, b, c] = REPLICAS.map((node) => storeClient(cluster.addresses[node]));
  const acknowledged: string[] = [];
  /** The latest value that was acknowledged or read. Unconfirmed puts may still appear later. */
  let last: string | null = null;
  const unconfirmed = new Set<string>();
  const expectValidRead = async (client: Client<QuorumStore>): Promise<void> => {
    const value = valueOf(await client.request({ type: "get", key: "k" }));
    if (value === last) return;
    expect([...unconfirmed], `was there, though ${last} was read or written after it`).toContain(
      value,
    );
    unconfirmed.delete(value as string);
    last = value;
  };

  for (const [i, { node, ...point }] of POINTS.entries()) {
    const value = `${i}: ${node} ${point.record} ${point.moment}`;
    // A replica writes `Started` when it coordinates for the first time since it booted.
    if (point.record === "Started") await cluster.restart("a");
    await cluster.crashAt(node, point);
    const put = a
      .request({ type: "put", key: "k", value }, { once: true })
      .catch((error: Error) => error);
    await cluster.restartAfterCrash(node);
    const answer = await put;
    if (
      answer instanceof Error &&
      !(answer instanceof RequestFailed && answer.outcome === "unknown")
    )
      throw answer;
    if (!(answer instanceof Error) && answer.type === "written") {
      acknowledged.push(value);
      last = value;
    } else unconfirmed.add(value);
    for (const client of [b, c, a, b]) await expectValidRead(client);
  }
  // A put must succeed if only one of its three replicas crashes.
  expect(acknowledged).toEqual(
    expect.arrayContaining(
      POINTS.flatMap(({ node, moment }, i) => (node === "b" ? [`${i}: b Copy ${moment}`] : [])),
    ),
  );
  await cluster.killAll();
  for (const client of [a, b, c]) await expectValidRead(client);
  expect(await cluster.stopAll()).toEqual([0, 0, 0]);
});

test("a put that is retried after its coordinator crashed takes effect once", async () => {
  const cluster = await startCrashingCluster(REPLICAS);
  const [a, b, c] = REPLICAS.map((node) => storeClient(cluster.addresses[node]));
  const history: Operation[] = [];
  const recordRequest = async (client: Client<QuorumStore>, command: KeyCommand): Promise<void> => {
    const called = performance.now();
    const result = await client.request(command);
    history.push({ command, called, returned: performance.now(), result });
  };

  for (const { record, moment } of POINTS.filter(
    ({ node, record }) => node === "a" && record !== "Started",
  )) {
    const key = `${record} ${moment}`;
    const get = { type: "get", key } as const;
    await cluster.crashAt("a", { record, moment });
    const put = recordRequest(a, { type: "put", key, value: "x" });
    await cluster.ended("a");
    for (const client of [b, c]) await recordRequest(client, get);
    await recordRequest(c, { type: "put", key, value: "y" });
    await recordRequest(b, get);
    await cluster.restart("a");
    await put;
    for (const client of [c, a, b]) await recordRequest(client, get);
  }
  expect(
    history.filter(({ result }) => result?.type !== "written" && result?.type !== "value"),
  ).toEqual([]);
  expect(findNonLinearizableKey(history)).toBe(undefined);
  expect(await cluster.stopAll()).toEqual([0, 0, 0]);
});

test("a put that only one replica stored is not acknowledged, and can be lost", async () => {
  const cluster = await startCrashingCluster(REPLICAS);
  const [a, b, c] = REPLICAS.map((node) => storeClient(cluster.addresses[node]));
  expect(await a.request({ type: "put", key: "k", value: "old" })).toMatchObject({
    type: "written",
  });
  for (const node of ["b", "c"] as const)
    await cluster.crashAt(node, { record: "Copy", moment: "requested" });
  const put = a
    .request({ type: "put", key: "k", value: "new" }, { once: true })
    .catch((error: Error) => error);
  await Promise.all([cluster.ended("b"), cluster.ended("c")]);
  await cluster.kill("a");
  expect(await put).toMatchObject({ outcome: "unknown" });
  await Promise.all([cluster.restart("b"), cluster.restart("c")]);
  for (const client of [b, c])
    expect(valueOf(await client.request({ type: "get", key: "k" }))).toBe("old");
});
