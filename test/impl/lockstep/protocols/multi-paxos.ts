import { type Ballot, ZERO_BALLOT } from "../../../../impl/consensus/ballot.ts";
import { createMultiPaxosPlan } from "../../../../impl/consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { MultiPaxosState } from "../../../../impl/consensus/multi-paxos/schema.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Store } from "../../../../impl/storage/key-value/store.ts";
import type { LockstepCase } from "../runs.ts";
import { seedSupervisedBugs } from "./supervised-bugs.ts";

const protocol = multiPaxos(keyValue);
const { receive } = protocol;
const withBug = (bug: ProtocolMutation<typeof protocol.schema, MultiPaxosState>) =>
  createMultiPaxosPlan(mutate(protocol, bug));

export const multiPaxosCase: LockstepCase = {
  plan: createMultiPaxosPlan(),
  spec: "multi-paxos-on-disk",
  sources: "consensus/multi-paxos/*.ts",
  bugs: {
    "a vote is sent before it is on disk": withBug({ early: ["Accepted"] }),
    "a batch of votes is sent before it is on disk": withBug({ early: ["AcceptedAll"] }),
    "a promise is sent before it is on disk": withBug({ early: ["Promise"] }),
    "a snapshot revives deleted keys": withBug({
      apply: {
        Executed: (state, record) => {
          const { held } = state.machine as Store;
          protocol.apply.Executed(state, record);
          const store = state.machine as Store;
          state.machine = { ...store, held: { ...held, ...store.held } };
        },
      },
    }),
    "a new leader ignores the reported votes": withBug({
      receive: {
        Promise: (node, message, from) => receive.Promise(node, { ...message, votes: [] }, from),
      },
    }),
    "an acceptor votes in spite of a later promise": withBug({
      receive: {
        Accept: (node, { ballot, slot, entry }, from) => {
          node.append({ type: "Accepted", ballot, slot, entry });
          node.send(from, { type: "Accepted", ballot, slot });
        },
      },
    }),
    "a vote does not raise the promise": withBug({
      apply: {
        Accepted: (state, record) => {
          const { promised } = state;
          protocol.apply.Accepted(state, record);
          if (promised.round > 0) state.promised = promised;
        },
      },
    }),
    "a vote of an earlier ballot counts": withBug({
      receive: {
        Accepted: (node, message, from) =>
          receive.Accepted(node, { ...message, ballot: node.state.promised }, from),
      },
    }),
    "a node executes what an earlier leader proposed to it": withBug({
      receive: {
        Chosen: (node, message, from) => {
          const { votes } = node.state;
          const ballots = Object.entries(votes).map(([slot, { ballot }]) => ({ slot, ballot }));
          const relabel = (slot: number, ballot: Ballot) => {
            if (slot in votes) votes[slot] = { ...votes[slot], ballot };
          };
          for (const { slot } of ballots) relabel(Number(slot), message.ballot as Ballot);
          receive.Chosen(node, message, from);
          for (const { slot, ballot } of ballots) relabel(Number(slot), ballot);
        },
      },
    }),
    "an acceptor promises although it has compacted the votes that were asked for": withBug({
      receive: {
        Prepare: (node, message, from) => {
          const executed = Math.max(message.executed as number, node.state.base);
          receive.Prepare(node, { ...message, executed }, from);
        },
      },
    }),
    "a checkpoint forgets the promise": withBug({
      checkpoint: (state) => protocol.checkpoint({ ...state, promised: ZERO_BALLOT }),
    }),
    "a snapshot lacks the results for retries": withBug({
      checkpoint: (state) => protocol.checkpoint({ ...state, answered: {} }),
    }),
    ...seedSupervisedBugs(createMultiPaxosPlan, protocol, [
      "a streamed checkpoint loses the records between its own",
      "a streamed snapshot forgets which clients were evicted",
    ]),
  },
};
