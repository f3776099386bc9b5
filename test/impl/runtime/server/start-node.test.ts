// Tests startNode with real sockets and files. In the sample protocol "adder", nodes a and b keep
// the same sum on both disks, and `Toss` returns a random choice. `introduce` and `moved` tell
// nodes their peer's address.
//
// A core is a node's logic without I/O: it turns an input into a new state and effects, such as
// sending a message. An incarnation is the random id of a node's data folder, so it changes when
// the disk is replaced.
import { cpSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { startNode } from "../../../../impl/runtime/server/start-node.ts";
import type { Files } from "../../../../impl/runtime/wal/files.ts";
import { lockDirectory } from "../../../../impl/runtime/wal/lock.ts";
import { realFiles } from "../../../../impl/runtime/wal/real-files.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { closedAddress } from "../tcp/echo-nodes.ts";
import { connectRaw, helloFrame } from "../tcp/raw-connection.ts";
import { add, adderClient, introduce, optionsOf, startAdder, sum } from "./nodes.ts";

const startTwoNodes = async (data = temporaryFolder(), initialise = true) => {
  const [a, b] = [
    await startAdder("a", join(data, "a"), { initialise }),
    await startAdder("b", join(data, "b"), { initialise }),
  ];
  introduce(a, b);
  return { a, b, data };
};

const kindsOf = (events: readonly { kind: string }[]) => events.map(({ kind }) => kind);

test("two nodes compute the same sum, and keep it across a restart", async () => {
  const { a, b, data } = await startTwoNodes();
  const [one, other] = [adderClient([a.node.address]), adderClient([b.node.address])];
  await Promise.all(Array.from({ length: 200 }, (_, i) => (i % 2 ? one : other).request(add(i))));
  const total = { type: "Total", total: 19_900 };
  expect(await one.request(sum)).toEqual(total);
  expect(await other.request(sum)).toEqual(total);
  await a.node.stop();
  await b.node.stop();
  expect(await a.node.ended).toBeUndefined();

  const restarted = await startTwoNodes(data, false);
  expect(restarted.a.node.incarnation).toBe(a.node.incarnation);
  expect(await adderClient([restarted.a.node.address]).request(sum)).toEqual(total);
  expect(await adderClient([restarted.b.node.address]).request(sum)).toEqual(total);
});

test("a write is not acknowledged until it is on both disks", async () => {
  const { a, b } = await startTwoNodes();
  const client = adderClient([a.node.address]);
  await client.request(add(1));
  await b.node.stop();
  const answer = client.request(add(2), { timeoutMs: 400 });
  await expect(answer).rejects.toMatchObject({ outcome: "unknown" });
});

test("a request that is retried after a restart is applied once", async () => {
  const { a, b, data } = await startTwoNodes();
  const client = adderClient([a.node.address]);
  expect(await client.request(add(7))).toEqual({ type: "Total", total: 7 });
  await a.node.stop();
  const restarted = await startAdder("a", join(data, "a"), { listen: a.node.address });
  introduce(restarted, b);
  expect(await client.request(add(7), { seq: 1 })).toEqual({ type: "Total", total: 7 });
});

test("a running node resolves choices at random", async () => {
  const { a } = await startTwoNodes();
  const client = adderClient([a.node.address]);
  const tossed = await Promise.all(
    Array.from({ length: 200 }, () => client.request({ type: "Toss", of: 2 })),
  );
  expect(new Set(tossed.map((result) => result.type === "Tossed" && result.index))).toEqual(
    new Set([0, 1]),
  );
});

test("the state survives a restart after records were discarded", async () => {
  const { a, b, data } = await startTwoNodes();
  const client = adderClient([a.node.address]);
  for (let i = 0; i < 120; i++) await client.request(add(1));
  await a.node.stop();
  const restarted = await startAdder("a", join(data, "a"));
  introduce(restarted, b);
  expect(await adderClient([restarted.node.address]).request(sum)).toEqual({
    type: "Total",
    total: 120,
  });
});

test("a message that the core rejects is reported and counted, and its connection stays open", async () => {
  const { a, b } = await startTwoNodes();
  await b.node.stop();
  const other = connectRaw(a.node.address);
  const hello = {
    cluster: "two",
    protocol: "adder",
    node: "b",
    incarnation: b.node.incarnation,
  } as const;
  other.send(helloFrame(hello));
  await other.waitForHello();
  other.sendFrame("message", { type: "Copied", id: "no such" });
  await until("the rejection", () => a.node.counts().rejected === 1);
  expect(a.events.find(({ kind }) => kind === "rejected")).toMatchObject({
    from: "b",
    why: "it copied no such, which is not here",
  });
  expect(other.closed).toBe(false);
});

test("onEvent reports every step of the core, starting with the boot", async () => {
  const { a } = await startTwoNodes();
  await adderClient([a.node.address]).request(add(5));
  const steps = a.events.flatMap((event) => (event.kind === "step" ? [event] : []));
  expect(steps[0].input).toBeUndefined();
  const requestStep = steps.find(({ input }) => input?.kind === "request");
  expect(requestStep?.effects.map(({ kind }) => kind)).toEqual(["append", "send", "setTimer"]);
  expect(steps.some(({ input }) => input?.kind === "durable" && input.lsn === 1)).toBe(true);
});

test("a stopping node finishes and answers the requests that it has accepted", async () => {
  const disk = createHangingDisk();
  const a = await startAdder(
    "a",
    join(temporaryFolder(), "a"),
    { initialise: true },
    { files: disk.files, lock: lockDirectory },
  );
  const client = adderClient([a.node.address]);
  await client.request({ type: "Toss", of: 1 });
  disk.hang();
  void client.request(add(5)).catch(() => undefined);
  const answer = client.request(sum);
  await until("both are taken", () => a.events.filter(({ kind }) => kind === "step").length === 5);
  const stopped = a.node.stop();
  disk.resume();
  expect(await answer).toEqual({ type: "Total", total: 5 });
  await stopped;
  expect(kindsOf(a.events).at(-1)).toBe("stopped");
});

describe("startNode fails with a reason", () => {
  test("without an address", async () => {
    const { listen: _, ...options } = optionsOf("a", temporaryFolder());
    await expect(startNode({ ...options, peers: { b: closedAddress } })).rejects.toThrow(
      'node "a" has no address to listen at',
    );
  });

  test("without a log, unless `initialise` is set", async () => {
    const data = join(temporaryFolder(), "a");
    await expect(startAdder("a", data)).rejects.toMatchObject({ code: "not-initialised" });
  });

  test("at an address in use, and releases the log", async () => {
    const data = join(temporaryFolder(), "a");
    const { a } = await startTwoNodes();
    await expect(
      startAdder("a", data, { initialise: true, listen: a.node.address }),
    ).rejects.toThrow("EADDRINUSE");
    await startAdder("a", data);
  });

  test("on a log that another node has open", async () => {
    const { data } = await startTwoNodes();
    await expect(startAdder("a", join(data, "a"))).rejects.toMatchObject({ code: "locked" });
  });
});

describe("disk faults", () => {
  test("a node with a wiped disk cannot rejoin, even after its peer restarts", async () => {
    const { a, b, data } = await startTwoNodes();
    await until("they have met", () => a.node.connected().length + b.node.connected().length === 2);
    await b.node.stop();
    rmSync(join(data, "b"), { recursive: true });
    const wiped = await startAdder("b", join(data, "b"), { initialise: true });
    wiped.node.moved("a", a.node.address);
    expect(await wiped.node.ended).toMatchObject({
      message: expect.stringContaining("its disk was wiped or replaced"),
    });
    await a.node.stop();
    const restarted = await startAdder("a", join(data, "a"));
    await expect(startAdder("b", join(data, "b"))).rejects.toThrow("stays refused");
    rmSync(join(data, "b"), { recursive: true });
    const rewiped = await startAdder("b", join(data, "b"), { initialise: true });
    rewiped.node.moved("a", restarted.node.address);
    expect(await rewiped.node.ended).toMatchObject({
      message: expect.stringContaining("its disk was wiped or replaced"),
    });
    expect(restarted.node.connected()).toEqual([]);
  });

  test("a node with an older copy of its folder cannot rejoin", async () => {
    const { a, b, data } = await startTwoNodes();
    await b.node.stop();
    cpSync(join(data, "b"), join(data, "copy"), {
      recursive: true,
      filter: (path) => !path.endsWith("lock"),
    });
    const restarted = await startAdder("b", join(data, "b"));
    introduce(a, restarted);
    await adderClient([a.node.address]).request(add(1));
    await restarted.node.stop();
    const restored = await startAdder("b", join(data, "copy"));
    restored.node.moved("a", a.node.address);
    expect((await restored.node.ended)?.message).toMatch(
      /^node "b" has a log that ends at record 0, but it had reached record \d+: its folder is an older copy/,
    );
  });

  test("a truncated log is rejected unchanged, instead of being treated as a torn write", async () => {
    const { a, b, data } = await startTwoNodes();
    await adderClient([a.node.address]).request(add(1));
    await b.node.stop();
    const file = join(data, "b", "segment-0000000000000001.wal");
    truncateSync(file, statSync(file).size - 1);
    const { size } = statSync(file);
    await expect(startAdder("b", join(data, "b"))).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("it was truncated, or is an older copy"),
    });
    expect(statSync(file).size).toBe(size);
  });

  test("a failed sync stops the node before it acknowledges the write", async () => {
    let broken = false;
    const data = temporaryFolder();
    const environment = { files: failingFiles(() => broken), lock: lockDirectory };
    const c = await startAdder("a", join(data, "a"), { initialise: true }, environment);
    const b = await startAdder("b", join(data, "b"), { initialise: true });
    introduce(c, b);
    const client = adderClient([c.node.address]);
    await until(
      "they have met",
      () => c.node.connected().length === 1 && b.node.connected().length === 1,
    );
    broken = true;
    const answer = client.request(add(1), { timeoutMs: 60_000 }).catch((error: Error) => error);
    const error = await c.node.ended;
    await client.close();
    expect(await answer).toMatchObject({ outcome: "unknown" });
    expect(error).toMatchObject({
      code: "input-output",
      message: expect.stringContaining("Stop the process"),
    });
    expect(kindsOf(c.events).filter((kind) => kind === "failed" || kind === "stopped")).toEqual([
      "failed",
    ]);
    const steps = c.events.flatMap((event) =>
      event.kind === "step" && event.input ? [event.input.kind] : [],
    );
    // On a slow disk, the adder's retry timer fires before the sync fails.
    expect(steps.filter((kind) => kind !== "timer")).toEqual(["request"]);
    expect(b.node.state.total).toBe(0);
    const later = adderClient([c.node.address]);
    await expect(later.request(add(2), { timeoutMs: 200 })).rejects.toMatchObject({
      outcome: "not-sent",
    });
  });
});

test("a node stops if it cannot record a new peer on disk", async () => {
  let broken = false;
  const data = temporaryFolder();
  const environment = { files: failingFiles(() => broken), lock: lockDirectory };
  const c = await startAdder("a", join(data, "a"), { initialise: true }, environment);
  const b = await startAdder("b", join(data, "b"), { initialise: true });
  broken = true;
  introduce(c, b);
  expect(await c.node.ended).toMatchObject({ code: "input-output" });
});

/** A file system that calls the hook before each sync. */
const filesWithSyncHook = (sync: () => Promise<void>): Files => ({
  ...realFiles,
  open: async (path, how) => {
    const file = await realFiles.open(path, how);
    const hookedSync = async () => {
      await sync();
      await file.sync();
    };
    return { write: file.write, truncate: file.truncate, close: file.close, sync: hookedSync };
  },
});

const failingFiles = (broken: () => boolean): Files =>
  filesWithSyncHook(async () => {
    if (broken()) throw Object.assign(new Error("EIO: i/o error, fdatasync"), { code: "EIO" });
  });

/** Syncs block between `hang` and `resume`. */
const createHangingDisk = () => {
  let [waiting, resume] = [Promise.resolve(), (): void => undefined];
  const hang = () => {
    waiting = new Promise((resolve) => {
      resume = resolve;
    });
  };
  return { files: filesWithSyncHook(() => waiting), hang, resume: () => resume() };
};
