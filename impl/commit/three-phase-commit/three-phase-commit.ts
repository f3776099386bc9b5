/**
 * Sites commit a transaction together, or all abort it, and no crash keeps the others waiting. At each site a client says whether its
 * part is prepared, and is told the outcome. The transaction commits if every site is prepared.
 *
 * The first site by name coordinates. If all have voted yes, it tells everybody so (pre-commit), and commits once they have acknowledged it.
 * If it crashes, the next site asks the others how far they are, and decides by that.
 *
 * This holds only if silence means a crash. In a partition, or if a site stands still for longer than `silence`, one side can commit
 * while the other aborts. Where that can happen, use Paxos Commit.
 *
 * Source:     Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; the termination protocol as in Bernstein, Hadzilacos and Goodman,
 *             "Concurrency Control and Recovery in Database Systems", 1987, section 7.5.
 * Spec:       specs/commit/three-phase-commit/three-phase-commit.ts, with the same names; `lateVotes` of non-blocking.ts.
 * Simplified: Outcomes are kept for ever.
 */
import { dictionary } from "../../kit/fields.ts";
import { inParts, protocol, type RequestId } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import {
  advanceCoordinator,
  applyTerminationRule,
  coordinatorOrder,
  decide,
  findCoordinator,
  otherSites,
  recordDecision,
} from "./coordinator.ts";
import {
  ensureTransaction,
  isDecided,
  type ThreePhaseCommitNode,
  type ThreePhaseCommitState,
  threePhaseCommitSchema,
} from "./schema.ts";

export const threePhaseCommit = protocol(
  { name: "three-phase-commit", version: 1, schema: threePhaseCommitSchema },
  {
    initial: (): ThreePhaseCommitState => ({ transactions: dictionary(), silent: [] }),
    start: (node) => {
      node.expireIn({ type: "heartbeat" }, [1, 1]);
      for (const site of otherSites(node))
        node.expireIn({ type: "silence", node: site }, node.config.silence);
      for (const [transaction, one] of Object.entries(node.state.transactions)) {
        if (isDecided(one)) continue;
        one.isBack = true;
        one.states = {};
        requestOutcome(node, transaction);
      }
    },

    apply: {
      Became: (state, { transaction, state: became }) => {
        ensureTransaction(state, transaction).state = became;
      },
    },
    ...inParts<ThreePhaseCommitState, Union<(typeof threePhaseCommitSchema)["records"]>>({
      first: () => [],
      names: ({ transactions }) => Object.keys(transactions),
      *part({ transactions }, transaction) {
        const { state } = transactions[transaction];
        if (state !== "working") yield { type: "Became", transaction, state };
      },
    }),

    serve: {
      prepare: (node, { transaction }, request) => castVote(node, transaction, true, request),
      abort: (node, { transaction }, request) => castVote(node, transaction, false, request),
    },

    receive: {
      Alive: (node, _, from) => {
        node.state.silent = node.state.silent.filter((one) => one !== from);
        node.expireIn({ type: "silence", node: from }, node.config.silence);
      },
      Vote: (node, { transaction, yes }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (isDecided(one))
          return node.send(from, { type: "Decided", transaction, state: one.state });
        if (Object.keys(one.votes).length === 0)
          node.expireIn({ type: "patience", transaction }, node.config.patience);
        one.votes[from] = yes;
        advanceCoordinator(node, transaction);
      },
      PreCommit: (node, { transaction }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (one.isBack || one.crashed.includes(from) || isDecided(one)) return;
        if (one.state !== "preCommitted")
          node.append({ type: "Became", transaction, state: "preCommitted" });
        node.send(from, { type: "Ack", transaction });
      },
      Ack: (node, { transaction }, from) => {
        ensureTransaction(node.state, transaction).acks.push(from);
        advanceCoordinator(node, transaction);
      },
      StateRequest: (node, { transaction }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (one.isBack) return;
        // Whoever takes over has noticed that all sites before it have crashed. They are not listened to any more.
        const nodes = coordinatorOrder(node);
        for (const site of nodes.slice(0, nodes.indexOf(from)))
          if (!one.crashed.includes(site)) one.crashed.push(site);
        node.send(from, { type: "State", transaction, state: one.state });
      },
      State: (node, { transaction, state }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (one.states !== null) one.states[from] = state;
        advanceCoordinator(node, transaction);
      },
      Decided: (node, { transaction, state }) => {
        if (state === "committed" || state === "aborted") recordDecision(node, transaction, state);
      },
      Back: (node, { transaction, state }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (isDecided(one))
          return node.send(from, { type: "Decided", transaction, state: one.state });
        if (one.isBack && one.states !== null) {
          one.states[from] = state;
          // All have crashed and are back, and none has decided. So each comes to the same decision by itself.
          const states = [one.state, ...Object.values(one.states)];
          if (states.length === node.config.nodes.length)
            decide(node, transaction, applyTerminationRule(states));
        } else markCrashed(node, transaction, from);
      },
    },

    expire: {
      heartbeat: (node) => {
        // A slow disk is no crash.
        for (const site of otherSites(node)) node.send(site, { type: "Alive" }, { early: true });
        node.expireIn({ type: "heartbeat" }, node.config.heartbeat);
      },
      silence: (node, { node: site }) => {
        node.state.silent.push(site);
        for (const [transaction, one] of Object.entries(node.state.transactions))
          if (!isDecided(one)) markCrashed(node, transaction, site);
      },
      patience: (node, { transaction }) => {
        const one = ensureTransaction(node.state, transaction);
        const isVoting = one.state === "working" || one.state === "uncertain";
        if (isVoting && !one.isBack && node.self === coordinatorOrder(node)[0])
          decide(node, transaction, "aborted");
      },
      askAgain: (node, { transaction }) => requestOutcome(node, transaction),
    },
    standing: ({ transactions }) => {
      const all = Object.values(transactions);
      return {
        role: "site",
        also: { transactions: all.length, open: all.filter((one) => !isDecided(one)).length },
      };
    },
  },
);

const castVote = (
  node: ThreePhaseCommitNode,
  transaction: string,
  yes: boolean,
  request: RequestId,
): void => {
  const one = ensureTransaction(node.state, transaction);
  if (one.state === "committed" || one.state === "aborted")
    return node.reply(request, { type: one.state });
  one.waiting.push(request);
  if (one.state !== "working" || one.isBack) return;
  if (yes) node.append({ type: "Became", transaction, state: "uncertain" });
  else recordDecision(node, transaction, "aborted");
  const coordinator = findCoordinator(node, one);
  if (coordinator !== undefined) node.send(coordinator, { type: "Vote", transaction, yes });
};

const markCrashed = (node: ThreePhaseCommitNode, transaction: string, site: string): void => {
  const one = ensureTransaction(node.state, transaction);
  if (one.crashed.includes(site)) return;
  one.crashed.push(site);
  // The next coordinator may not know the transaction yet.
  const coordinator = findCoordinator(node, one);
  const hasVoted = one.state === "uncertain" || one.state === "preCommitted";
  if (hasVoted && !one.isBack && coordinator !== undefined)
    node.send(coordinator, { type: "Vote", transaction, yes: true });
  advanceCoordinator(node, transaction);
};

const requestOutcome = (node: ThreePhaseCommitNode, transaction: string): void => {
  const { state } = ensureTransaction(node.state, transaction);
  node.sendAll(otherSites(node), { type: "Back", transaction, state });
  node.expireIn({ type: "askAgain", transaction }, node.config.patience);
};
