// A disk is lost while others go on. Histories are judged by the property that the specs of registers promise.
import { expect, test } from "vitest";
import { liveQuorumStore } from "../../../../impl/legacy/quorum-store/quorum-store.ts";
import { quorumStoreConfig } from "../../../../impl/replication/quorum-store/config.ts";
import type { QuorumStore } from "../../../../impl/replication/quorum-store/protocol.ts";
import type { KeyCommand, Result } from "../../../../impl/replication/quorum-store/schema.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { casRegister } from "../../../../specs/histories/cas-register.ts";
import { linearizable } from "../../../../specs/histories/consistency.ts";
import { isLarge } from "../../../large.ts";
import { simulateCoreDiskLoss } from "../../kit/disk-loss-simulation.ts";
import { copy, get, Node, op, put, versionOf } from "./transcript.ts";

const config = quorumStoreConfig({ nodes: ["a", "b", "c"] });
type Call = Exclude<KeyCommand, { type: "delete" }>;

const next = (random: (below: number) => number, count: number): Call => {
  const [key, value, kind] = ["k", `${count}`, random(5)];
  if (kind < 3) return kind === 0 ? { type: "put", key, value } : { type: "get", key };
  return { type: "cas", key, expected: kind === 3 ? null : `${1 + random(count)}`, value };
};

const toldOf = (call: Call, result: Result | undefined) => {
  if (result?.type === "written" && call.type !== "get")
    return { type: "value" as const, value: call.value };
  return result?.type === "value" || result?.type === "different"
    ? { type: result.type, value: result.value }
    : undefined;
};

const judged = (core: Core<QuorumStore>, seed: number) => {
  const { history, state } = simulateCoreDiskLoss(core, config, seed, { next, steps: 300 });
  const done = history.filter(({ result }) => result?.type !== "unavailable");
  const told = done.map((one) => ({
    ...one,
    call: one.call as Call,
    result: toldOf(one.call as Call, one.result as Result),
  }));
  const answered = told.filter(({ result }) => result !== undefined).map(({ id }) => id);
  const operations = told.map((one) => ({
    ...one,
    after: new Set(answered.filter((id) => one.after.has(id))),
  }));
  return {
    holds: linearizable(operations, casRegister<string | null>(null)),
    isJoined: state.joining === null,
  };
};

const SEEDS = isLarge ? 50_000 : 200;

test(`${SEEDS} seeds: histories are linearizable`, () => {
  const runs = Array.from({ length: SEEDS }, (_, seed) => ({
    seed,
    ...judged(liveQuorumStore(), seed),
  }));
  expect(runs.filter(({ holds }) => !holds)).toEqual([]);
  expect(runs.filter(({ isJoined }) => isJoined).length).toBeGreaterThan(SEEDS / 2);
});

test("so they are not if the node counts at once", () => {
  const wrong: Core<QuorumStore> = {
    ...liveQuorumStore(),
    replacing: (start) => ({ type: "Started", start }),
  };
  expect(Array.from({ length: 5_000 }).some((_, seed) => !judged(wrong, seed).holds)).toBe(true);
});

test.each([
  [{ type: "cas", key: "k", expected: "x", value: "y" } as const, "set operation 1 5-20"],
  [get(), "set operation 1 5-20"],
  [put("y"), "append 4: Write s#1@10:a.1.1"],
])("a coordinator sends no copy that its own promise bars: %j", (command, first) => {
  const node = new Node();
  node.asked(1, command);
  node.durable(node.state.lsn);
  node.durable(node.state.lsn);
  node.hears("c", { type: "Ask", op: op(1), key: "k", claim: versionOf("9:c.1.1") });
  expect(
    node.hears("b", {
      type: "Answer",
      op: op(1),
      copy: copy("x", "1:a.0.1"),
      promised: versionOf("1:a.1.1"),
    })[0],
  ).toBe(first);
});

test("a read forgets what a replica answered before it lost its disk", () => {
  const node = new Node();
  node.asked(1, get({ r: 3 }));
  node.durable(1);
  node.hears("b", { type: "Answer", op: op(1), copy: copy("x", "1:b.1.1") });
  node.hears("b", { type: "List", after: null, joining: true });
  expect(node.hears("c", { type: "Answer", op: op(1), copy: null })).toEqual([]);
});
