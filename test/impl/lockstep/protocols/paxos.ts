// The plan of single-decree Paxos, and the seeded bugs that it must detect.
import { ZERO_BALLOT } from "../../../../impl/consensus/ballot.ts";
import { createPaxosPlan } from "../../../../impl/consensus/paxos/conformance/paxos-plan.mapping.ts";
import { type PaxosState, paxos } from "../../../../impl/consensus/paxos/paxos.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, receive } = paxos;
const withBug = (bug: ProtocolMutation<typeof paxos.schema, PaxosState>) =>
  createPaxosPlan(mutate(paxos, bug));

export const paxosCase: LockstepCase = {
  plan: createPaxosPlan(),
  spec: "paxos-roles",
  sources: "consensus/paxos/paxos.ts",
  bugs: {
    "a proposer ignores the votes that are reported": withBug({
      receive: {
        Promise: (node, message, from) =>
          receive.Promise(node, { ...message, voted: ZERO_BALLOT, value: null }, from),
      },
    }),
    "a proposer counts a vote for its earlier ballot": withBug({
      receive: {
        Accepted: (node, message, from) => {
          const { ballot } = node.state.proposals[message.name] ?? message;
          receive.Accepted(node, { ...message, ballot }, from);
        },
      },
    }),
    "a learn request is answered from promises that predate it": withBug({
      receive: {
        Promise: (node, message, from) => {
          const proposal = node.state.proposals[message.name];
          if (proposal?.late.every(({ value }) => value === null))
            proposal.asked.push(...proposal.late.splice(0));
          receive.Promise(node, message, from);
        },
      },
    }),
    "an acceptor votes despite a later promise": withBug({
      receive: {
        Accept: (node, { name, ballot, value }, from) => {
          node.append({ type: "Voted", name, ballot, value });
          node.send(from, { type: "Accepted", name, ballot });
        },
      },
    }),
    // A record that is replayed from the log has no position.
    "a restart loses the promises": withBug({
      apply: {
        Promised: (state, record, position) =>
          position !== undefined && apply.Promised(state, record, position),
      },
    }),
    "Accepted is sent before the vote is on disk": withBug({ early: ["Accepted"] }),
  },
};
