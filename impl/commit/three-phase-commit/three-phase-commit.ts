/**
 * Three-phase commit: atomic commit that does not block when sites crash. At each site a client
 * votes with `prepare` or `abort` and receives the outcome. The transaction commits if every site
 * is prepared.
 *
 * The first site by name coordinates. If all vote yes and confirm their votes, it sends a
 * pre-commit, and commits once all have acknowledged that. If it crashes, the next site collects
 * the others' states and decides from them. This file has the handlers, coordinator.ts the
 * coordinator's logic, and schema.ts the messages and state.
 *
 * The protocol is safe only if silence means a crash. During a partition, or if a site stalls for
 * longer than `silence`, one side can commit while the other aborts. Use Paxos Commit where that
 * can happen.
 *
 * Source:     Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; the termination protocol follows
 *             Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database
 *             Systems", 1987, section 7.5.
 * Spec:       specs/commit/three-phase-commit/three-phase-commit-recovery.ts.
 * Simplified: Outcomes are never deleted.
 */
import { dictionary } from "../../kit/fields.ts";
import { inParts, protocol, type RequestId } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import {
  advanceCoordinator,
  applyTerminationRule,
  confirmVote,
  coordinatorOrder,
  decide,
  findCoordinator,
  otherSites,
  recordDecision,
  repeatStateRequest,
  restartSilenceTimers,
} from "./coordinator.ts";
import {
  ensureTransaction,
  isDecided,
  type ThreePhaseCommitNode,
  type ThreePhaseCommitState,
  threePhaseCommitSchema,
} from "./schema.ts";

/** Three-phase commit: non-blocking atomic commit for networks that do not partition. */
export const threePhaseCommit = protocol(
  { name: "three-phase-commit", version: 1, schema: threePhaseCommitSchema },
  {
    initial: (): ThreePhaseCommitState => ({ transactions: dictionary(), silent: [] }),
    start: (node) => {
      node.expireIn({ type: "heartbeat" }, [1, 1]);
      restartSilenceTimers(node);
      for (const [transaction, txn] of Object.entries(node.state.transactions)) {
        if (isDecided(txn)) continue;
        txn.isBack = true;
        txn.states = {};
        // A site without peers has nobody to ask.
        if (otherSites(node).length === 0)
          decide(node, transaction, applyTerminationRule([txn.state]));
        else requestOutcome(node, transaction);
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
        node.state.silent = node.state.silent.filter((site) => site !== from);
        node.expireIn({ type: "silence", node: from }, node.config.silence);
      },
      Vote: (node, { transaction, yes }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        if (isDecided(txn))
          return node.send(from, { type: "Decided", transaction, state: txn.state });
        if (Object.keys(txn.votes).length === 0)
          node.expireIn({ type: "patience", transaction }, node.config.patience);
        txn.votes[from] = yes;
        advanceCoordinator(node, transaction);
      },
      PreCommit: (node, { transaction }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        if (txn.isBack || txn.crashed.includes(from) || isDecided(txn)) return;
        if (txn.state !== "preCommitted")
          node.append({ type: "Became", transaction, state: "preCommitted" });
        node.send(from, { type: "Ack", transaction });
      },
      Ack: (node, { transaction }, from) => {
        ensureTransaction(node.state, transaction).acks.push(from);
        advanceCoordinator(node, transaction);
      },
      StateRequest: (node, { transaction }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        if (txn.isBack) return;
        const nodes = coordinatorOrder(node);
        if (from === nodes[0]) return confirmVote(node, transaction, from);
        // The sender took over because all sites before it crashed. Ignore those from now on.
        for (const site of nodes.slice(0, nodes.indexOf(from)))
          if (!txn.crashed.includes(site)) txn.crashed.push(site);
        node.send(from, { type: "State", transaction, state: txn.state });
        // If the sender has crashed since, this site may be the next coordinator.
        if (txn.crashed.includes(from)) advanceCoordinator(node, transaction);
      },
      State: (node, { transaction, state }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        // A reply to a request from before the restart does not mean that its sender is back too.
        if (txn.isBack) return;
        if (txn.states !== null) txn.states[from] = state;
        advanceCoordinator(node, transaction);
      },
      Decided: (node, { transaction, state }) => {
        if (state === "committed" || state === "aborted") recordDecision(node, transaction, state);
      },
      Back: (node, { transaction, state }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        if (isDecided(txn))
          return node.send(from, { type: "Decided", transaction, state: txn.state });
        if (txn.isBack && txn.states !== null) {
          txn.states[from] = state;
          // If all sites have restarted and none has decided, each reaches the same decision.
          const states = [txn.state, ...Object.values(txn.states)];
          if (states.length === node.config.nodes.length)
            decide(node, transaction, applyTerminationRule(states));
        } else markCrashed(node, transaction, from);
      },
    },

    expire: {
      heartbeat: (node) => {
        // Do not wait for the log, or a slow disk would look like a crash.
        for (const site of otherSites(node)) node.send(site, { type: "Alive" }, { early: true });
        node.expireIn({ type: "heartbeat" }, node.config.heartbeat);
      },
      silence: (node, { node: site }) => {
        node.state.silent.push(site);
        for (const [transaction, txn] of Object.entries(node.state.transactions))
          if (!isDecided(txn)) markCrashed(node, transaction, site);
      },
      patience: (node, { transaction }) => {
        const txn = ensureTransaction(node.state, transaction);
        const isVoting = txn.state === "working" || txn.state === "uncertain";
        if (isVoting && !txn.isBack && node.self === coordinatorOrder(node)[0])
          decide(node, transaction, "aborted");
      },
      askAgain: (node, { transaction }) => requestOutcome(node, transaction),
    },
    status: ({ transactions }) => {
      const all = Object.values(transactions);
      return {
        role: "site",
        also: { transactions: all.length, open: all.filter((txn) => !isDecided(txn)).length },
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
  const txn = ensureTransaction(node.state, transaction);
  if (txn.state === "committed" || txn.state === "aborted")
    return node.reply(request, { type: txn.state });
  txn.waiting.push(request);
  if (txn.state !== "working" || txn.isBack) return;
  const coordinator = findCoordinator(node, txn);
  // Sites that have already voted would otherwise wait until they ask again.
  if (!yes && coordinator === node.self) return decide(node, transaction, "aborted");
  if (yes) {
    node.append({ type: "Became", transaction, state: "uncertain" });
    node.expireIn({ type: "askAgain", transaction }, node.config.patience);
  } else recordDecision(node, transaction, "aborted");
  node.send(coordinator, { type: "Vote", transaction, yes });
};

const markCrashed = (node: ThreePhaseCommitNode, transaction: string, site: string): void => {
  const txn = ensureTransaction(node.state, transaction);
  if (!txn.crashed.includes(site)) {
    txn.crashed.push(site);
    // Repeat the vote, since the next coordinator may not know of the transaction yet.
    const hasVoted = txn.state === "uncertain" || txn.state === "preCommitted";
    if (hasVoted && !txn.isBack)
      node.send(findCoordinator(node, txn), { type: "Vote", transaction, yes: true });
  }
  // A transaction that is new to this site counts the silent sites as crashed from the start. So
  // even if the crash is no news, this site may be the coordinator and not have acted yet.
  advanceCoordinator(node, transaction);
};

/**
 * Runs until the outcome is known. A site that restarts quickly is never suspected, but what it was
 * about to send is lost, and so are the votes and requests that it had received. A site that has
 * decided answers a repeated vote with the outcome, and the first site starts to wait for votes again.
 */
const requestOutcome = (node: ThreePhaseCommitNode, transaction: string): void => {
  const { state, isBack } = ensureTransaction(node.state, transaction);
  if (isBack) node.sendAll(otherSites(node), { type: "Back", transaction, state });
  else {
    node.sendAll(otherSites(node), { type: "Vote", transaction, yes: true });
    repeatStateRequest(node, transaction);
  }
  node.expireIn({ type: "askAgain", transaction }, node.config.patience);
};
