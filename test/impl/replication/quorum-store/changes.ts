// Changes that depend on the value, deletions and plain writes, of the same keys and through different nodes, while much goes wrong.
import {
  type ClientOperation,
  extendHistory,
  isLinearizable,
  type Model,
  type Tagged,
} from "../../../../checker/testing/protocol/histories.ts";
import { quorumStore } from "../../../../impl/legacy/quorum-store/quorum-store.ts";
import { quorumStoreConfig } from "../../../../impl/replication/quorum-store/config.ts";
import type { QuorumStore } from "../../../../impl/replication/quorum-store/protocol.ts";
import { type QuorumRules, quorumRules } from "../../../../impl/replication/quorum-store/rules.ts";
import type { KeyCommand, Result } from "../../../../impl/replication/quorum-store/schema.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";

/** Versions are left out: only what they are told apart by matters. */
const model: Model<string | null> = {
  initial: null,
  apply: (value, command) => {
    const asked = command as KeyCommand;
    if (asked.type === "get") return { state: value, result: { type: "value", value } as Tagged };
    if (asked.type === "cas" && asked.expected !== value)
      return { state: value, result: { type: "different", value } as Tagged };
    return { state: asked.type === "delete" ? null : asked.value, result: { type: "written" } };
  },
  open: ["unknown"],
  partOf: (command) => (command as KeyCommand).key,
};

const seenOf = (result: Result): Tagged => {
  if (result.type === "written") return { type: "written" };
  if (result.type === "value") return { type: "value", value: result.value } as Tagged;
  return result.type === "unavailable" ? { type: "refused" } : result;
};

const nodes = ["a", "b", "c", "d", "e"];
const values = [null, "x", "y"];

const next = (draw: Chooser, keys: number): KeyCommand => {
  const key = `k${draw.choose(keys)}`;
  const [expected, value] = [values[draw.choose(3)], values[draw.choose(3)]];
  const kind = draw.choose(6);
  if (kind < 2) return { type: "get", key };
  if (kind > 3) return { type: "cas", key, expected, value };
  return value === null ? { type: "delete", key } : { type: "put", key, value };
};

/** Node c is of an earlier release: it ignores the fields that it does not know, and says nothing in them. */
const withEarlier = (core: Core<QuorumStore>): Core<QuorumStore> => ({
  ...core,
  step: (state, input) => {
    if (state.self !== "c" || input.kind !== "message") return core.step(state, input);
    const {
      claim: _,
      promised: __,
      outbid: ___,
      range: ____,
      joining: _____,
      ...message
    } = { ...input.message } as Partial<Fields>;
    return core.step(state, { ...input, message: message as never });
  },
});
type Fields = Readonly<Record<"claim" | "promised" | "outbid" | "range" | "joining", unknown>>;

export const runOf = (seed: number, rules: QuorumRules = quorumRules, hasEarlier = false) => {
  const all = nodes.slice(0, seed % 4 === 3 ? 5 : 3);
  const asked = hasEarlier ? all.filter((node) => node !== "c") : all;
  const options = {
    nodes: all,
    retry: { milliseconds: [20, 40], times: 2 },
    limits: { log: 6, writes: 9 },
  } as const;
  const config = quorumStoreConfig(options);
  const answers = new Map<string, number>();
  let history: readonly ClientOperation[] = [];
  const { failure } = simulate<QuorumStore>(
    {
      core: hasEarlier ? withEarlier(quorumStore(rules)) : quorumStore(rules),
      nodes: Object.fromEntries(all.map((node) => [node, config])),
      workload: {
        ...{ clients: 4, requests: 6, patience: 1_000, impatient: "gives up" },
        next: (draw) => ({ to: asked[draw.choose(asked.length)], command: next(draw, 2) }),
      },
      faulty: 8_000,
      faults: {
        loss: 0.2,
        delay: 0.3,
        latency: 30,
        crashes: 4,
        pauses: 2,
        partitions: 2,
        crashesOnAppend: 0.1,
      },
      observe: () => ({
        step: (step) => {
          const replies = step.after.replies.map((reply) => ({
            ...reply,
            result: seenOf(reply.result),
          }));
          if (step.after.replies !== step.before.replies)
            for (const { result } of step.after.replies)
              answers.set(result.type, (answers.get(result.type) ?? 0) + 1);
          history = extendHistory(history, step, { ...step.after, replies } as never);
          return undefined;
        },
      }),
    },
    { seed },
  );
  const wrong =
    failure?.what ?? (isLinearizable(history, model) ? undefined : JSON.stringify(history));
  return { wrong, answers };
};
