import { mutate } from "../../../impl/kit/protocol.ts";
import { createRaftPlan } from "../../../impl/services/key-value/raft-plan.mapping.ts";
import { bugs, correctRaft } from "../consensus/raft.mutants.ts";
import { testLockstep } from "./harness.ts";
import { classicBugs } from "./raft.mutants.ts";

/** The spec never requires a server to do anything, so it allows this bug. A script finds it. */
const LIVENESS_BUG = "a member that removes itself cannot finish the change";

const mistakes = [
  ...Object.entries(bugs).map(([name, { mistake }]) => [name, mistake] as const),
  ...Object.entries(classicBugs),
].filter(([name]) => name !== LIVENESS_BUG);

testLockstep({
  plan: createRaftPlan(),
  spec: "raft-disk",
  bugs: Object.fromEntries(
    mistakes.map(([name, mistake]) => [name, createRaftPlan(mutate(correctRaft, mistake))]),
  ),
});
