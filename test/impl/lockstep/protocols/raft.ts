import { createRaftPlan } from "../../../../impl/consensus/raft/conformance/raft-plan.mapping.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { bugs, correctRaft } from "../../consensus/raft/raft.mutants.ts";
import type { LockstepCase } from "../runs.ts";
import { classicBugs, replacementBugs } from "./raft.mutants.ts";
import { seedSupervisedBugs } from "./supervised-bugs.ts";

/** The spec never requires a server to do anything, so it allows this bug. A script finds it. */
const LIVENESS_BUG = "a member that removes itself cannot finish the change";

const mistakes = [
  ...Object.entries(bugs).map(([name, { mistake }]) => [name, mistake] as const),
  ...Object.entries(classicBugs),
  ...Object.entries(replacementBugs),
].filter(([name]) => name !== LIVENESS_BUG);

export const raftCase: LockstepCase = {
  plan: createRaftPlan(),
  spec: "raft-disk",
  sources: "consensus/raft/*.ts",
  // The first counts the requests of clients. The second is used only with `changesOnApply`.
  specOnlyFields: ["readsBegun", "server[].appliedIndex"],
  bugs: {
    ...Object.fromEntries(
      mistakes.map(([name, mistake]) => [name, createRaftPlan(mutate(correctRaft, mistake))]),
    ),
    ...seedSupervisedBugs(createRaftPlan, correctRaft, [
      "a checkpoint begins between the parts of a snapshot",
      "a streamed snapshot forgets which results were trimmed",
    ]),
  },
};

/** A follower corrupts the value that it passes on to a client. No action of the spec changes. */
export const planWithWrongReadResults = createRaftPlan(
  mutate(correctRaft, {
    receive: {
      Answer: (node, message, from) => {
        const result = message.result as { readonly type: string };
        const corrupted = result.type === "value" ? { ...result, value: null } : result;
        correctRaft.receive.Answer(node, { ...message, result: corrupted }, from);
      },
    },
  }),
);
