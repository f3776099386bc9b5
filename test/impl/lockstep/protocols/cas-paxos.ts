import type { CasPaxosState } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { createCasPaxosPlan } from "../../../../impl/consensus/cas-paxos/conformance/cas-paxos-plan.mapping.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { casPaxos, mutants } from "../../consensus/cas-paxos/cas-paxos.mutants.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, receive, expire } = casPaxos;
const serve = casPaxos.serve as Exclude<typeof casPaxos.serve, (...args: never) => unknown>;
const withBug = (mistake: ProtocolMutation<typeof casPaxos.schema, CasPaxosState>) =>
  createCasPaxosPlan(mutate(casPaxos, mistake));

export const casPaxosCase: LockstepCase = {
  plan: createCasPaxosPlan(),
  spec: "cas-paxos-open",
  sources: "consensus/cas-paxos/cas-paxos.ts",
  bugs: {
    ...Object.fromEntries(
      Object.entries(mutants).map(([bug, { mistake }]) => [bug, withBug(mistake)]),
    ),
    "a proposer reuses its ballots after a restart": withBug({
      apply: { Round: (state, record, at) => at !== undefined && apply.Round(state, record, at) },
    }),
    "a proposer takes the last reported value instead of the newest": withBug({
      receive: {
        Promise: (node, message, from) => {
          const proposal = node.state.proposals[message.ballot.round];
          if (proposal?.phase === "prepare")
            proposal.newest = { ballot: message.accepted, value: message.value };
          receive.Promise(node, message, from);
        },
      },
    }),
    "a duplicated promise counts twice": withBug({
      receive: {
        Promise: (node, message, from) => {
          const proposal = node.state.proposals[message.ballot.round];
          if (proposal?.phase === "prepare" && proposal.answered.includes(from))
            proposal.answered.push(from);
          receive.Promise(node, message, from);
        },
      },
    }),
    "a change that may have happened is tried again": withBug({
      expire: {
        retry: (node, timer) => {
          const proposal = node.state.proposals[timer.round];
          if (proposal !== undefined) proposal.changes = false;
          expire.retry(node, timer);
        },
      },
    }),
    "a delete leaves the value in place": withBug({
      serve: {
        put: (node, command, request) =>
          command.value === null
            ? serve.get(node, { type: "get", key: command.key }, request)
            : serve.put(node, command, request),
      },
    }),
    "a compare-and-set that expects no value always succeeds": withBug({
      serve: {
        cas: (node, command, request) =>
          command.expected === null
            ? serve.put(node, { ...command, type: "put" }, request)
            : serve.cas(node, command, request),
      },
    }),
  },
};
