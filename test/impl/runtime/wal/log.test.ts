// Tests the write-ahead log. `FakeDisk` is an in-memory file system, and `openOn` opens the log on
// it. The disk records its calls, and its constructor takes a function that injects errors.
//
// A segment is one file of the log. An LSN is a record's position in the log. An incarnation is the
// random id of a node's data folder, so it changes when the disk is replaced.
import { describe, expect, test } from "vitest";
import { LogError } from "../../../../impl/runtime/wal/log-error.ts";
import { openLog } from "../../../../impl/runtime/wal/open-log.ts";
import { type CallKind, FakeDisk } from "./fake-disk.ts";
import { type Line, type Lines, openOn } from "./workload.ts";

const MIB = 1 << 20;
/** The disk calls that create a file atomically and durably. */
const CREATE_FILE = ["create", "write", "sync", "rename", "syncFolder"];

const line = (number: number, text = ""): Line => ({ type: "line", number, text });

const createLog = async ({ segmentBytes = 400, disk = new FakeDisk() } = {}) => {
  const { log } = await openOn(disk, { initialise: true, segmentBytes });
  disk.calls.length = 0;
  return { disk, log };
};

const callKinds = (disk: FakeDisk): CallKind[] => disk.calls.map(({ kind }) => kind);

/** The first LSN of each segment on the disk. */
const segmentsOf = (disk: FakeDisk): number[] =>
  disk
    .paths()
    .flatMap((path) => /segment-0*(\d+)\.wal$/.exec(path)?.[1] ?? [])
    .map(Number);

const catchError = async (action: () => unknown): Promise<unknown> => {
  try {
    await action();
  } catch (error) {
    return error;
  }
  return expect.fail("nothing was refused");
};

describe("appending and syncing", () => {
  test("records are numbered from 1 and survive reopening", async () => {
    const { disk, log } = await createLog();
    expect([log.lsn, log.durableLsn]).toEqual([0, 0]);
    expect(log.append([line(1), line(2)])).toBe(2);
    expect(log.append([])).toBe(2);
    expect(log.append([line(3)])).toBe(3);
    expect([log.lsn, log.durableLsn]).toEqual([3, 0]);
    expect(await log.sync()).toBe(3);
    expect([log.lsn, log.durableLsn]).toEqual([3, 3]);
    await log.close();
    expect((await openOn(disk)).durable).toEqual({ lsn: 3, records: [line(1), line(2), line(3)] });
  });

  test("appends in one event loop turn share one write and one fdatasync", async () => {
    const { disk, log } = await createLog({ segmentBytes: MIB });
    const synced: Promise<number>[] = [];
    for (let number = 1; number <= 1000; number++) {
      log.append([line(number)]);
      synced.push(log.sync());
    }
    expect(await Promise.all(synced)).toEqual(synced.map(() => 1000));
    expect(callKinds(disk)).toEqual(["write", "sync"]);
  });

  test("appends during a sync share the next sync", async () => {
    const { disk, log } = await createLog({ segmentBytes: MIB });
    log.append([line(1)]);
    const first = log.sync();

    // Wait until the first write has started.
    while (callKinds(disk).length === 0) await Promise.resolve();
    const later = [2, 3, 4].map((number) => {
      log.append([line(number)]);
      return log.sync();
    });
    expect(await Promise.all([first, ...later])).toEqual([1, 4, 4, 4]);
    expect(callKinds(disk)).toEqual(["write", "sync", "write", "sync"]);
  });

  test("the log writes only when it has records to sync", async () => {
    const { disk, log } = await createLog();
    expect(await log.sync()).toBe(0);
    log.append([line(1)]);
    await new Promise((resolve) => setTimeout(resolve, 5));
    expect(disk.calls).toEqual([]);
    await log.close();
    expect(callKinds(disk)).toEqual(["write", "sync"]);
  });

  test("a batch that is larger than a segment goes into several, each on disk before the next", async () => {
    const { disk, log } = await createLog({ segmentBytes: 300 });
    // Record 2 needs a segment of its own. Records 3 and 4 share the next one.
    const [short, long] = ["x".repeat(100), "x".repeat(500)];
    log.append([line(1, short), line(2, long), line(3, short), line(4, short)]);
    expect(await log.sync()).toBe(4);
    const batch = ["write", "sync"];
    expect(callKinds(disk)).toEqual([...batch, ...CREATE_FILE, ...batch, ...CREATE_FILE, ...batch]);
    expect(segmentsOf(disk)).toEqual([1, 2, 3]);
  });

  test("mutating a record after append does not change the log", async () => {
    const { disk, log } = await createLog();
    const changing = { ...line(1, "before") };
    log.append([changing]);
    Object.assign(changing, { text: "after" });
    await log.close();
    expect((await openOn(disk)).durable.records).toEqual([line(1, "before")]);
  });
});

describe("discarding", () => {
  const createFiveSegments = async () => {
    const { disk, log } = await createLog({ segmentBytes: 200 });
    for (let number = 1; number <= 5; number++) {
      log.append([line(number, "x".repeat(150))]);
      await log.sync();
    }
    expect(segmentsOf(disk)).toEqual([1, 2, 3, 4, 5]);
    disk.calls.length = 0;
    return { disk, log };
  };

  for (const [upTo, left] of [
    [0, [1, 2, 3, 4, 5]],
    [1, [2, 3, 4, 5]],
    [3, [4, 5]],
    [5, [5]],
  ] as const)
    test(`discard(${upTo}) keeps the segments from ${left[0]} on`, async () => {
      const { disk, log } = await createFiveSegments();
      await log.discard(upTo);
      expect(segmentsOf(disk)).toEqual(left);
      await log.close();
      const { durable } = await openOn(disk);
      expect(durable).toMatchObject({ lsn: 5, records: left.map((number) => ({ number })) });
    });

  test("records the discard durably, then deletes and syncs one segment at a time", async () => {
    const { disk, log } = await createFiveSegments();
    await log.discard(3);
    expect(callKinds(disk).slice(0, CREATE_FILE.length)).toEqual(CREATE_FILE);
    expect(callKinds(disk).slice(CREATE_FILE.length)).toEqual([
      "remove",
      "syncFolder",
      "remove",
      "syncFolder",
      "remove",
      "syncFolder",
    ]);
  });

  test("a write does not wait until all segments are deleted", async () => {
    const { disk, log } = await createFiveSegments();
    const discarded = log.discard(4);
    log.append([line(6)]);
    await log.sync();
    expect(segmentsOf(disk)).toContain(4);
    await discarded;
    expect(segmentsOf(disk)).toEqual([5, 6]);
  });

  test("waits until the log is durable up to `after`", async () => {
    const { disk, log } = await createFiveSegments();
    log.append([line(6)]);
    let done = false;
    const [upTo, after] = [4, 6];
    const discarded = log.discard(upTo, after).then(() => (done = true));
    await new Promise((resolve) => setTimeout(resolve, 5));
    expect([done, disk.calls]).toEqual([false, []]);
    await log.sync();
    await discarded;
    expect(segmentsOf(disk)).toEqual([5, 6]);
  });

  test("rejects positions that were never appended", async () => {
    const { log } = await createFiveSegments();
    for (const action of [
      () => log.discard(6),
      () => log.discard(1, 6),
      () => log.discard(Number.NaN),
    ])
      expect(await catchError(action)).toMatchObject({ code: "misuse" });
    expect(log.failure).toBeUndefined();
  });
});

describe("disk errors", () => {
  for (const [error, code] of [
    ["EIO", "input-output"],
    ["ENOSPC", "disk-full"],
    ["EDQUOT", "disk-full"],
  ] as const)
    test(`${error} rejects all pending and later calls with the same error`, async () => {
      let failing = false;
      const disk = new FakeDisk((_, kind) => (failing && kind === "sync" ? { error } : undefined));
      const { log } = await createLog({ disk });
      failing = true;
      log.append([line(1)]);
      const waiting = [log.sync(), log.discard(1), log.rememberPeer("a", "x")];
      const outcomes = await Promise.allSettled(waiting);
      expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
      expect(log.failure).toMatchObject({ name: "LogError", code, cause: { code: error } });

      // Even when the disk works again, the log does not touch it.
      failing = false;
      const before = disk.calls.length;
      const actions = [
        () => log.append([line(2)]),
        () => log.sync(),
        () => log.discard(0),
        () => log.rememberPeer("b", "x"),
        () => log.forgetPeer("b"),
      ];
      for (const action of [...actions, () => log.close(), () => log.close()])
        expect(await catchError(action)).toBe(log.failure);
      expect(disk.calls.length).toBe(before);
    });

  test("the message gives the cause and says to stop the process", async () => {
    const full = new FakeDisk((_, kind, path) =>
      kind === "write" && path.endsWith(".wal") ? { error: "ENOSPC" } : undefined,
    );
    const { log } = await createLog({ disk: full });
    log.append([line(1)]);
    expect(String(await catchError(() => log.sync()))).toBe(
      "LogError: The log in data has failed: the disk is full (ENOSPC: made up, write 'data/segment-0000000000000001.wal'). Free some " +
        "space. Stop the process, fix the cause, and start it again. Synced records are safe, but unsynced ones may be lost. " +
        "Retrying without a restart could report a record as durable that never reached the disk.",
    );
  });

  test("a failed discard that is not awaited causes no unhandled rejection", async () => {
    let unhandled: unknown;
    const onUnhandled = (error: unknown) => (unhandled = error);
    process.on("unhandledRejection", onUnhandled);
    const disk = new FakeDisk((_, kind, path) =>
      kind === "write" && path.endsWith(".wal") ? { error: "EIO" } : undefined,
    );
    const { log } = await createLog({ disk });
    log.append([line(1)]);
    void log.discard(1);
    await catchError(() => log.sync());
    await new Promise((resolve) => setTimeout(resolve, 10));
    process.off("unhandledRejection", onUnhandled);
    expect([log.failure?.code, unhandled]).toEqual(["input-output", undefined]);
  });
});

describe("closing", () => {
  test("syncs all records, releases the lock once, and rejects later calls", async () => {
    const disk = new FakeDisk();
    let released = 0;
    const { log } = await openLog<Lines>(
      "data",
      { cluster: "bank", node: "b", protocol: "lines", version: 1, initialise: true },
      { files: disk.files, lock: async () => ({ release: async () => void released++ }) },
    );
    log.append([line(1)]);
    const early = log.sync();
    await Promise.all([log.close(), log.close()]);
    expect([await early, log.durableLsn, released]).toEqual([1, 1, 1]);
    for (const action of [
      () => log.append([line(2)]),
      () => log.sync(),
      () => log.discard(1),
      () => log.rememberPeer("a", "x"),
    ])
      expect(await catchError(action)).toMatchObject({ code: "closed" });
  });

  test("a failed open releases the lock", async () => {
    let released = 0;
    const disk = new FakeDisk((_, kind) => (kind === "rename" ? { error: "EIO" } : undefined));
    const opening = openLog<Lines>(
      "data",
      { cluster: "bank", node: "b", protocol: "lines", version: 1, initialise: true },
      { files: disk.files, lock: async () => ({ release: async () => void released++ }) },
    );
    expect(await catchError(() => opening)).toMatchObject({
      code: "input-output",
      message: expect.stringContaining("cannot be opened"),
    });
    expect(released).toBe(1);
  });
});

describe("records", () => {
  test("an invalid record rejects its whole batch", async () => {
    const { log } = await createLog();
    const bad = { type: "line", number: 2, text: new Map() } as unknown as Line;
    expect(await catchError(() => log.append([line(1), bad]))).toBeInstanceOf(LogError);

    // The valid record was not appended either, and the log still works.
    expect(log.lsn).toBe(0);
    expect(log.append([line(1)])).toBe(1);
    expect(await log.sync()).toBe(1);
  });
});

describe("peers", () => {
  test("rememberPeer rejects a changed incarnation until forgetPeer is called", async () => {
    const { disk, log } = await createLog();
    await log.rememberPeer("a", "first");

    // The same incarnation needs no write.
    disk.calls.length = 0;
    await log.rememberPeer("a", "first");
    expect(disk.calls).toEqual([]);

    // Another one is rejected, without failing the log.
    const error = await catchError(() => log.rememberPeer("a", "second"));
    expect(error).toMatchObject({
      code: "peer-replaced",
      message: expect.stringMatching(/had incarnation first and now has second/),
    });
    expect([log.failure, [...log.peers]]).toEqual([undefined, [["a", "first"]]]);
    await log.close();
    const { log: reopened } = await openOn(disk);
    expect([...reopened.peers]).toEqual([["a", "first"]]);
    await reopened.forgetPeer("a");
    await reopened.rememberPeer("a", "second");
    expect([...reopened.peers]).toEqual([["a", "second"]]);
  });

  test("concurrent rememberPeer calls are all stored", async () => {
    const { disk, log } = await createLog();
    await Promise.all([
      log.rememberPeer("a", "1"),
      log.rememberPeer("c", "2"),
      log.rememberPeer("d", "3"),
    ]);
    await log.close();
    expect(new Map((await openOn(disk)).log.peers)).toEqual(
      new Map([
        ["a", "1"],
        ["c", "2"],
        ["d", "3"],
      ]),
    );
  });

  test("peers.json can be written by hand, without a checksum", async () => {
    const { disk, log } = await createLog();
    await log.close();
    disk.edit("data/peers.json", () => Buffer.from('{"format": 1, "peers": [["a", "first"]]}'));
    expect([...(await openOn(disk)).log.peers]).toEqual([["a", "first"]]);
  });
});
