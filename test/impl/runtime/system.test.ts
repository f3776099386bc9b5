// createSystem turns nodes into a transition system with network, disk and crash steps. `walk`
// takes the named steps and returns the state, and `runSteps` also lists the steps that are
// possible next.
//
// A script maps a node's input, such as the request "do it", to its effects. `append(lsn, …)`
// writes records from that log position on. The last argument of `send` and `reply` is the position
// that must be on disk first, or 0 for none.

import { describe, expect, test } from "vitest";
import type { Effect } from "../../../impl/runtime/core.ts";
import type { SystemOptions } from "../../../impl/runtime/system/options.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import {
  append,
  reply,
  type Script,
  type Scripted,
  scripted,
  scriptRequest,
  send,
} from "./scripted-core.ts";
import { exploreAll, formatSteps, walk } from "./system-helpers.ts";

const oneNode = (
  script: Script,
  options: Partial<SystemOptions<Scripted>> = {},
): SystemOptions<Scripted> => ({
  core: scripted,
  nodes: { a: script },
  requests: [{ ...scriptRequest("it"), to: "a" }],
  ...options,
});
const twoNodes = (
  a: Script,
  b: Script,
  options: Partial<SystemOptions<Scripted>> = {},
): SystemOptions<Scripted> => ({
  ...oneNode(a, options),
  nodes: { a, b },
});
const runSteps = (options: SystemOptions<Scripted>, ...steps: Parameters<typeof walk>[1][]) => {
  const state = walk(options, ...steps);
  return { state, steps: formatSteps(createSystem(options).successors(state)) };
};

test("one node with one write and one crash has 13 states", () => {
  // The states are the initial one (1); crash, restart, request, sync (2-5); request (6), then a
  // crash and restart without the record (7-8) or with it (9-10), or a sync, crash and restart
  // (11-13).
  const options = oneNode({ "do it": [append(1, "x"), reply("it", 1)] }, { crashes: 1 });
  expect(exploreAll(options)).toMatchObject({
    ended: "exhausted",
    states: 13,
    generated: 13,
    depth: 5,
  });
});

test("the state lists pending requests and completed replies", () => {
  const options = oneNode({ "do it": [append(1, "x"), reply("it", 1)] });
  const { session, seq, command } = scriptRequest("it");
  expect(walk(options)).toMatchObject({ requests: [], replies: [] });
  expect(walk(options, "request")).toMatchObject({
    requests: [{ session, seq, command }],
    replies: [],
  });
  expect(walk(options, "request", "sync")).toMatchObject({
    requests: [],
    replies: [{ session, seq, command, result: { type: "done", what: "it" } }],
  });
});

test("a disk syncs up to any record, and a crash keeps any prefix of what is pending", () => {
  const options = oneNode({ "do it": [append(1, "x", "y", "z")] }, { crashes: 1 });
  expect(runSteps(options, "request").steps).toEqual([
    ...[1, 2, 3].map((lsn) => `sync {"node":"a","lsn":${lsn}}`),
    ...[0, 1, 2, 3].map((lsn) => `crash {"node":"a","lsn":${lsn}}`),
  ]);
  expect(runSteps(options, "request", ["sync", { lsn: 2 }]).steps).toEqual([
    'sync {"node":"a","lsn":3}',
    ...[2, 3].map((lsn) => `crash {"node":"a","lsn":${lsn}}`),
  ]);

  // Record 2 was never synced, but happens to survive the crash. Record 3 does not.
  const { state } = runSteps(
    options,
    "request",
    ["sync", { lsn: 1 }],
    ["crash", { lsn: 2 }],
    "restart",
  );
  expect(state.nodes.a).toMatchObject({
    up: true,
    core: { seen: ["x", "y"] },
    disk: { lsn: 2, pending: [] },
  });
});

describe("messages", () => {
  const script = { "do it": [send("b", "x", 0), send("b", "x", 0), send("b", "y", 0)] };

  test("each distinct message gives one step, plus faults while their budget lasts", () => {
    const [x, y] = ["x", "y"].map((text) =>
      JSON.stringify({ from: "a", to: "b", message: { type: "note", text } }),
    );
    expect(runSteps(twoNodes(script, {}), "request").steps).toEqual([
      `deliver ${x}`,
      `deliver ${y}`,
    ]);
    const faulty = twoNodes(script, {}, { losses: 1, duplicates: 1 });
    expect(runSteps(faulty, "request").steps).toEqual(
      [x, y].flatMap((m) => [`deliver ${m}`, `lose ${m}`, `duplicate ${m}`]),
    );

    const afterBothFaults = walk(
      faulty,
      "request",
      ["lose", JSON.parse(x)],
      ["duplicate", JSON.parse(y)],
    );
    expect(afterBothFaults.network).toHaveLength(3);

    // Losing x uses up the budget of one loss.
    const afterLoss = runSteps(faulty, "request", ["lose", JSON.parse(x)]);
    expect(afterLoss.steps).not.toContain(`lose ${y}`);
  });

  test("stay in flight while the recipient is down", () => {
    const options = twoNodes(script, {}, { crashes: 1 });
    const { state, steps } = runSteps(options, "request", ["crash", { node: "b" }]);
    expect(state.network).toHaveLength(3);
    expect(steps).toEqual(['restart {"node":"b","forgotten":0}']);
  });

  test("`copies` limits the identical messages in flight", () => {
    expect(walk(twoNodes(script, {}, { copies: 1 }), "request").network).toHaveLength(2);
    expect(walk(twoNodes(script, {}), "request").network).toHaveLength(3);
  });

  test("a state beyond a bound is reached but not expanded", () => {
    // The request sends three messages, which is one too many.
    const crowded = twoNodes(script, {}, { inFlight: 2 });
    const state = walk(crowded, "request");
    expect(createSystem(crowded).beyond(state)).toBe("inFlight");
    expect([...createSystem(crowded).successors(state)]).toEqual([]);
    expect(exploreAll(crowded).states).toBe(2);

    // `within` declares a custom bound, which is reported by its name.
    const silent = twoNodes(
      script,
      {},
      { within: { silence: ({ network }) => network.length === 0 } },
    );
    expect(createSystem(silent).beyond(walk(silent, "request"))).toBe("silence");
  });
});

describe("clients", () => {
  const answer = (seq: number): Effect<Scripted> => ({
    kind: "reply",
    session: "s",
    seq,
    result: { type: "done", what: "" },
    after: 0,
  });
  const request = (session: string, seq: number, what = "it") => ({
    session,
    seq,
    command: { type: "do", what } as const,
    to: "a",
  });

  test("a session waits for its reply before its next request, independently of other sessions", () => {
    const options = oneNode(
      { "do it": [answer(1)] },
      { requests: [request("s", 1), request("s", 2, "more"), request("t", 1, "more")] },
    );

    // Shortens each request step to its session and number, such as "s1".
    const requestIds = (steps: string[]) =>
      steps.map((step) => step.replace(/.*"session":"(.)","seq":(.).*/, "$1$2"));
    expect(requestIds(runSteps(options).steps)).toEqual(["s1", "t1"]);
    expect(requestIds(runSteps(options, ["request", { session: "s" }]).steps)).toEqual([
      "s2",
      "t1",
    ]);
  });

  test("an unanswered request is retried at any of its nodes, up to `attempts` times", () => {
    const options = twoNodes(
      {},
      {},
      { requests: [{ ...scriptRequest("it"), to: ["a", "b"], attempts: 2 }] },
    );

    // The terms count 0, 1 and 2 attempts. Asking a then b leads to the same state as b then a.
    expect(exploreAll(options)).toMatchObject({ states: 1 + 2 + 3, generated: 1 + 2 + 4 });

    // An answered request is not retried.
    const answered = twoNodes(
      { "do it": [reply("it", 0)] },
      {},
      { requests: [{ ...scriptRequest("it"), to: ["a", "b"], attempts: 2 }] },
    );
    expect(runSteps(answered, ["request", { node: "a" }]).steps).toEqual([]);
  });

  test("identical replies are merged, and different ones are kept", () => {
    const script = { "do it": [reply("x", 0), reply("x", 0), reply("y", 0)] };
    expect(walk(oneNode(script), "request").replies.map(({ result }) => result.what)).toEqual([
      "x",
      "y",
    ]);
  });

  test("a reply to an unknown request is an error", () => {
    expect(() => walk(oneNode({ "do it": [answer(7)] }), "request")).toThrow(
      'scripted, node a: the effect `reply` answers request 7 of session "s", but no client made that request.',
    );
  });
});

test("timers can fire at any time, up to their budget", () => {
  const set = { kind: "setTimer", timer: "first", milliseconds: [5, 5] } as const;

  // This timer sets itself again. The three states are those after 0, 1 and 2 firings.
  const forever = oneNode({ boot: [set], first: [set] }, { requests: [], timers: 2 });
  expect(exploreAll(forever)).toMatchObject({ states: 3, generated: 3 });
  expect(runSteps(oneNode({ boot: [set] }), "timer").state.nodes.a.timers).toEqual({});
  expect(runSteps(forever).steps).toEqual(['timer {"node":"a","timer":"first"}']);
});

test("a node with a pending choice can only choose or crash", () => {
  const options = oneNode(
    { boot: [{ kind: "choose", label: "coin", of: 2 }, append(1, "x")] },
    { crashes: 1 },
  );
  expect(runSteps(options).steps).toEqual([
    'choice {"node":"a","label":"coin","index":0}',
    'choice {"node":"a","label":"coin","index":1}',
    'crash {"node":"a","lsn":0}',
    'crash {"node":"a","lsn":1}',
  ]);
  expect(runSteps(options, ["choice", { index: 1 }]).state.nodes.a.core?.seen).toEqual([
    "choice 1",
  ]);
});

describe("discarded records", () => {
  const script: Script = {
    "do it": [append(1, "x", "y", "z"), { kind: "discard", upTo: 2, after: 3 }],
  };
  const steps = ["request", ["sync", { lsn: 3 }], "crash"] as const;

  test("are gone after a restart", () => {
    const options = oneNode(script, { crashes: 1 });
    expect(walk(options, "request", ["sync", { lsn: 3 }]).nodes.a.disk).toMatchObject({
      lsn: 3,
      records: [{ text: "z" }],
    });
    expect(runSteps(options, ...steps).steps).toEqual(['restart {"node":"a","forgotten":2}']);
  });

  test("can reappear after a restart if `keepsDiscarded` is set", () => {
    const options = oneNode(script, { crashes: 1, keepsDiscarded: true });
    expect(runSteps(options, ...steps).steps).toEqual(
      [0, 1, 2].map((forgotten) => `restart {"node":"a","forgotten":${forgotten}}`),
    );
    expect(walk(options, ...steps, ["restart", { forgotten: 1 }]).nodes.a.core?.seen).toEqual([
      "y",
      "z",
    ]);
  });
});

test("states are frozen, and equal states have the same key whichever path reaches them", () => {
  const options = twoNodes(
    { "do it": [send("b", "x", 0)] },
    { "do it": [send("a", "y", 0)] },
    {
      requests: ["a", "b"].map((to, i) => ({
        ...scriptRequest("it"),
        seq: i + 1,
        session: to,
        to,
      })),
    },
  );
  const { key } = createSystem(options);
  const [aFirst, bFirst] = [
    walk(options, ["request", { node: "a" }], "request"),
    walk(options, ["request", { node: "b" }], "request"),
  ];
  expect(aFirst).toEqual(bFirst);
  expect(aFirst.network.map(({ message }) => message.text)).toEqual(["x", "y"]);
  expect(key(aFirst)).toBe(key(bFirst));
  expect(key(aFirst)).not.toBe(key(walk(options, ["request", { node: "a" }])));
  expect(() => Object.assign(aFirst.nodes, { c: {} })).toThrow(TypeError);
  expect(() => Object.assign(aFirst.nodes.a.core ?? {}, { seen: [] })).toThrow(TypeError);
});

test.each([
  [{ nodes: {} }, "A system needs at least one node: `nodes` is empty."],
  [{ crashes: -1 }, "`crashes` is -1; it must be 0 or more."],
  [
    { requests: [{ ...scriptRequest("it"), to: "z" }] },
    'Request 1 of session "s" goes to "z"; the nodes are a.',
  ],
  [
    { requests: [1, 2].map(() => ({ ...scriptRequest("it"), to: "a" })) },
    'Request 1 of session "s" is listed twice.',
  ],
])(
  "createSystem rejects the invalid options %o",
  (options: Partial<SystemOptions<Scripted>>, message) => {
    expect(() => createSystem(oneNode({}, options))).toThrow(new RangeError(message));
  },
);
