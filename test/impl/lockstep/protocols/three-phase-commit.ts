import { createThreePhaseCommitPlan } from "../../../../impl/commit/three-phase-commit/conformance/three-phase-commit-plan.mapping.ts";
import type { ThreePhaseCommitState } from "../../../../impl/commit/three-phase-commit/schema.ts";
import { threePhaseCommit } from "../../../../impl/commit/three-phase-commit/three-phase-commit.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { receive } = threePhaseCommit;
const serve = threePhaseCommit.serve as Exclude<
  typeof threePhaseCommit.serve,
  (...args: never) => unknown
>;
const withBug = (
  mistake: ProtocolMutation<typeof threePhaseCommit.schema, ThreePhaseCommitState>,
) => createThreePhaseCommitPlan(mutate(threePhaseCommit, mistake));

export const threePhaseCommitCase: LockstepCase = {
  plan: createThreePhaseCommitPlan(),
  spec: "three-phase-commit-recovery",
  sources: "commit/three-phase-commit/*.ts",
  bugs: {
    "a vote is sent before it is on disk": withBug({ early: ["Vote"] }),
    "a pre-commit is acknowledged before it is on disk": withBug({ early: ["Ack"] }),
    "the coordinator commits after one acknowledgement": withBug({
      receive: {
        Ack: (node, message) => {
          for (const site of node.config.nodes) receive.Ack(node, message, site);
        },
      },
    }),
    "a new coordinator commits without waiting for acknowledgements": withBug({
      receive: {
        State: (node, message, from) => {
          receive.State(node, message, from);
          const { transaction } = message;
          if (node.self !== "a" && node.state.transactions[transaction].acks.length > 0)
            receive.Ack(node, { type: "Ack", transaction }, from);
        },
      },
    }),
    "the coordinator pre-commits without having the votes confirmed": withBug({
      receive: {
        Vote: (node, message, from) => {
          receive.Vote(node, message, from);
          if (node.self !== "a") return;
          for (const site of node.config.nodes)
            receive.State(
              node,
              { type: "State", transaction: message.transaction, state: "uncertain" },
              site,
            );
        },
      },
    }),
    "a restarted site takes part as if it had not crashed": withBug({
      start: (node) => {
        threePhaseCommit.start?.(node);
        for (const txn of Object.values(node.state.transactions)) txn.isBack = false;
      },
    }),
    "a restarted site decides when a majority is back": withBug({
      receive: {
        Back: (node, message, from) => {
          receive.Back(node, message, from);
          const { isBack, states } = node.state.transactions[message.transaction];
          const missing = node.config.nodes.filter((site) => site !== node.self && !states?.[site]);
          if (isBack && missing.length * 2 < node.config.nodes.length)
            for (const site of missing) receive.Back(node, message, site);
        },
      },
    }),
    "a site prepares although its client aborts": withBug({
      serve: {
        abort: (node, command, request) =>
          serve.prepare(node, { ...command, type: "prepare" }, request),
      },
    }),
  },
};
