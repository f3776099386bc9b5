import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import { paxosCommitMapping } from "../../../impl/commit/paxos-commit.mapping.ts";
import { paxosCommit } from "../../../impl/commit/paxos-commit.ts";
import { paxosCommit as spec } from "../../../specs/commit/paxos-commit-faults.ts";
import { recordByRecord } from "../kit/record-by-record.ts";

const prepare = { type: "prepare", transaction: "t" } as const;

conformance({
  protocol: paxosCommit,
  spec,
  mapping: (target, { nodes }) => paxosCommitMapping(target, nodes),
  followed: {
    "two sites, of which one loses patience": {
      constants: { resourceManagers: 2, acceptors: 2, ballots: 3 },
      nodes: 2,
      clients: [[["a", prepare]], [["b", prepare]]],
      timers: 1,
      crashes: 1,
      walks: 60,
      allows: recordByRecord,
      takes: ["rmPrepare", "phase1b", "phase2a", "phase2b", "rmReceiveCommit", "rmReceiveAbort"],
    },
  },
  mutants: {
    "a leader ignores the votes that are reported": {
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
