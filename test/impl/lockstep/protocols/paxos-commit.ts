import { createPaxosCommitPlan } from "../../../../impl/commit/paxos-commit/conformance/paxos-commit-plan.mapping.ts";
import {
  type PaxosCommitState,
  paxosCommit,
} from "../../../../impl/commit/paxos-commit/paxos-commit.ts";
import { isSame } from "../../../../impl/consensus/ballot.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { receive } = paxosCommit;
const serve = paxosCommit.serve as Exclude<typeof paxosCommit.serve, (...args: never) => unknown>;
const withBug = (mistake: ProtocolMutation<typeof paxosCommit.schema, PaxosCommitState>) =>
  createPaxosCommitPlan(mutate(paxosCommit, mistake));

export const paxosCommitCase: LockstepCase = {
  plan: createPaxosCommitPlan(),
  spec: "paxos-commit",
  sources: "commit/paxos-commit/*.ts",
  bugs: {
    "a vote is sent before it is on disk": withBug({ early: ["Phase2b"] }),
    "a promise is sent before it is on disk": withBug({ early: ["Phase1b"] }),
    "a leader ignores the votes that the acceptors report": withBug({
      receive: {
        Phase1b: (node, message, from) => receive.Phase1b(node, { ...message, reports: {} }, from),
      },
    }),
    "an acceptor votes in a ballot below its promise": withBug({
      receive: {
        Phase2a: (node, { transaction, bal, values }, from) => {
          if (node.state[transaction]?.outcome)
            return receive.Phase2a(node, { type: "Phase2a", transaction, bal, values }, from);
          node.append({ type: "Accepted", transaction, bal, values });
          node.sendAll(node.config.nodes, { type: "Phase2b", transaction, bal, values });
        },
      },
    }),
    "a leader counts promises of an earlier ballot": withBug({
      receive: {
        Phase1b: (node, message, from) => {
          const bal = node.state[message.transaction]?.leads?.bal ?? message.bal;
          receive.Phase1b(node, { ...message, bal }, from);
        },
      },
    }),
    "a duplicated vote counts twice": withBug({
      receive: {
        Phase2b: (node, message, from) => {
          for (const site of Object.keys(message.values)) {
            const heard = node.state[message.transaction]?.heard[site];
            if (heard?.from.includes(from) && isSame(heard.bal, message.bal)) heard.from.push(from);
          }
          receive.Phase2b(node, message, from);
        },
      },
    }),
    "a checkpoint leaves out the promises": withBug({
      checkpoint: (state) =>
        [...paxosCommit.checkpoint(state)].filter(({ type }) => type !== "Promised"),
    }),
    "a site prepares although its client aborts": withBug({
      serve: {
        abort: (node, command, request) =>
          serve.prepare(node, { ...command, type: "prepare" }, request),
      },
    }),
  },
};
