// A core is a node's logic without I/O: it turns an input into a new state and effects, such as
// sending a message. The engine performs those effects in a server. Here it runs on a fake log
// whose syncs finish only when the test says so.
//
// `append(lsn, …)` writes records from that log position on. The last argument of `send` and
// `reply` is the position that must be on disk first, or 0 for none.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Core, Effect, Input } from "../../../../impl/runtime/core.ts";
import type { Driver } from "../../../../impl/runtime/driver.ts";
import {
  type Engine,
  type EngineContext,
  startEngine,
} from "../../../../impl/runtime/server/engine.ts";

/** A protocol whose messages list the effects that the core should return. */
interface Puppet {
  readonly config: undefined;
  readonly state: { readonly inputs: readonly Input<Puppet>[] };
  readonly message: { readonly type: "Do"; readonly effects: readonly Effect<Puppet>[] };
  readonly record: { readonly type: "Note"; readonly text: string };
  readonly command: { readonly type: "Do"; readonly effects: readonly Effect<Puppet>[] };
  readonly result: { readonly type: "Done"; readonly text: string };
  readonly timer: "one" | "two";
}

const requestedEffects = (input: Input<Puppet>): readonly Effect<Puppet>[] => {
  if (input.kind === "message") return input.message.effects;
  if (input.kind === "request") return input.command.effects;
  return [];
};

const puppet: Core<Puppet> = {
  name: "puppet",
  version: 1,
  // At boot, the core sends b the text of each record on its disk.
  boot: (_, __, { records }) => ({
    state: { inputs: [] },
    effects: records.map(({ text }) => send("b", text)),
  }),
  step: ({ inputs }, input) => ({
    state: { inputs: [...inputs, input] },
    effects: requestedEffects(input),
  }),
};

const driver: Driver<Puppet> = {
  name: "puppet",
  nodes: ["a", "b"],
  boot: (node, disk) => puppet.boot(undefined, node, disk),
  step: (_, state, input) => puppet.step(state, input),
};

const append = (lsn: number, ...texts: string[]): Effect<Puppet> => ({
  kind: "append",
  lsn,
  records: texts.map((text) => ({ type: "Note", text })),
});
// The text travels inside a `reject` effect, so delivering the message logs "rejected TEXT".
const send = (to: string, text: string, after = 0): Effect<Puppet> => ({
  kind: "send",
  to,
  message: { type: "Do", effects: [{ kind: "reject", from: text, why: "" }] },
  after,
});
const reply = (text: string, after = 0): Effect<Puppet> => ({
  kind: "reply",
  session: "s",
  seq: 1,
  result: { type: "Done", text },
  after,
});

interface Fixture {
  readonly node: Engine<Puppet>;
  /** What the engine has done so far, one line per action. */
  readonly log: string[];
  /** Makes the core return these effects. */
  emit(...effects: Effect<Puppet>[]): void;
  /** Completes the sync in progress. */
  finishSync(upTo: number): Promise<void>;
  failSync(error: Error): Promise<void>;
  readonly syncs: number;
  /** The kinds of the inputs that the core has received. */
  readonly inputKinds: () => string[];
}

const textIn = ({ effects }: Puppet["message"]): string =>
  effects[0].kind === "reject" ? effects[0].from : "";

const createFixture = (
  disk = { lsn: 0, records: [] as Puppet["record"][] },
  context: Partial<EngineContext<Puppet>> = {},
): Fixture => {
  const log: string[] = [];
  let running: { resolve(lsn: number): void; reject(error: Error): void } | undefined;
  let syncs = 0;
  let last = disk.lsn;
  const node = startEngine<Puppet>(driver, "a", disk, {
    log: {
      append: (records) => {
        log.push(`append ${records.map(({ text }) => text)}`);
        return (last += records.length);
      },
      sync: () =>
        new Promise((resolve, reject) => {
          syncs++;
          running = { resolve, reject };
        }),
      discard: async (upTo) => void log.push(`discard ${upTo}`),
    },
    send: (to, message) => void log.push(`send ${to} ${textIn(message)}`),
    reply: (session, seq, { text }) => void log.push(`reply ${session} ${seq} ${text}`),
    rejected: (from) => void log.push(`rejected ${from}`),
    failed: (error) => void log.push(`failed ${(error as Error).message}`),
    ...context,
  });
  const flushPromises = () => vi.advanceTimersByTimeAsync(0);
  return {
    node,
    log,
    emit: (...effects) =>
      node.take({ kind: "message", from: "b", message: { type: "Do", effects } }),
    finishSync: async (upTo) => {
      running?.resolve(upTo);
      await flushPromises();
    },
    failSync: async (error) => {
      running?.reject(error);
      await flushPromises();
    },
    get syncs() {
      return syncs;
    },
    inputKinds: () => node.state.inputs.map(({ kind }) => kind),
  };
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("sending", () => {
  test("an effect waits only for its own record, and the core is notified of each sync", async () => {
    const { emit, log, finishSync, inputKinds } = createFixture();
    emit(
      append(1, "x", "y"),
      send("b", "now"),
      send("b", "later", 2),
      reply("sooner", 1),
      reply("now too"),
    );
    expect(log).toEqual(["append x,y", "send b now", "reply s 1 now too"]);
    await finishSync(1);
    expect(log.slice(3)).toEqual(["reply s 1 sooner"]);
    await finishSync(2);
    expect(log.slice(4)).toEqual(["send b later"]);
    expect(inputKinds()).toEqual(["message", "durable", "durable"]);
  });

  test("records appended during a sync share the next sync", async () => {
    const fixture = createFixture();
    fixture.emit(append(1, "x"), reply("x", 1));
    fixture.emit(append(2, "y"), reply("y", 2));
    fixture.emit(append(3, "z"), reply("z", 3));
    expect(fixture.syncs).toBe(1);

    // The first sync covers only x. The second covers both y and z.
    await fixture.finishSync(1);
    expect(fixture.log.slice(3)).toEqual(["reply s 1 x"]);
    expect(fixture.syncs).toBe(2);
    await fixture.finishSync(3);
    expect(fixture.log.slice(4)).toEqual(["reply s 1 y", "reply s 1 z"]);
    expect(fixture.syncs).toBe(2);
    expect(fixture.node.pending).toBe(0);
  });

  test("a discard waits until its record is durable", async () => {
    const { emit, log, finishSync } = createFixture({
      lsn: 5,
      records: [{ type: "Note", text: "old" }],
    });
    emit(append(6, "snapshot"), { kind: "discard", upTo: 5, after: 6 });
    expect(log).toEqual(["send b old", "append snapshot"]);
    await finishSync(6);
    expect(log.slice(2)).toEqual(["discard 5"]);
  });

  test("a message to the node itself is delivered asynchronously", async () => {
    const { emit, log } = createFixture();
    emit(send("a", "myself"), send("b", "other"));
    expect(log).toEqual(["send b other"]);
    await vi.advanceTimersByTimeAsync(1);
    expect(log).toEqual(["send b other", "rejected myself"]);
  });
});

describe("choices", () => {
  test("are answered before anything else, within their range", () => {
    const { emit, node } = createFixture();
    const seen = new Set<number>();
    for (let i = 0; i < 200; i++) emit({ kind: "choose", label: "which", of: 3 });

    // Each message asks for a choice, so the answer must be the very next input.
    for (const [i, input] of node.state.inputs.entries()) {
      expect(input.kind).toBe(i % 2 === 0 ? "message" : "choice");
      if (input.kind === "choice") seen.add(input.index);
    }
    expect([...seen].sort()).toEqual([0, 1, 2]);
  });
});

describe("timers", () => {
  const set = (timer: "one" | "two", ms: number): Effect<Puppet> => ({
    kind: "setTimer",
    timer,
    milliseconds: [ms, ms],
  });

  test("fire once, restart when set again, and do not fire when cancelled", () => {
    const { emit, node } = createFixture();
    const fired = () =>
      node.state.inputs.flatMap((input) => (input.kind === "timer" ? [input.timer] : []));

    // Setting "one" again at 60 ms moves it from 100 ms to 160 ms, after "two".
    emit(set("one", 100), set("two", 150));
    vi.advanceTimersByTime(60);
    emit(set("one", 100));
    vi.advanceTimersByTime(60);
    expect(fired()).toEqual([]);
    vi.advanceTimersByTime(45);
    expect(fired()).toEqual(["two", "one"]);

    // Cancel a running timer, and one that has already fired.
    emit(set("one", 100));
    emit({ kind: "cancelTimer", timer: "one" }, { kind: "cancelTimer", timer: "two" });
    vi.advanceTimersByTime(1000);
    expect(fired()).toEqual(["two", "one"]);
  });
});

describe("failures", () => {
  test("after a failed sync, nothing is sent and no input is handled", async () => {
    const { emit, log, failSync, finishSync, inputKinds } = createFixture();
    emit(append(1, "x"), reply("x", 1), { kind: "setTimer", timer: "one", milliseconds: [10, 10] });
    await failSync(new Error("fdatasync: EIO"));
    expect(log.slice(1)).toEqual(["failed fdatasync: EIO"]);
    emit(send("b", "more"));
    await finishSync(1);
    await vi.advanceTimersByTimeAsync(1000);
    expect(log.slice(2)).toEqual([]);
    expect(inputKinds()).toEqual(["message"]);
  });

  test.each<[string, Effect<Puppet>[], string]>([
    [
      "numbers a record wrongly",
      [append(7, "x")],
      "numbers its records from 7, but the next record of the log is 1",
    ],
    [
      "waits for a record that is not there",
      [reply("x", 1)],
      "waits for record 1, but the last one appended before it is 0",
    ],
    [
      "sends to an unknown node",
      [send("c", "x")],
      'is addressed to unknown node "c"; the nodes are a, b',
    ],
  ])(
    "a core that %s is reported once, and none of the step's effects run",
    async (_, effects, reason) => {
      const { emit, log } = createFixture();
      emit(send("b", "first"), ...effects);
      emit(...effects);
      expect(log).toEqual([expect.stringContaining(`failed puppet, node a: the effect`)]);
      expect(log[0]).toContain(reason);
    },
  );

  test("after a failure during a sync, waiting replies are not sent even if the sync succeeds", async () => {
    const { emit, log, finishSync, inputKinds } = createFixture();
    emit(append(1, "x"), reply("x", 1), send("a", "myself"));

    // Sending to the unknown node c is the failure.
    emit(send("c", "nobody"));
    await finishSync(1);
    await vi.advanceTimersByTimeAsync(100);
    expect(log).toEqual(["append x", expect.stringContaining("failed puppet, node a")]);
    expect(inputKinds()).toEqual(["message"]);
  });

  test("a record that the log rejects stops the engine", () => {
    const refuse = () => {
      throw new Error("not plain");
    };
    const { emit, log } = createFixture(undefined, {
      log: { append: refuse, sync: async () => 0, discard: async () => undefined },
    });
    emit(append(1, "x"), send("b", "x"));
    expect(log).toEqual(["failed not plain"]);
  });
});

test("startEngine throws and cancels its timers if the log rejects a boot record", async () => {
  const refuse = () => {
    throw new Error("not plain");
  };
  const events: string[] = [];
  const core: Driver<Puppet> = {
    ...driver,
    boot: () => ({
      state: { inputs: [] },
      effects: [{ kind: "setTimer", timer: "one", milliseconds: [10, 10] }, append(1, "x")],
    }),
  };
  const context: EngineContext<Puppet> = {
    log: { append: refuse, sync: async () => 0, discard: async () => undefined },
    send: () => undefined,
    reply: () => undefined,
    rejected: () => undefined,
    stepped: (input) => void events.push(input?.kind ?? "boot"),
    failed: () => void events.push("failed"),
  };
  expect(() => startEngine<Puppet>(core, "a", { lsn: 0, records: [] }, context)).toThrow(
    "not plain",
  );
  expect(vi.getTimerCount()).toBe(0);
  await vi.advanceTimersByTimeAsync(100);
  expect(events).toEqual(["boot"]);
});

describe("draining", () => {
  test("ignores new inputs and timers, and finishes the work in progress", async () => {
    const { emit, log, node, finishSync, inputKinds } = createFixture();
    emit(append(1, "x"), reply("x", 1), { kind: "setTimer", timer: "one", milliseconds: [10, 10] });
    let drained = false;
    const draining = node.drain().then(() => {
      drained = true;
    });
    emit(send("b", "late"));
    await vi.advanceTimersByTimeAsync(100);
    expect(drained).toBe(false);
    expect(log).toEqual(["append x"]);
    expect(inputKinds()).toEqual(["message"]);

    await finishSync(1);
    await draining;
    expect(log).toEqual(["append x", "reply s 1 x"]);
  });

  test("ends if a sync fails", async () => {
    const { emit, node, failSync } = createFixture();
    emit(append(1, "x"));
    const draining = node.drain();
    await failSync(new Error("EIO"));
    await draining;
  });
});
