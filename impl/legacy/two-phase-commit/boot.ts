import { commit } from "../../commit/two-phase-commit/commit.ts";
import type { CommitConfig } from "../../commit/two-phase-commit/config.ts";
import type { TwoPhaseCommit } from "../../commit/two-phase-commit/node.ts";
import { getRules, type SiteNode } from "../../commit/two-phase-commit/node.ts";
import type { CommitRecord } from "../../commit/two-phase-commit/schema.ts";
import { joinRecords } from "../../kit/fragments.ts";
import type { Durable, NodeId } from "../../runtime/core.ts";

/** Before its records are replayed. @throws RangeError when the node is none of those that it is configured with. */
export const blank = (
  config: CommitConfig,
  self: NodeId,
  { lsn, records }: Durable<TwoPhaseCommit>,
): TwoPhaseCommit["state"] => ({
  ...commit.initial(config as never, self),
  self,
  lsn,
  durable: lsn,
  discarded: lsn - records.length,
});

export const boot = (turn: SiteNode, records: readonly CommitRecord[]): void => {
  for (const record of getRules(turn).recalled([...joinRecords(records)]))
    commit.apply[record.type](turn.state, record as never);
  commit.start?.(turn as never);
};

export { boot as bootCoordinator, boot as bootParticipant };
