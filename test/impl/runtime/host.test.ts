// A core is a node's logic without I/O: it turns an input into a new state and effects, such as
// sending a message. A host performs those effects on a model of a disk. Messages are `held` until
// their records are synced, and are then `leaving`.
//
// A script maps an input, such as "do write", to its effects, and the core lists its inputs in
// `seen`. `append(lsn, …)` writes records from that log position on. The last argument of `send`
// and `reply` is the position that must be on disk first, or 0 for none.

import { describe, expect, test } from "vitest";
import type { Effect } from "../../../impl/runtime/core.ts";
import { createCheckedDriver } from "../../../impl/runtime/driver.ts";
import { emptyDisk, firstLsn, type HostStep, lastLsn } from "../../../impl/runtime/host.ts";
import {
  bootHost,
  crashHost,
  dropRecords,
  handleInput,
  syncHost,
} from "../../../impl/runtime/host-steps.ts";
import {
  append,
  reply,
  type Script,
  type Scripted,
  scripted,
  scriptRequest,
  send,
} from "./scripted-core.ts";

const bootNode = (script: Script) => {
  const driver = createCheckedDriver(scripted, { a: script, b: {} });
  const request = (step: HostStep<Scripted>, what: string) =>
    handleInput(driver, "a", step.host, { kind: "request", ...scriptRequest(what) });
  return { driver, booted: bootHost(driver, "a", emptyDisk), request };
};
const outgoingTexts = (step: HostStep<Scripted>) =>
  step.leaving.map((effect) => (effect.kind === "send" ? effect.message.text : effect.result.what));
const write = [
  append(1, "one", "two"),
  send("b", "now", 0),
  send("b", "after one", 1),
  reply("after two", 2),
  append(3, "three"),
];

describe("messages and replies wait for the disk", () => {
  test("only those that depend on no record are sent at once", () => {
    const { booted, request } = bootNode({ "do write": write });
    const step = request(booted, "write");
    expect(outgoingTexts(step)).toEqual(["now"]);
    expect(step.host.held).toHaveLength(2);
    expect(step.effects).toEqual(write);
    expect(step.host.disk).toMatchObject({
      lsn: 0,
      records: [],
      pending: [{ text: "one" }, { text: "two" }, { text: "three" }],
    });
  });

  test("each sync releases those that waited for it, ahead of the core's reaction to the sync", () => {
    const { driver, booted, request } = bootNode({
      "do write": write,
      "durable 2": [send("b", "heard of it", 2)],
    });
    const syncedTo1 = syncHost(driver, "a", request(booted, "write").host, 1);
    expect(outgoingTexts(syncedTo1)).toEqual(["after one"]);
    const syncedTo2 = syncHost(driver, "a", syncedTo1.host, 2);
    expect(outgoingTexts(syncedTo2)).toEqual(["after two", "heard of it"]);
    expect(syncedTo2.host.core.seen).toEqual(["do write", "durable 1", "durable 2"]);
    expect(syncedTo2.host.disk).toMatchObject({
      lsn: 2,
      records: [{ text: "one" }, { text: "two" }],
      pending: [{ text: "three" }],
    });
  });

  test.each([0, 1, 2, 3])(
    "a crash that keeps %i records restores only those, and drops the waiting messages",
    (lsn) => {
      const { driver, booted, request } = bootNode({ "do write": write });
      const down = crashHost(request(booted, "write").host, lsn);
      expect(down).toMatchObject({
        up: false,
        core: undefined,
        held: [],
        disk: { lsn, pending: [] },
      });
      const rebooted = bootHost(driver, "a", down.disk);
      expect(rebooted.host.core.seen).toEqual(["one", "two", "three"].slice(0, lsn));
      expect(rebooted.leaving).toEqual([]);
    },
  );
});

describe("discarded records", () => {
  // Record 3 replaces records 1 and 2.
  const discard: Effect<Scripted> = { kind: "discard", upTo: 2, after: 3 };
  const script = { "do write": [append(1, "one", "two", "all so far"), discard] };

  test("stay until the record that replaces them is durable", () => {
    const { driver, booted, request } = bootNode(script);
    const syncedTo2 = syncHost(driver, "a", request(booted, "write").host, 2);
    expect(syncedTo2.host.disk.discarded).toBe(0);
    const syncedTo3 = syncHost(driver, "a", syncedTo2.host, 3);
    expect(syncedTo3.host.disk).toMatchObject({ lsn: 3, discarded: 2, records: [{}, {}, {}] });

    // Once the discarded records are really dropped, only record 3 remains.
    expect(firstLsn(dropRecords(syncedTo3.host.disk, 2))).toBe(3);
    expect(lastLsn(dropRecords(syncedTo3.host.disk, 2))).toBe(3);
  });

  test.each([
    [0, ["one", "two", "all so far"]],
    [1, ["two", "all so far"]],
    [2, ["all so far"]],
  ])("a boot without the first %i receives the remaining records", (forgotten, records) => {
    const { driver, booted, request } = bootNode(script);
    const written = request(booted, "write");
    const synced = syncHost(driver, "a", written.host, 3);
    const down = crashHost(synced.host, 3);
    expect(bootHost(driver, "a", down.disk, forgotten).host.core.seen).toEqual(records);
    expect(() => bootHost(driver, "a", down.disk, 3)).toThrow(
      "Cannot boot without the records up to 3: only those up to 2 were discarded.",
    );
  });
});

test("timers can be set, reset and cancelled, and are removed when they fire", () => {
  const set = (timer: "first" | "second", max: number) =>
    ({ kind: "setTimer", timer, milliseconds: [10, max] }) as const;
  const cancel: Effect<Scripted> = { kind: "cancelTimer", timer: "first" };
  const { driver, booted, request } = bootNode({
    boot: [set("first", 20), set("second", 20), set("first", 30)],
    "do stop": [cancel, cancel],
  });
  expect(booted.host.timers).toEqual({ first: [10, 30], second: [10, 20] });
  const fired = handleInput(driver, "a", booted.host, { kind: "timer", timer: "second" });
  expect(fired.host.timers).toEqual({ first: [10, 30] });
  expect(() => handleInput(driver, "a", fired.host, { kind: "timer", timer: "second" })).toThrow(
    'Node a has no timer "second". Armed timers: first.',
  );
  expect(request(fired, "stop").host.timers).toEqual({});
});

test("a pending choice blocks all other inputs", () => {
  // A core gets randomness by asking its host to choose, here between options 0 and 1.
  const { driver, booted, request } = bootNode({
    "do toss": [{ kind: "choose", label: "coin", of: 2 }, append(1, "tossed")],
  });
  const { host } = request(booted, "toss");
  expect(host.choice).toEqual({ label: "coin", of: 2 });

  // A request, a sync and an option out of range are all rejected.
  expect(() =>
    handleInput(driver, "a", host, { kind: "request", ...scriptRequest("toss") }),
  ).toThrow('is waiting for the choice "coin" among 2');
  expect(() => syncHost(driver, "a", host, 1)).toThrow('is waiting for the choice "coin"');
  expect(() => handleInput(driver, "a", host, { kind: "choice", label: "coin", index: 2 })).toThrow(
    "is waiting for the choice",
  );

  // A valid option is accepted, but only once.
  const chosen = handleInput(driver, "a", host, { kind: "choice", label: "coin", index: 1 });
  expect(chosen.host).toMatchObject({ choice: undefined, core: { seen: ["do toss", "choice 1"] } });
  expect(() =>
    handleInput(driver, "a", chosen.host, { kind: "choice", label: "coin", index: 1 }),
  ).toThrow("but did not request one");
});

describe("the host rejects invalid effects", () => {
  const invalidEffects: [what: string, effects: readonly unknown[], message: string][] = [
    [
      "a gap in the log",
      [append(2, "x")],
      "`append` numbers its records from 2, but the next record of the log is 1.",
    ],
    [
      "the same number twice",
      [append(1, "x"), append(1, "y")],
      "numbers its records from 1, but the next record of the log is 2.",
    ],
    ["nothing to append", [append(1)], "`append` appends no record; leave the effect out."],
    [
      "a record that is not there",
      [send("b", "x", 1)],
      "`send` waits for record 1, but the last one appended before it is 0.",
    ],
    [
      "a record that comes later",
      [reply("x", 1), append(1, "x")],
      "`reply` waits for record 1, but the last one appended before it is 0.",
    ],
    ["a record number of NaN", [reply("x", Number.NaN)], "waits for record NaN"],
    [
      "an unknown recipient",
      [send("c", "x", 0)],
      '`send` is addressed to unknown node "c"; the nodes are a, b.',
    ],
    [
      "discarding too much",
      [append(1, "x"), { kind: "discard", upTo: 2, after: 1 }],
      "discards records up to 2, but `upTo` must not exceed `after`, which is 1",
    ],
    [
      "a reversed timer interval",
      [{ kind: "setTimer", timer: "first", milliseconds: [20, 10] }],
      "has the interval 20 to 10",
    ],
    [
      "a choice without options",
      [{ kind: "choose", label: "coin", of: 0 }],
      "`choose` has 0 possibilities",
    ],
    [
      "two choices",
      [
        { kind: "choose", label: "a", of: 1 },
        { kind: "choose", label: "b", of: 1 },
      ],
      'comes before the choice "a"',
    ],
    ["no known kind", [{ kind: "wish" }], "`wish` is not a known kind of effect"],
  ];

  test.each(invalidEffects)("%s", (_, effects, message) => {
    const { booted, request } = bootNode({ "do it": effects as readonly Effect<Scripted>[] });
    expect(() => request(booted, "it")).toThrow(message);
    expect(() => request(booted, "it")).toThrow(/^scripted, node a: /);
  });

  test("syncing or keeping records that the disk does not have", () => {
    const { driver, booted, request } = bootNode({ "do write": [append(1, "x")] });
    const { host } = request(booted, "write");
    expect(() => syncHost(driver, "a", host, 2)).toThrow(
      "Node a cannot sync up to 2: the pending records are 1 to 1.",
    );

    // A crash cannot lose a synced record.
    expect(() => crashHost(syncHost(driver, "a", host, 1).host, 0)).toThrow(
      "cannot keep the log up to 0",
    );
    expect(() => crashHost(crashHost(host, 0), 0)).toThrow("A node that is down cannot crash.");
  });
});
