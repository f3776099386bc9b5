import {
  type FailureDetectorState,
  failureDetector,
} from "../../../impl/dissemination/failure-detector.ts";
import { conformance } from "../kit/conformance.ts";

const ask = { type: "suspects" } as const;

conformance<typeof failureDetector.schema, FailureDetectorState, null>(failureDetector, {
  // Suspicions come and go. `unsettled` says what must hold at last.
  model: {
    initial: null,
    apply: () => ({ state: null, result: ask }),
    open: ["suspects"],
    partOf: () => "",
  },
  unsettled: (states) =>
    states.some(({ suspects }) => suspects.length > 0)
      ? "a node that is up is suspected"
      : undefined,
  explored: { "2 nodes": { nodes: 2, timers: 3, states: 446, requests: [[0, ask]] } },
  simulated: { nodes: 3, seeds: 10, next: () => ask },
  scripted: {
    "a crash, and a false suspicion": {
      nodes: 2,
      requests: [],
      script: (run) => {
        run.crash("b");
        run.fire("a", "silence");
        run.require("a suspects b", run.stateOf("a")?.suspects.join() === "b");
        run.restart("b");
        run.deliver("b", "a");
        run.require("a trusts b again", run.stateOf("a")?.suspects.length === 0);
        run.require("a waits longer for b", run.stateOf("a")?.timeouts.b === 1_500);
      },
    },
  },
  mutants: {
    "a node that is heard again is not trusted": {
      mistake: { receive: { Heartbeat: () => undefined } },
      foundBy: "a crash, and a false suspicion",
    },
    "silence is not noticed": {
      mistake: { expire: { silence: () => undefined } },
      foundBy: "a crash, and a false suspicion",
    },
    "the timeout stays the same": {
      mistake: {
        receive: {
          Heartbeat: (node, _, from) => {
            node.state.suspects = node.state.suspects.filter((one) => one !== from);
          },
        },
      },
      foundBy: "a crash, and a false suspicion",
    },
  },
});
