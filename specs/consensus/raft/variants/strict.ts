/**
 * Two more witnesses of progress. They are optional, because the bounds of many instances put them out of reach.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, section 5.
 * Simplified: A witness shows that progress is possible, not that it is certain. raft-stable checks liveness.
 */
import { spec } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import type { PlainRaft } from "../raft.ts";
import type { Raft } from "./extend.ts";

export const withStrictWitnesses = (raft: Raft, { entries }: PlainRaft) => {
  const Server = raft.state.server.keys;
  const Term = raft.state.history.fields.leaders.keys;

  const variant = spec({
    name: "raft",
    state: raft.state,
    symmetric: [Server],
    init: initOf(raft),
    actions: raft.actions,

    witnesses: {
      /** Two different servers have been leader. */
      leaderReplaced: (s) => Server.count((i) => Term.some((term) => s.history.leaders[term].has(i))) > 1,

      /** Every server has a full log, and knows that it is committed. */
      allCommit: (s) => Server.every((i) => s.server[i].commitIndex === entries),
    },
  });

  return variantOf(raft, variant);
};
