// The coordinator's side of three-phase commit, including the termination protocol. The first site
// by name coordinates; if it crashes, the next site that is up takes over.
import {
  ensureTransaction,
  isDecided,
  type SiteState,
  type ThreePhaseCommitNode,
  type Transaction,
} from "./schema.ts";

/** The order in which sites coordinate. It is sorted, since sites may list peers in any order. */
export const coordinatorOrder = ({ config }: ThreePhaseCommitNode): readonly string[] =>
  [...config.nodes].sort();

/**
 * Returns the first site that has not crashed, as far as this site knows.
 *
 * A site never skips itself. If b restarts without a record and then gets a state request from c,
 * it learns that c has counted it as crashed. But c may crash too, and the others may then wait for b.
 */
export const findCoordinator = (node: ThreePhaseCommitNode, { crashed }: Transaction): string =>
  coordinatorOrder(node).find((site) => site === node.self || !crashed.includes(site)) as string;

/** Takes the coordinator's next step, if any. Call it after each message or detected crash. */
export const advanceCoordinator = (node: ThreePhaseCommitNode, transaction: string): void => {
  const txn = ensureTransaction(node.state, transaction);
  const nodes = coordinatorOrder(node);
  if (isDecided(txn) || txn.isBack || findCoordinator(node, txn) !== node.self) return;
  const everyOtherLiveSite = (predicate: (site: string) => boolean) =>
    nodes.every((site) => site === node.self || txn.crashed.includes(site) || predicate(site));

  if (txn.state === "preCommitted" && txn.acks.length > 0) {
    if (everyOtherLiveSite((site) => txn.acks.includes(site)))
      decide(node, transaction, "committed");
  } else if (node.self === nodes[0]) collectVotes(node, transaction);
  // Without a record, this site would not remember after a restart that it had taken over.
  else if (txn.state === "working") decide(node, transaction, "aborted");
  else runTermination(node, transaction, everyOtherLiveSite);
};

/**
 * Phase one, at the first site. Once all have voted yes, it asks them to confirm their votes.
 *
 * A vote alone is not enough. A site that crashes before it has a record of the transaction takes
 * part again after its restart, while a site that voted earlier may still count it as crashed and
 * decide without it. By the time of the request, every site has a record.
 */
const collectVotes = (node: ThreePhaseCommitNode, transaction: string): void => {
  const txn = ensureTransaction(node.state, transaction);
  const { nodes } = node.config;
  const hasConfirmed = (site: string) => txn.states?.[site] === "uncertain";
  const preventsCommit = (site: string) =>
    txn.votes[site] === false || (txn.crashed.includes(site) && !hasConfirmed(site));
  if (nodes.some(preventsCommit)) return decide(node, transaction, "aborted");
  if (!nodes.every((site) => txn.votes[site])) return;
  if (txn.states === null) {
    txn.states = {};
    restartSilenceTimers(node);
    node.sendAll(otherSites(node), { type: "StateRequest", transaction });
  }
  if (otherSites(node).every(hasConfirmed)) preCommit(node, transaction);
};

/**
 * Answers the first site's request, unless this site suspects a crash. The first site then runs out
 * of patience and aborts.
 */
export const confirmVote = (node: ThreePhaseCommitNode, transaction: string, to: string): void => {
  const { state, crashed } = ensureTransaction(node.state, transaction);
  if (state !== "uncertain" || crashed.length > 0) return;
  restartSilenceTimers(node);
  node.send(to, { type: "State", transaction, state });
};

/** After this, a timer expires only for a site that is down now or crashes later. */
export const restartSilenceTimers = (node: ThreePhaseCommitNode): void => {
  for (const site of otherSites(node))
    node.expireIn({ type: "silence", node: site }, node.config.silence);
};

/**
 * The termination protocol: collects the states of all live sites and decides from them. If no live
 * site is pre-committed, no site can have committed.
 */
const runTermination = (
  node: ThreePhaseCommitNode,
  transaction: string,
  everyOtherLiveSite: (predicate: (site: string) => boolean) => boolean,
): void => {
  const txn = ensureTransaction(node.state, transaction);
  if (txn.states === null) {
    txn.states = {};
    node.sendAll(otherSites(node), { type: "StateRequest", transaction });
  }
  const { states } = txn;
  if (!everyOtherLiveSite((site) => states[site] !== undefined)) return;
  const outcome = applyTerminationRule([txn.state, ...Object.values(states)]);
  // Uncertain sites must be pre-committed first, because this coordinator may crash too.
  if (outcome === "committed" && !Object.values(states).includes("committed"))
    preCommit(node, transaction);
  else decide(node, transaction, outcome);
};

/** If this site has taken over and still waits for states, it asks for them again. */
export const repeatStateRequest = (node: ThreePhaseCommitNode, transaction: string): void => {
  const { states, acks } = ensureTransaction(node.state, transaction);
  if (node.self !== coordinatorOrder(node)[0] && states !== null && acks.length === 0)
    node.sendAll(otherSites(node), { type: "StateRequest", transaction });
};

/** Commits if some site is committed or pre-committed and none has aborted; aborts otherwise. */
export const applyTerminationRule = (states: readonly SiteState[]): "committed" | "aborted" =>
  !states.includes("aborted") && (states.includes("committed") || states.includes("preCommitted"))
    ? "committed"
    : "aborted";

const preCommit = (node: ThreePhaseCommitNode, transaction: string): void => {
  const txn = ensureTransaction(node.state, transaction);
  if (txn.state !== "preCommitted")
    node.append({ type: "Became", transaction, state: "preCommitted" });
  txn.acks = [node.self];
  node.sendAll(otherSites(node), { type: "PreCommit", transaction });
  advanceCoordinator(node, transaction);
};

/** Records the decision here and announces it to the other sites. */
export const decide = (
  node: ThreePhaseCommitNode,
  transaction: string,
  state: "committed" | "aborted",
): void => {
  recordDecision(node, transaction, state);
  node.sendAll(otherSites(node), { type: "Decided", transaction, state });
};

/** Logs the decision and replies to the clients that wait for it. */
export const recordDecision = (
  node: ThreePhaseCommitNode,
  transaction: string,
  state: "committed" | "aborted",
): void => {
  const txn = ensureTransaction(node.state, transaction);
  if (isDecided(txn)) return;
  node.append({ type: "Became", transaction, state });
  node.cancel({ type: "patience", transaction });
  node.cancel({ type: "askAgain", transaction });
  for (const request of txn.waiting.splice(0)) node.reply(request, { type: state });
};

export const otherSites = ({ config, self }: ThreePhaseCommitNode): readonly string[] =>
  config.nodes.filter((site) => site !== self);
