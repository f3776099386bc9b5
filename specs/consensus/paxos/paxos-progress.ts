/**
 * Paxos goes on while a minority is down: once the faults end, a value is chosen, although every proposer may start new ballots.
 *
 * These are the steps of paxos-roles.ts, which code is compared with. During the first ballots, messages may never arrive,
 * proposers restart and time out at any moment, and a minority of the nodes may stop for good. Afterwards a proposer
 * times out only when nothing else helps, and no guard limits the ballots.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 2.4.
 * Simplified: Node k runs acceptor k, and proposer k if there is one. A proposer that times out takes its next own ballot,
 *             since acceptors send no refusals. It stops trying as soon as a value is chosen, so learners are left out. An
 *             acceptor keeps all its state on disk, so its restart changes nothing.
 */
import { boolean, eventually, mapOf, type Read, record, restarts, spec } from "../../language/index.ts";
import { initOf } from "../../variant.ts";
import { paxosRoles } from "./paxos-roles.ts";

export interface PaxosProgress {
  /** Every node is an acceptor. */
  readonly nodes: number;
  /** So many of the nodes are proposers too. */
  readonly proposers: number;
  /** Faults happen in this many ballots. The recovery may use later ones. */
  readonly faultyBallots: number;
}

/** The ballots of each proposer beyond the faults. The check asks for more if a recovery comes near their end. */
const SPARE_ROUNDS = 4;

const idle = { phase: "idle", promised: [], latest: -1, value: null } as const;
const newProposer = { ...idle, bal: -1 };
const newAcceptor = { maxBal: -1, maxVBal: -1, maxVal: null };

export const paxosProgress = ({ nodes, proposers, faultyBallots }: PaxosProgress) => {
  const ballots = faultyBallots + SPARE_ROUNDS * proposers;
  // In each ballot, the proposer and every acceptor send two messages.
  const maxMessages = ballots * 2 * (1 + nodes);
  const roles = paxosRoles({ proposers, acceptors: nodes, learners: 1, ballots, maxMessages });
  const { ask, promise, receivePromise, propose, vote } = roles.actions;
  const Proposer = roles.state.proposer.keys;
  const Acceptor = roles.state.acceptor.keys;

  const proposer = mapOf(Proposer, record({ ...roles.state.proposer.values.fields, up: boolean }));
  const acceptor = mapOf(Acceptor, record({ ...roles.state.acceptor.values.fields, up: boolean }));
  const state = { ...roles.state, proposer, acceptor };
  type State = Pick<Read<typeof state>, "proposer" | "acceptor">;

  const nextBallot = (s: State, p: number) => (s.proposer[p].bal < 0 ? p : s.proposer[p].bal + proposers);

  /** A majority of the acceptors has last voted in the same ballot. */
  const isChosen = (s: State) =>
    Acceptor.some((one) => {
      const { maxVBal } = s.acceptor[one];
      return maxVBal >= 0 && 2 * Acceptor.count((acc) => s.acceptor[acc].maxVBal === maxVBal) > nodes;
    });

  /** Nothing obliges a message of the first ballots to arrive, which is how `sentMessages` loses one. */
  const where = ({ m }: { readonly m: { readonly bal: number } }) => m.bal >= faultyBallots;

  return spec({
    name: "paxos-progress",
    state,
    init: { ...initOf(roles), proposer: { ...newProposer, up: true }, acceptor: { ...newAcceptor, up: true } },
    running: { proposer: (p) => p.up, acceptor: (acc) => acc.up },

    actions: {
      /** A proposer that sees no value chosen gives up its ballot, and starts its next one. */
      timeout: {
        role: "timeout",
        params: { p: Proposer },
        by: "p",
        guard: { undecided: (s) => !isChosen(s) },
        effect: (s, { p }) => ask.effect(s, { p, bal: nextBallot(s, p) }),
      },
      promise,
      receivePromise,
      /** Nobody reads the promises again, so erasing them only saves states. */
      propose: {
        ...propose,
        effect: (s, { p }) => {
          propose.effect(s, { p });
          Object.assign(s.proposer[p], idle);
        },
      },
      vote,

      // Faults. They happen any number of times, and then end.

      /** A node stops for good, with both of its roles. Nobody reads their state again, so erasing it only saves states. */
      stop: {
        role: "fault",
        environment: true,
        evenIfDown: false,
        params: { acc: Acceptor },
        by: "acc",
        guard: { majorityStays: (s) => 2 * (Acceptor.count((acc) => s.acceptor[acc].up) - 1) > nodes },
        effect: (s, { acc }) => {
          const p = Acceptor.values.indexOf(acc);
          s.acceptor[acc] = { ...newAcceptor, up: false };
          if (p < proposers) Object.assign(s.proposer[p], newProposer, { up: false });
        },
      },
      restart: restarts(proposer, idle),
    },

    assumeProgress: true,
    fairness: {
      promise: { weak: ["acc", "m"], where },
      receivePromise: { weak: ["p", "m"], where },
      vote: { weak: ["acc", "m"], where },
    },

    liveness: {
      /** A value is eventually chosen. */
      chosen: eventually(isChosen),
    },

    witnesses: {
      /** A value is chosen while a node with a proposer is down. */
      chosenWithoutOne: (s) => isChosen(s) && Proposer.some((p) => !s.proposer[p].up),
    },
  });
};
