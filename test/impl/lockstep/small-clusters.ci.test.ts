// On one or two nodes, a whole phase of a protocol can consist of a node's messages to itself. The
// mappings must follow those too. The long suite runs every setup at every size.

import { test } from "vitest";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { lockstepCases } from "./protocols/cases.ts";
import { sloppyQuorumCase } from "./protocols/sloppy-quorum.ts";
import { expectConformingRun, listAllSizes } from "./runs.ts";

test.each(lockstepCases)("%s conforms to its spec on its two smallest clusters", (_, { plan }) => {
  const [createSetup] = Object.values(plan.setups);
  for (const nodes of listAllSizes(plan).slice(0, 2)) {
    const run = runSetup(createSetup(nodes), { seed: 0 }, { maxSteps: 200 });
    expectConformingRun(run, `${nodes} nodes`);
  }
});

test("sloppy-quorum conforms when a single node runs both phases of a write in one step", () => {
  const setup = sloppyQuorumCase.plan.setups["two data centres"](1);
  expectConformingRun(runSetup(setup, { seed: 11, swarm: 11 }), "swarm run 11");
});
