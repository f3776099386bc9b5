// Checks the mappings of impl/legacy/ whose rows take more than a few seconds. CI runs only the
// seeded bugs that are found quickly. legacy-mappings.ci.test.ts has the other mappings, and
// explains the tables.
import { describe } from "vitest";
import { paxosCommit } from "../../impl/commit/paxos-commit/paxos-commit.ts";
import { threePhaseCommit } from "../../impl/commit/three-phase-commit/three-phase-commit.ts";
import type { Ballot } from "../../impl/consensus/ballot.ts";
import { paxos } from "../../impl/consensus/paxos/paxos.ts";
import { primaryBackup } from "../../impl/consensus/primary-backup/primary-backup.ts";
import { zab } from "../../impl/consensus/zab/zab.ts";
import { gossip } from "../../impl/dissemination/gossip/gossip.ts";
import { gossipMapping } from "../../impl/legacy/gossip.mapping.ts";
import { paxosMapping } from "../../impl/legacy/paxos.mapping.ts";
import { paxosCommitMapping } from "../../impl/legacy/paxos-commit.mapping.ts";
import { getViewServer, primaryBackupMapping } from "../../impl/legacy/primary-backup.mapping.ts";
import { threePhaseCommitMapping } from "../../impl/legacy/three-phase-commit.mapping.ts";
import { zabMapping } from "../../impl/legacy/zab.mapping.ts";
import { keyValue } from "../../impl/storage/key-value/key-value.ts";
import { paxosCommit as paxosCommitSpec } from "../../specs/commit/paxos-commit/paxos-commit-faults.ts";
import { threePhaseCommit as threePhaseCommitSpec } from "../../specs/commit/three-phase-commit/non-blocking.ts";
import { paxos as paxosSpec } from "../../specs/consensus/paxos/paxos-learners.ts";
import { primaryBackup as primaryBackupSpec } from "../../specs/consensus/primary-backup/primary-backup-faults.ts";
import { zab as zabSpec } from "../../specs/consensus/zab/zab-recovery.ts";
import { gossip as gossipSpec } from "../../specs/dissemination/gossip/gossip.ts";
import { isLarge } from "../large.ts";
import { testTable } from "./kit/conformance.ts";
import { recordByRecord } from "./kit/record-by-record.ts";

const prepare = { type: "prepare", transaction: "t" } as const;
const put = (value: string) => ({ type: "put", key: "k", value }) as const;
const get = { type: "get", key: "k" } as const;

describe("zabMapping", () => {
  const store = zab(keyValue);
  testTable({
    protocol: store,
    spec: zabSpec,
    mapping: (target, { nodes }) => zabMapping(target, nodes),
    followed: {
      "three nodes, elections and a crash": {
        constants: { servers: 3, proposals: [0, 1, 1] },
        nodes: 3,
        clients: [[["a", put("v")]]],
        timers: 6,
        crashes: 1,
        walks: 200,
        // The mapping needs one leader per round: a in the first, and b in the second.
        allows: (step, before) => {
          const epochs = step.effects
            .flatMap((effect) => (effect.kind === "append" ? effect.records : []))
            .flatMap((record) => (record as { readonly epoch?: Ballot }).epoch ?? []);
          return (
            recordByRecord(step, before) &&
            epochs.every(({ round, leader }) => leader === "ab"[round - 1])
          );
        },
        large: true,
        takes: [
          "newEpoch",
          "ackEpoch",
          "newLeader",
          "writeHistory",
          "writeEpoch",
          "propose",
          "ack",
        ],
      },
    },
    mutants: {
      "one promise counts for all": {
        mistake: {
          receive: {
            AckEpoch: (node, message) => {
              for (const from of node.config.nodes) store.receive.AckEpoch(node, message, from);
            },
          },
        },
        foundBy: "followed",
      },
    },
  });
});

describe("primaryBackupMapping", () => {
  const VIEWS = 3;
  testTable({
    protocol: primaryBackup(keyValue),
    spec: primaryBackupSpec,
    mapping: primaryBackupMapping,
    followed: {
      // Node c leads the view group. After the first answer, the group no longer reaches a.
      "the primary is replaced": {
        constants: {
          servers: 3,
          clients: [["write", "read", "write", "read"] as const],
          views: VIEWS,
        },
        nodes: 3,
        config: { heartbeat: [100, 100] },
        clients: [
          [
            ["c", put("1")],
            ["c", get],
            ["c", put("2")],
            ["a", get],
          ],
        ],
        timers: 200,
        walks: 10,
        allows: (step, before) => {
          const { view, isAcknowledged } = getViewServer(before);
          if (step.action === "request" && step.args.seq > 2 && view.number < 2) return false;
          const isForA = step.action === "deliver" && step.args.to === "a";
          if (isForA && step.args.message.type === "views" && before.replies.length > 0)
            return false;
          if (step.action === "timer" && JSON.stringify(step.args.timer).includes("election"))
            return step.args.node === "c" && before.nodes.c.disk.lsn === 0;
          if (!recordByRecord(step, before)) return false;
          // In the spec, the first view is of a and b, and only an acknowledged view is replaced.
          const next = getViewServer((step as typeof step & { state: typeof before }).state).view;
          if (next.number === view.number) return true;
          return next.number === 1
            ? next.primary === "a" && next.backup === "b"
            : isAcknowledged && next.number <= VIEWS;
        },
        large: true,
        takes: ["changeView", "giveState", "acknowledgeView", "invoke", "forward", "answer"],
      },
    },
    mutants: {
      "an operation is acknowledged before it is on disk": {
        mistake: { early: ["Accepted"] },
        foundBy: "followed",
      },
    },
  });
});

describe.runIf(isLarge)("paxosCommitMapping", () => {
  testTable({
    protocol: paxosCommit,
    spec: paxosCommitSpec,
    mapping: (target, { nodes }) => paxosCommitMapping(target, nodes),
    followed: {
      "two sites, of which one times out": {
        constants: { resourceManagers: 2, acceptors: 2, ballots: 3 },
        nodes: 2,
        clients: [[["a", prepare]], [["b", prepare]]],
        timers: 1,
        crashes: 1,
        walks: 60,
        allows: recordByRecord,
        large: true,
        takes: ["rmPrepare", "phase1b", "phase2a", "phase2b", "rmReceiveCommit", "rmReceiveAbort"],
      },
    },
    mutants: {
      "a leader ignores the reported votes": {
        mistake: {
          receive: {
            Phase1b: (node, message, from) =>
              paxosCommit.receive.Phase1b(node, { ...message, reports: {} }, from),
          },
        },
        foundBy: "followed",
      },
    },
  });
});

describe("threePhaseCommitMapping", () => {
  testTable({
    protocol: threePhaseCommit,
    spec: threePhaseCommitSpec,
    mapping: (target, { nodes }) => threePhaseCommitMapping(target, nodes),
    followed: {
      "three sites, of which one crashes for good": {
        constants: { participants: 2, lateVotes: true },
        nodes: 3,
        clients: [[["a", prepare]], [["b", prepare]], [["c", prepare]]],
        timers: 2,
        crashes: 1,
        allows: (step, before) => {
          if (step.action !== "timer")
            return step.action !== "restart" && recordByRecord(step, before);
          // A timeout means a crash, and by then all that the site has sent has arrived.
          const { type, node } = JSON.parse(step.args.timer);
          return (
            type === "silence" &&
            !before.nodes[node].up &&
            !before.network.some(({ from }) => from === node)
          );
        },
        large: true,
        takes: [
          "voteYes",
          "preCommit",
          "commit",
          "receiveCommit",
          "abort",
          "takeOver",
          "preCommitAgain",
          "abortAll",
        ],
      },
    },
    mutants: {
      "one acknowledgement is enough": {
        mistake: {
          receive: {
            Ack: (node, message) => {
              for (const from of node.config.nodes)
                threePhaseCommit.receive.Ack(node, message, from);
            },
          },
        },
        foundBy: "followed",
      },
    },
  });
});

describe.runIf(isLarge)("paxosMapping", () => {
  const propose = (value: string) => ({ type: "propose", name: "n", value }) as const;
  testTable({
    protocol: paxos,
    spec: paxosSpec,
    mapping: (target, { nodes }) => paxosMapping(target, nodes),
    followed: {
      "two proposers": {
        constants: { acceptors: 2, values: 2, ballots: 4 },
        nodes: 2,
        clients: [[["a", propose("0")]], [["b", propose("1")]]],
        walks: 40,
        large: true,
        takes: ["phase1a", "phase1b", "phase2a", "phase2b"],
      },
    },
    mutants: {
      "a promise is sent before it is on disk": {
        mistake: { early: ["Promise"] },
        foundBy: "followed",
      },
    },
  });
});

describe("gossipMapping", () => {
  const putAt = (now: number) => ({ type: "put", key: "x", value: `v${now}`, now }) as const;
  testTable({
    protocol: gossip,
    spec: gossipSpec,
    mapping: (target, { nodes }) => gossipMapping("x")(target, nodes),
    followed: {
      "two updates, one crash": {
        constants: { nodes: 2, updates: 2, antiEntropy: "push-pull" },
        nodes: 2,
        clients: [
          [
            ["a", putAt(1)],
            ["b", putAt(2)],
          ],
        ],
        timers: 2,
        crashes: 1,
        large: true,
        takes: ["update", "compare"],
      },
    },
    mutants: {
      "an old rumour is believed": {
        mistake: { receive: { Rumour: (node, { item }) => node.append({ type: "Stored", item }) } },
        foundBy: "followed",
      },
    },
  });
});
