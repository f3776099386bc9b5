// Failover. A node claims a new epoch, collects the last log position of each node, and appoints
// the most up-to-date one as leader. A node that has answered a claim no longer follows earlier
// leaders.

import { dictionary } from "../../kit/fields.ts";
import { lastIndex, termAt } from "../../kit/log/log.ts";
import type { RequestId } from "../../kit/protocol.ts";
import { countRequiredAnswers, getEpochModes } from "./modes.ts";
import { resendRequests } from "./requests.ts";
import type { LeaderFollowerNode } from "./schema.ts";

/** Each node owns the epochs that equal its rank modulo N, so no two nodes claim the same one. */
const nextEpoch = ({ state, config, self }: LeaderFollowerNode): number => {
  const nodes = [...config.nodes].sort();
  return (Math.floor(state.epoch / nodes.length) + 1) * nodes.length + nodes.indexOf(self);
};

const enterEpoch = (node: LeaderFollowerNode, epoch: number): void => {
  const { state, config } = node;
  node.append({ type: "Epoch", epoch, leads: state.leads, ...getEpochModes(node) });
  // If the claim appoints nobody, the previous leader or an earlier claimant tries again. It must
  // wait longer than the claimant waits for a node that is down, or the two would keep outbidding
  // each other.
  const [minMs, maxMs] = config.patience;
  if (state.leads || state.claim !== null)
    node.expireIn({ type: "claim" }, [maxMs + minMs, 2 * maxMs]);
};

/** Starts a failover. `waiting` holds the `promote` requests to answer when it ends. */
export const startClaim = (node: LeaderFollowerNode, waiting: RequestId[]): void => {
  enterEpoch(node, nextEpoch(node));
  requestPositions(node, waiting);
};

const requestPositions = (node: LeaderFollowerNode, waiting: RequestId[]): void => {
  const { state, config } = node;
  const { epoch } = state;
  state.claim = { epoch, positions: dictionary(), appointed: null, waiting };
  node.sendAll(config.nodes, { type: "Claim", epoch });
  node.expireIn({ type: "claim" }, config.patience);
};

export const onClaim = (node: LeaderFollowerNode, epoch: number, from: string): void => {
  const { state } = node;
  if (epoch < state.epoch) return node.send(from, { type: "Later", epoch: state.epoch });
  if (epoch > state.epoch) enterEpoch(node, epoch);
  const index = lastIndex(state.log);
  node.send(from, { type: "Claimed", epoch, last: { index, epoch: termAt(state.log, index) } });
};

export const onClaimed = (
  node: LeaderFollowerNode,
  epoch: number,
  last: { index: number; epoch: number },
  from: string,
): void => {
  const { claim } = node.state;
  if (claim === null || claim.epoch !== epoch || claim.appointed !== null) return;
  claim.positions[from] = last;
  if (Object.keys(claim.positions).length === node.config.nodes.length) appointLeader(node);
};

const appointLeader = (node: LeaderFollowerNode): void => {
  const { state, config, self } = node;
  const { claim } = state;
  if (claim === null) return;
  // Wait for our own answer, even if our disk is the slowest. For an asynchronous leader, it is the
  // one that matters.
  if (claim.positions[self] === undefined) return node.expireIn({ type: "claim" }, config.patience);
  const answered = Object.keys(claim.positions);
  if (answered.length < countRequiredAnswers(node)) {
    for (const request of claim.waiting)
      node.reply(request, {
        type: "too-few",
        answered: answered.length,
        needed: countRequiredAnswers(node),
      } as never);
    state.claim = null;
    // A former leader keeps trying, but in the same epoch. If it cannot receive, it never learns of
    // its successor, and each new epoch would depose that one.
    if (state.leads && claim.epoch === state.epoch) return requestPositions(node, []);
  } else {
    const position = (id: string) => claim.positions[id];
    const comparePositions = (one: string, other: string) =>
      position(one).epoch - position(other).epoch || position(one).index - position(other).index;
    claim.appointed = answered.reduce((best, one) => {
      const order = comparePositions(one, best);
      return order > 0 || (order === 0 && one === self) ? one : best;
    });
    node.send(claim.appointed, { type: "Lead", epoch: claim.epoch });
  }
  node.expireIn({ type: "claim" }, config.patience);
};

/** Handles a claim's timeout: some nodes have not answered, or the appointed leader is silent. */
export const onClaimTimer = (node: LeaderFollowerNode): void => {
  const { claim: own, leads, role, epoch } = node.state;
  if (role === "leader") return;
  if (own !== null && own.epoch === epoch && own.appointed === null) appointLeader(node);
  else if (own !== null || leads) startClaim(node, own?.waiting ?? []);
};

/** Handles the news that another node has seen a later epoch. */
export const onLater = (node: LeaderFollowerNode, epoch: number): void => {
  if (epoch > node.state.epoch) enterEpoch(node, epoch);
};

/** Follows the sender and returns true, unless its epoch is stale. Then it tells the sender so. */
export const acceptLeader = (node: LeaderFollowerNode, epoch: number, from: string): boolean => {
  const { state, config } = node;
  if (epoch < state.epoch) {
    node.send(from, { type: "Later", epoch: state.epoch });
    return false;
  }
  if (epoch > state.epoch || state.leads)
    node.append({ type: "Epoch", epoch, leads: false, ...getEpochModes(node) });
  node.expireIn({ type: "silence" }, config.patience);
  if (state.leader !== from) setLeader(node, from);
  return true;
};

/** Records the leader, answers waiting `promote` requests, and resends pending commands. */
export const setLeader = (node: LeaderFollowerNode, leader: string): void => {
  const { state } = node;
  state.leader = leader;
  for (const request of state.claim?.waiting ?? [])
    node.reply(request, { type: "leader", id: leader, epoch: state.epoch } as never);
  state.claim = null;
  resendRequests(node);
};
