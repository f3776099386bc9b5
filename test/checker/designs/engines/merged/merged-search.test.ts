import { expect, test, vi } from "vitest";
import { buildModel } from "../../../../../checker/core/model/definition/build-model.ts";
import type { Untyped } from "../../../../../checker/core/runner/schema/schema.ts";
import { runSearch } from "../../../../../checker/core/search/run-search.ts";
import { MergedSearch } from "../../../../../checker/designs/engines/merged/merged-search.ts";
import { MessageSets } from "../../../../../checker/designs/engines/merged/message-sets.ts";
import { findRefusal } from "../../../../../checker/designs/engines/merged/refusals.ts";
import { formatResultJson } from "../../../../../checker/designs/report/json-output.ts";
import { check, replay, resultText } from "../../../../../checker/index.ts";
import { instance, loses, range, spec } from "../../../../../specs/language/index.ts";
import { formatVerbose } from "../../../../support/result-details.ts";
import { buildGraphs } from "./graphs.ts";
import { buildReplication } from "./replication.ts";
import { buildRequests, MAY_END, receive } from "./requests.ts";

const MERGED = { engine: "merged" } as const;
const correct = buildReplication({ quorum: 2 });

test("a pass says what it covers, what its states are, and what was not checked", async () => {
  const result = await check(buildReplication({ quorum: 2 }, MERGED));
  expect(result).toMatchObject({ verdict: "verified", engine: "merged", depth: 0 });
  expect(JSON.parse(formatResultJson(result)).merged).toEqual({
    states: result.states,
    holds: ["isOnMajority", "deadlock"],
    undecided: {},
    isFinished: true,
    coversAnyCapacity: true,
  });
  const text = formatVerbose(result);
  expect(text).toContain(`${result.states} states with merged messages cover every run`);
  expect(text).toContain("with any number of messages in flight");
  expect(result.skipped?.map(({ check }) => check)).toContain("coverage");
});

test("a proof that needed real steps covers any size, if they have met no limit", async () => {
  const isPast = (s: Untyped) => s.network.every((m: Untyped) => m.n <= s.sent);
  const result = await check(buildRequests({ parts: () => ({ invariants: { isPast } }) }), MERGED);
  expect(result.verdict).toBe("verified");
  expect(formatVerbose(result)).toContain("with any number of messages in flight");
  expect(resultText(result)).not.toContain("atMost");
});

const wasSent = (s: Untyped) => s.sent > 0 || s.network.every((m: Untyped) => m.n === 0);

test("the callback of an invariant runs in every merged state, so a pass skips no errors", async () => {
  const result = await check(buildRequests({ parts: () => ({ invariants: { wasSent } }) }), MERGED);
  expect(result.verdict).toBe("verified");
  expect(formatVerbose(result)).not.toContain("errors in rare states");
});

test("a callback that would throw only on a message that cannot be in flight yet skips nothing", async () => {
  // The second request has no slot, but is sent only once this guard no longer asks.
  const slots = [{ isOpen: false }, { isOpen: true }];
  const guard = (s: Untyped) => s.sent < 2 && s.network.some((m: Untyped) => slots[m.n].isOpen);
  const parts = (network: Untyped) => ({
    actions: { look: { guard, effect: () => {} }, lose: loses(network) },
  });
  const result = await check(buildRequests({ limits: { whenFull: "loseNewest" }, parts }), MERGED);
  expect(result.verdict).toBe("verified");
  expect(formatVerbose(result)).not.toContain("errors in rare states");
});

test("a pass says that the callback of a step property ran only in sampled states", async () => {
  const steps = { wasSent: (before: Untyped, _after: Untyped) => wasSent(before) };
  const result = await check(buildRequests({ parts: () => ({ steps }) }), MERGED);
  expect(result.verdict).toBe("verified");
  expect(formatVerbose(result)).toContain("errors in rare states of the properties and bounds");
});

test("a pass names a guard whose loop over the messages ran only in sampled states", async () => {
  const guard = (s: Untyped) => [...s.network.where({ type: "Request" })].length > 0;
  const parts = () => ({ actions: { look: { guard, effect: () => {} } } });
  const result = await check(buildRequests({ parts }), MERGED);
  expect(result.verdict).toBe("verified");
  expect(formatVerbose(result)).toContain("the guards that query the network (look)");
});

test("a callback that only declares and compares keeps the rest of its guard", () => {
  const isBlocked = (s: Untyped) =>
    s.network.some((m: Untyped) => {
      const next = m.n + 1;
      return next >= 1 && next <= 2 && next !== s.sent && m.to === 1;
    }) && s.sent > 2;
  const parts = () => ({
    actions: { corrupt: { guard: isBlocked, effect: (s: Untyped) => void (s.stored = 2) } },
  });
  const [withoutPairs] = buildGraphs(buildModel(buildRequests({ parts }))).graphs;
  expect([...withoutPairs.alarms.keys()]).toEqual([]);
});

test("a misspelled type in a guard's `where` is an error in the merged graph", () => {
  const guard = (s: Untyped) => s.network.where({ type: "Reqest" }).length > 0;
  const parts = () => ({ actions: { look: { guard, effect: () => {} } } });
  const [withoutPairs] = buildGraphs(buildModel(buildRequests({ parts }))).graphs;
  expect(withoutPairs.error).toContain("unknown message type Reqest");
});

test("a violation replays, and the result says that it may not be the shortest", async () => {
  const broken = buildReplication({ quorum: 1 });
  const result = await check(broken, MERGED);
  expect(result).toMatchObject({ verdict: "violated", foundWith: "mergedMessages" });
  expect(resultText(result)).toContain("may not be the shortest");
  expect(replay(result.violations[0], broken)).toMatchObject({ confirmed: true });
});

test("resends and losses do not keep the guided search from a run of many sends", async () => {
  // Six acknowledgements in flight take 12 steps, but the merged graph has an alarm from the start.
  const original = buildModel(correct, []);
  const hasFewAcks = (s: Untyped) => s.network.count((m: Untyped) => m.type === "Ack") < 6;
  const model = { ...original, invariants: [{ name: "hasFewAcks", holds: hasFewAcks }] };
  const search = new MergedSearch(model, false, {
    maxEarlyGuideStates: 20_000,
    maxLastGuideStates: 20_000,
  });
  await runSearch(search, {});
  expect(search.findings).toMatchObject([{ property: "hasFewAcks" }]);
});

test("the run to a selected witness is short", async () => {
  const { witnessRuns } = await check(correct, { ...MERGED, properties: ["commitsBoth"] });
  expect(witnessRuns![0].steps).toHaveLength(9);
});

test.for([
  ["states", { states: 50 }],
  ["memory", { memory: 0.01 }],
  ["time", { seconds: 0.001 }],
  ["interrupted", { signal: AbortSignal.abort() }],
] as const)("a search that is stopped by %s proves nothing", async ([stoppedBy, limit]) => {
  const result = await check(correct, { ...MERGED, ...limit });
  expect(result).toMatchObject({ verdict: "incomplete", stoppedBy, merged: { holds: [] } });
});

test.for([{ workers: 2 }, { symmetry: true }, { checkpoint: "saved" }])(
  "the option %j is refused",
  async (option) => {
    const { message } = await check(correct, { ...MERGED, ...option });
    expect(message).toContain("the merged engine cannot be combined with");
  },
);

test("recorded counts of a search that is too large to repeat are named as skipped", async () => {
  const recorded = buildRequests({ options: { ...MAY_END, expect: { states: 2_000_000 } } });
  const { mismatches, skipped } = await check(recorded, MERGED);
  expect(mismatches).toEqual([]);
  expect(skipped).toContainEqual(expect.objectContaining({ check: "expect" }));
});

test("a spec without a network is incomplete, with the reason", async () => {
  const counter = () =>
    spec({
      name: "counter",
      state: { n: range(0, 1) },
      init: { n: 0 },
      actions: { flip: { effect: (s) => void (s.n = 1 - s.n) } },
    });
  const { verdict, message } = await check(instance(counter, {}), MERGED);
  expect([verdict, message]).toEqual(["incomplete", expect.stringContaining("has no network")]);
});

test("an effect that reads the network is named", async () => {
  const reads = (network: Untyped) => ({ actions: receive(network, (s) => s.network.size) });
  const { message } = await check(buildRequests({ parts: reads }), MERGED);
  expect(message).toContain("the effect of receive reads the network");
});

test("an unknown member of a model or of an action is refused", () => {
  const model = buildModel(correct);
  const actions = model.actions.map((action) => ({ ...action, priority: 1 }));
  expect(findRefusal(model)).toBeUndefined();
  expect(findRefusal({ ...model, budgets: [] } as Untyped)).toBe("it does not support budgets");
  expect(findRefusal({ ...model, actions })).toBe("it does not support priority");
});

test("an alarm that the guided search cannot settle stays open", async () => {
  const isPast = (s: Untyped) => s.network.every((m: Untyped) => m.n <= s.sent);
  const model = buildModel(buildRequests({ parts: () => ({ invariants: { isPast } }) }));
  const search = new MergedSearch(model, false, { maxEarlyGuideStates: 2, maxLastGuideStates: 2 });
  await runSearch(search, {});
  expect(search.proved).not.toContain("isPast");
  expect(search.explainOpen("isPast")).toContain("a merged state may break it");
});

test("an error that only merged states have prevents every proof", async () => {
  // Only one request is ever in flight, but merging forgets the guard's question.
  const parts = (network: Untyped) => ({
    actions: {
      send: {
        guard: (s: Untyped) => s.network.size === 0 && s.stored === 0,
        effect: (s: Untyped) => s.network.send({ type: "Request", from: 0, to: 1, n: ++s.sent }),
      },
      ...receive(network, (s, m) => [s.network.consume(m), (s.stored = m.n)]),
    },
  });
  const { verdict, message, merged } = await check(buildRequests({ parts }), MERGED);
  expect([verdict, merged!.holds]).toEqual(["incomplete", []]);
  expect(message).toContain("the spec throws in a merged state");
});

test("a graph that misses a message gives an error, and no pass", async () => {
  const { takeStep } = MessageSets.prototype;
  vi.spyOn(MessageSets.prototype, "takeStep").mockImplementation(function (
    this: MessageSets,
    received,
  ) {
    takeStep.call(this, received, 0);
  });
  const { verdict, message } = await check(buildRequests({}), MERGED);
  expect([verdict, message]).toEqual(["error", expect.stringContaining("no merged state covers")]);
});
