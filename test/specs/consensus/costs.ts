// Measures the cost of committing commands in sequence on three servers without failures, until the
// leader knows of each commit. Followers learn of it from the next message.
import { multiPaxos } from "../../../specs/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../specs/consensus/raft/variants/raft-variants.ts";
import { zab } from "../../../specs/consensus/zab/zab-recovery.ts";
import { type Costs, costsOf } from "../costs.ts";

const SERVERS = 3;
const toOthers = { messages: SERVERS - 1 };
/** A server forces a record and acknowledges it. The leader needs no message for its own. */
const answer = (isLeader: boolean) => ({ messages: isLeader ? 0 : 1, forced: 1 });

/** Each server is an acceptor and a replica. The first one leads. */
export const multiPaxosCosts = (commands: number): Promise<Costs> => {
  const protocol = multiPaxos({
    acceptors: SERVERS,
    replicas: 1,
    commands,
    slots: commands,
    ballots: 1,
  });
  const { keys: Acceptor } = protocol.state.acceptor;
  const [leader] = Acceptor.values;
  const [own] = protocol.state.replica.keys.values;
  return costsOf(protocol, {
    isOver: (s) => s.replica[own].log.length === commands,
    prices: {
      phase1a: (s) => s.messages.size === 0 && toOthers,
      phase1b: (_, { acc }) => answer(acc === leader),
      phase2a: (s, { slot }) =>
        Acceptor.every((acc) => s.acceptor[acc].maxBal === 0) &&
        s.replica[own].log.length === slot - 1 && { ...toOthers, roundTrips: slot === 1 ? 1 : 0 },
      phase2b: (s, { acc, m }) => s.acceptor[acc].vote[m.slot].bal < 0 && answer(acc === leader),
      execute: (s) =>
        Acceptor.every((acc) => s.acceptor[acc].vote[s.replica[own].log.length + 1].bal === 0) && {
          roundTrips: 1,
        },
    },
  });
};

export const zabCosts = (commands: number): Promise<Costs> => {
  const protocol = zab({ servers: SERVERS, proposals: [0, commands] });
  const { keys: Server } = protocol.state.server;
  const [leader] = Server.values;
  const epoch = 1;
  return costsOf(protocol, {
    isOver: (s) => s.server[leader].delivered.length === commands,
    prices: {
      newEpoch: (_, args) => args.leader === leader && toOthers,
      ackEpoch: (_, { server }) => answer(server === leader),
      newLeader: (s) =>
        Server.every((server) => s.server[server].acceptedEpoch === epoch) && {
          ...toOthers,
          roundTrips: 1,
        },
      writeEpoch: (_, { server }) => answer(server === leader),
      propose: (s, { number }) =>
        Server.every((server) => s.server[server].currentEpoch === epoch) &&
        s.server[leader].delivered.length === number - 1 && {
          ...toOthers,
          roundTrips: number === 1 ? 1 : 0,
        },
      ack: (_, { server }) => answer(server === leader),
      deliver: (s, { server }) =>
        server === leader &&
        Server.every(
          (other) => s.server[other].history.length > s.server[leader].delivered.length,
        ) && { roundTrips: 1 },
    },
  });
};

export const raftCosts = (commands: number): Promise<Costs> => {
  const protocol = raft({ servers: SERVERS, terms: 1, entries: commands, inFlight: 4 });
  const { keys: Server } = protocol.state.server;
  const [leader] = Server.values;
  return costsOf(protocol, {
    isOver: (s) => s.server[leader].commitIndex === commands,
    prices: {
      timeout: (s, { i }) => i === leader && s.server[i].currentTerm === 0 && { forced: 1 },
      requestVote: (s, { j }) =>
        s.server[j].votedFor === null && !s.network.some((m) => m.to === j) && { messages: 1 },
      updateTerm: () => ({}),
      grantVote: () => answer(false),
      handleRequestVoteResponse: () => ({}),
      becomeLeader: (s) => s.server[leader].votesGranted.size === SERVERS && { roundTrips: 1 },
      clientRequest: (s) =>
        s.server[leader].log.length === s.server[leader].commitIndex && { forced: 1 },
      appendEntries: (s, { j }) =>
        !s.network.some((m) => m.to === j || m.from === j) && { messages: 1 },
      acceptAppendEntriesRequest: () => answer(false),
      handleAppendEntriesResponse: () => ({}),
      advanceCommitIndex: (s, { index }) =>
        Server.every((j) => j === leader || s.server[leader].matchIndex[j] >= index) && {
          roundTrips: 1,
        },
    },
  });
};
