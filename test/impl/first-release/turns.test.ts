// The first release exported `Turn`, with which a program builds one step of a node by calling the
// handlers itself. These tests keep that API working. Each compares a hand-built step with that of
// the protocol's own `step` function. `limits: { log: 1 }` makes the step write a checkpoint too.
import { expect, test } from "vitest";
import { commitConfig } from "../../../impl/commit/two-phase-commit/config.ts";
import { onStoreRequest } from "../../../impl/commit/two-phase-commit/requests.ts";
import { commitRules } from "../../../impl/commit/two-phase-commit/rules.ts";
import type { ParticipantState } from "../../../impl/commit/two-phase-commit/state.ts";
import { bootState } from "../../../impl/legacy/quorum-store/boot.ts";
import { checkpointIfDue } from "../../../impl/legacy/quorum-store/checkpoint.ts";
import { quorumStore } from "../../../impl/legacy/quorum-store/quorum-store.ts";
import * as store from "../../../impl/legacy/quorum-store/turn.ts";
import { blank, bootParticipant } from "../../../impl/legacy/two-phase-commit/boot.ts";
import { checkpointOfParticipant } from "../../../impl/legacy/two-phase-commit/checkpoint.ts";
import * as site from "../../../impl/legacy/two-phase-commit/turn.ts";
import { twoPhaseCommit } from "../../../impl/legacy/two-phase-commit/two-phase-commit.ts";
import { quorumStoreConfig } from "../../../impl/replication/quorum-store/config.ts";
import { onStore } from "../../../impl/replication/quorum-store/replica.ts";
import { quorumRules } from "../../../impl/replication/quorum-store/rules.ts";
import { copy, op } from "../replication/quorum-store/test-node.ts";

test("a Turn of the quorum store gives the same step as quorumStore()", () => {
  const config = quorumStoreConfig({ nodes: ["a", "b"], limits: { log: 1 } });
  const records = [1, 2, 3, 4].map((start) => ({ type: "Started", start }) as const);
  const before = bootState(quorumRules, config, "a", { lsn: 4, records });
  const message = { type: "Store", op: op(1), key: "k", copy: copy("x", "1:b.1.1") } as const;
  const turn = new store.Turn(before, quorumRules);
  onStore(turn, "b", message);
  checkpointIfDue(turn);
  expect(turn.step()).toEqual(quorumStore().step(before, { kind: "message", from: "b", message }));
  // A turn can be extended. A message to the node itself waits in `loopback` for the new record, 8.
  store.send(turn, "a", message, store.append(turn, [{ type: "Started", start: 9 }]));
  expect(turn.step().state).toMatchObject({
    keys: 1,
    start: 4,
    discarded: 5,
    loopback: [{ message, after: 8 }],
  });
  expect([before.copies, before.loopback]).toEqual([{}, []]);
});

test("a Turn of two-phase commit gives the same step as twoPhaseCommit()", () => {
  const config = commitConfig({ coordinator: "c", participants: ["a"], limits: { log: 1 } });
  const disk = { lsn: 1, records: [{ type: "opened", account: "x", amount: 1 }] } as const;
  const request = {
    kind: "request",
    session: "s",
    seq: 1,
    command: { type: "open", account: "y", amount: 2 },
  } as const;
  const turn = new site.Turn(blank(config, "a", disk) as ParticipantState, commitRules);
  bootParticipant(turn, disk.records);
  onStoreRequest(turn, request);
  checkpointOfParticipant(turn);
  const core = twoPhaseCommit();
  expect(turn.step()).toEqual(core.step(core.boot(config, "a", disk).state, request));
  expect([turn.read("discarded"), site.append(turn, disk.records[0])]).toEqual([2, 4]);
});

test("quorumStore() rejects a choice that it did not request, and keeps its state", () => {
  const core = quorumStore();
  const before = core.boot(quorumStoreConfig({ nodes: ["a"] }), "a", { lsn: 0, records: [] }).state;
  const { state, effects } = core.step(before, { kind: "choice", label: "x", index: 0 });
  expect(effects).toEqual([{ kind: "reject", from: "a", why: "no choice was pending: x" }]);
  expect(state).toBe(before);
});
