// The failure detector must suspect crashed nodes and eventually trust live ones.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`. Once the faults stop,
//   `unsettled` must eventually report nothing.
// - `scripted` takes fixed steps. `fire` expires a timer.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. `timers` limits the timeouts in a run.

import {
  type FailureDetectorState,
  failureDetector,
} from "../../../impl/dissemination/failure-detector.ts";
import { conformance } from "../kit/conformance.ts";

const listSuspects = { type: "suspects" } as const;

conformance<typeof failureDetector.schema, FailureDetectorState, null>(failureDetector, {
  // Suspicions change without requests, so the model accepts any reply. `unsettled` checks the
  // final state.
  model: {
    initial: null,
    apply: () => ({ state: null, result: listSuspects }),
    open: ["suspects"],
    partOf: () => "",
  },
  unsettled: (states) =>
    states.some(({ suspects }) => suspects.length > 0)
      ? "a node that is up is suspected"
      : undefined,
  explored: { "2 nodes": { nodes: 2, timers: 3, states: 446, requests: [[0, listSuspects]] } },
  simulated: { nodes: 3, seeds: 10, next: () => listSuspects },
  scripted: {
    "a crash, and a false suspicion": {
      nodes: 2,
      requests: [],
      script: (run) => {
        run.crash("b");
        run.fire("a", "silence");
        run.require("a suspects b", run.stateOf("a")?.suspects.join() === "b");

        // b's heartbeat clears the suspicion, and raises a's timeout for b to 1,500 ms.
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
            node.state.suspects = node.state.suspects.filter((suspect) => suspect !== from);
          },
        },
      },
      foundBy: "a crash, and a false suspicion",
    },
  },
});
