// What the coordinator of a transaction does: the first site, or the next one that has not crashed.
import {
  ensureTransaction,
  isDecided,
  type SiteState,
  type ThreePhaseCommitNode,
  type Transaction,
} from "./schema.ts";

/** The order in which sites coordinate. By name: each may list its peers in another order. */
export const coordinatorOrder = ({ config }: ThreePhaseCommitNode): readonly string[] =>
  [...config.nodes].sort();

export const findCoordinator = (
  node: ThreePhaseCommitNode,
  { crashed }: Transaction,
): string | undefined => coordinatorOrder(node).find((one) => !crashed.includes(one));

/** Goes on as far as it can. To be called whenever something is heard, or a site has crashed. */
export const advanceCoordinator = (node: ThreePhaseCommitNode, transaction: string): void => {
  const one = ensureTransaction(node.state, transaction);
  const nodes = coordinatorOrder(node);
  if (isDecided(one) || one.isBack || findCoordinator(node, one) !== node.self) return;
  const everyOther = (holds: (site: string) => boolean) =>
    nodes.every((site) => site === node.self || one.crashed.includes(site) || holds(site));

  if (one.state === "preCommitted" && one.acks.length > 0) {
    if (everyOther((site) => one.acks.includes(site))) decide(node, transaction, "committed");
  } else if (node.self === nodes[0]) {
    const cannot = (site: string) =>
      one.votes[site] === false || (one.crashed.includes(site) && !one.votes[site]);
    if (nodes.some(cannot)) decide(node, transaction, "aborted");
    else if (nodes.every((site) => one.votes[site])) preCommit(node, transaction);
  } else runTermination(node, transaction, everyOther);
};

/** The termination rule. Nobody can have committed if no site that is up has heard that all can. */
const runTermination = (
  node: ThreePhaseCommitNode,
  transaction: string,
  everyOther: (holds: (site: string) => boolean) => boolean,
): void => {
  const one = ensureTransaction(node.state, transaction);
  if (one.states === null) {
    one.states = {};
    node.sendAll(otherSites(node), { type: "StateRequest", transaction });
  }
  const { states } = one;
  if (!everyOther((site) => states[site] !== undefined)) return;
  const outcome = applyTerminationRule([one.state, ...Object.values(states)]);
  // Those that are uncertain must know first that all can commit: this coordinator may crash, too.
  if (outcome === "committed" && !Object.values(states).includes("committed"))
    preCommit(node, transaction);
  else decide(node, transaction, outcome);
};

export const applyTerminationRule = (states: readonly SiteState[]): "committed" | "aborted" =>
  !states.includes("aborted") && (states.includes("committed") || states.includes("preCommitted"))
    ? "committed"
    : "aborted";

const preCommit = (node: ThreePhaseCommitNode, transaction: string): void => {
  const one = ensureTransaction(node.state, transaction);
  if (one.state !== "preCommitted")
    node.append({ type: "Became", transaction, state: "preCommitted" });
  one.acks = [node.self];
  node.sendAll(otherSites(node), { type: "PreCommit", transaction });
  advanceCoordinator(node, transaction);
};

export const decide = (
  node: ThreePhaseCommitNode,
  transaction: string,
  state: "committed" | "aborted",
): void => {
  recordDecision(node, transaction, state);
  node.sendAll(otherSites(node), { type: "Decided", transaction, state });
};

export const recordDecision = (
  node: ThreePhaseCommitNode,
  transaction: string,
  state: "committed" | "aborted",
): void => {
  const one = ensureTransaction(node.state, transaction);
  if (isDecided(one)) return;
  node.append({ type: "Became", transaction, state });
  node.cancel({ type: "patience", transaction });
  node.cancel({ type: "askAgain", transaction });
  for (const request of one.waiting.splice(0)) node.reply(request, { type: state });
};

export const otherSites = ({ config, self }: ThreePhaseCommitNode): readonly string[] =>
  config.nodes.filter((one) => one !== self);
