// Changes of the mode. A write that was acknowledged in `semi-sync` is still on only two nodes after
// a restart in `sync`, so a failover must go on asking all nodes but one. A node therefore stores
// each mode in which it enters an epoch, and forgets the earlier ones once a leader has committed an
// entry in the current mode. All earlier entries then have as many copies as that one.

import { lastIndex, termAt } from "../../kit/log/log.ts";
import {
  countRequiredCopies,
  type LeaderFollowerNode,
  type LeaderFollowerState,
  type Mode,
} from "./schema.ts";

export const listEarlierModes = ({ mode, modes = [] }: LeaderFollowerState): Mode[] =>
  modes.filter((other) => other !== mode);

/** Returns the earlier modes that still matter, and the current one. */
export const listModes = ({ state, config }: LeaderFollowerNode): Mode[] => [
  ...listEarlierModes(state),
  config.mode,
];

/**
 * Returns how many nodes must answer so that one of them has every acknowledged write. The `async`
 * mode gives no such guarantee, so one node is enough, and its writes need no answers later.
 */
export const countRequiredAnswers = (node: LeaderFollowerNode): number => {
  const { mode, nodes } = node.config;
  if (mode === "async") return 1;
  const copies = listModes(node)
    .filter((one) => one !== "async")
    .map((one) => countRequiredCopies(one, nodes.length));
  return nodes.length - Math.min(...copies) + 1;
};

/** Call this only on a running leader's word, since a stored commit may be from an earlier mode. */
export const forgetEarlierModes = (node: LeaderFollowerNode): void => {
  const { modes, log, committed, epoch } = node.state;
  const { mode } = node.config;
  if ((modes?.length === 1 && modes[0] === mode) || termAt(log, committed) !== epoch) return;
  // An `Epoch` record would end the leadership, and earlier releases cannot replay a new type.
  node.append({ type: "Entries", after: lastIndex(log), entries: [], modes: [mode] });
};
