// Node b loses its disk, and every step is followed in the spec of the replacement.
import { expect, test } from "vitest";
import { conforms } from "../../../../checker/conform/conforms.ts";
import { conformanceText } from "../../../../checker/report/conformance-text.ts";
import { quorumStore } from "../../../../impl/legacy/quorum-store/quorum-store.ts";
import { quorumStoreConfig } from "../../../../impl/replication/quorum-store/config.ts";
import { registerConstants } from "../../../../impl/replication/quorum-store/mapping.ts";
import type { QuorumStore } from "../../../../impl/replication/quorum-store/protocol.ts";
import { replacementMapping } from "../../../../impl/replication/quorum-store/replacement.mapping.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { instance } from "../../../../specs/language/index.ts";
import { quorumRegister } from "../../../../specs/replication/quorum-register.ts";
import { quorumReplacement } from "../../../../specs/replication/quorum-replacement.ts";
import { isLarge } from "../../../large.ts";
import { type CoverageReport, expectCoverage } from "../../../spec-coverage.ts";
import { createDiskLossSystem, followRandomWalks } from "../../kit/disk-loss-system.ts";

const right = quorumStore();
const config = quorumStoreConfig({ nodes: ["a", "b", "c"], catchUp: false, retry: { times: 1 } });
const asked = [
  { to: "a", session: "writer", seq: 1, command: { type: "put", key: "k", value: "x" } },
  { to: "c", session: "reader", seq: 1, command: { type: "get", key: "k" } },
  { to: "b", session: "other", seq: 1, command: { type: "get", key: "k" } },
] as const;

const scene = (core: Core<QuorumStore>, clients: number, faults: number) => {
  const requests = asked.slice(0, clients);
  const constants = registerConstants(config, requests);
  return [
    instance(quorumReplacement, constants),
    createDiskLossSystem({
      core,
      nodes: { a: config, b: config, c: config },
      requests,
      crashes: faults,
      timers: faults,
    }),
    replacementMapping(instance(quorumRegister, constants), config.nodes, requests, "b"),
  ] as const;
};

test("random runs with a crash follow the spec", () => {
  const [target, system, mapping] = scene(right, 3, 1);
  const reports: CoverageReport[] = [];
  const { wrong, never } = followRandomWalks(target, system, mapping, isLarge ? 500 : 5, reports);
  expect(wrong).toBeUndefined();
  expect(never).not.toContain("replicaJoins");
  if (!isLarge) expectCoverage("quorum-replacement", target, reports);
});

test("a node that counts before it has caught up leaves the spec", () => {
  const step: typeof right.step = (state, input) => right.step({ ...state, joining: null }, input);
  expect(followRandomWalks(...scene({ ...right, step }, 3, 0), 100).wrong).toMatch(/^diverges/);
});

test.runIf(isLarge)("all runs of one write follow the spec", async () => {
  const [target, system, mapping] = scene(right, 1, 0);
  const result = await conforms(target, system, mapping, { samples: 0 });
  expect(result.verdict, conformanceText(target, result)).toBe("conforms");
});

test.runIf(isLarge)(
  "a coordinator that goes on counting the lost disk leaves the spec",
  async () => {
    const step: typeof right.step = (state, input) => {
      const next = right.step(state, input);
      return input.kind === "message" && input.message.type === "List" ? { ...next, state } : next;
    };
    expect((await conforms(...scene({ ...right, step }, 1, 0), { samples: 0 })).verdict).toBe(
      "diverges",
    );
  },
);
