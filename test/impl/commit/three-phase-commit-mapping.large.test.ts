import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import { threePhaseCommitMapping } from "../../../impl/commit/three-phase-commit/three-phase-commit.mapping.ts";
import { threePhaseCommit } from "../../../impl/commit/three-phase-commit/three-phase-commit.ts";
import { threePhaseCommit as spec } from "../../../specs/commit/three-phase-commit/non-blocking.ts";
import { recordByRecord } from "../kit/record-by-record.ts";

const prepare = { type: "prepare", transaction: "t" } as const;

conformance({
  protocol: threePhaseCommit,
  spec,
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
        // Silence means a crash, and by then all that the site has sent has arrived.
        const { type, node } = JSON.parse(step.args.timer);
        return (
          type === "silence" &&
          !before.nodes[node].up &&
          !before.network.some(({ from }) => from === node)
        );
      },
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
            for (const from of node.config.nodes) threePhaseCommit.receive.Ack(node, message, from);
          },
        },
      },
      foundBy: "followed",
    },
  },
});
