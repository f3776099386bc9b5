// What the coordinator of a transaction does: the first site, or the next one that has not crashed.
import { at, isDecided, type Site, type SiteState, type Transaction } from "./words.ts";

/** The order in which sites coordinate. By name: each may list its peers in another order. */
export const inTurn = ({ config }: Site): readonly string[] => [...config.nodes].sort();

export const coordinatorOf = (node: Site, { crashed }: Transaction): string | undefined =>
  inTurn(node).find((one) => !crashed.includes(one));

/** Goes on as far as it can. To be called whenever something is heard, or a site has crashed. */
export const proceed = (node: Site, transaction: string): void => {
  const one = at(node.state, transaction);
  const nodes = inTurn(node);
  if (isDecided(one) || one.isBack || coordinatorOf(node, one) !== node.self) return;
  const everyOther = (holds: (site: string) => boolean) =>
    nodes.every((site) => site === node.self || one.crashed.includes(site) || holds(site));

  if (one.state === "preCommitted" && one.acks.length > 0) {
    if (everyOther((site) => one.acks.includes(site))) decide(node, transaction, "committed");
  } else if (node.self === nodes[0]) {
    const cannot = (site: string) =>
      one.votes[site] === false || (one.crashed.includes(site) && !one.votes[site]);
    if (nodes.some(cannot)) decide(node, transaction, "aborted");
    else if (nodes.every((site) => one.votes[site])) preCommit(node, transaction);
  } else takeOver(node, transaction, everyOther);
};

/** The termination rule. Nobody can have committed if no site that is up has heard that all can. */
const takeOver = (
  node: Site,
  transaction: string,
  everyOther: (holds: (site: string) => boolean) => boolean,
): void => {
  const one = at(node.state, transaction);
  if (one.states === null) {
    one.states = {};
    node.sendAll(others(node), { type: "StateRequest", transaction });
  }
  const { states } = one;
  if (!everyOther((site) => states[site] !== undefined)) return;
  const outcome = outcomeOf([one.state, ...Object.values(states)]);
  // Those that are uncertain must know first that all can commit: this coordinator may crash, too.
  if (outcome === "committed" && !Object.values(states).includes("committed"))
    preCommit(node, transaction);
  else decide(node, transaction, outcome);
};

export const outcomeOf = (states: readonly SiteState[]): "committed" | "aborted" =>
  !states.includes("aborted") && (states.includes("committed") || states.includes("preCommitted"))
    ? "committed"
    : "aborted";

const preCommit = (node: Site, transaction: string): void => {
  const one = at(node.state, transaction);
  if (one.state !== "preCommitted")
    node.append({ type: "Became", transaction, state: "preCommitted" });
  one.acks = [node.self];
  node.sendAll(others(node), { type: "PreCommit", transaction });
  proceed(node, transaction);
};

export const decide = (node: Site, transaction: string, state: "committed" | "aborted"): void => {
  learn(node, transaction, state);
  node.sendAll(others(node), { type: "Decided", transaction, state });
};

export const learn = (node: Site, transaction: string, state: "committed" | "aborted"): void => {
  const one = at(node.state, transaction);
  if (isDecided(one)) return;
  node.append({ type: "Became", transaction, state });
  node.cancel({ type: "patience", transaction });
  node.cancel({ type: "askAgain", transaction });
  for (const request of one.waiting.splice(0)) node.reply(request, { type: state });
};

export const others = ({ config, self }: Site): readonly string[] =>
  config.nodes.filter((one) => one !== self);
