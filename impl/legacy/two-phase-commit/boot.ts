// Builds the flat state of a two-phase commit node at boot, for the legacy core.
import { commit } from "../../commit/two-phase-commit/commit.ts";
import type { CommitConfig } from "../../commit/two-phase-commit/config.ts";
import type { TwoPhaseCommit } from "../../commit/two-phase-commit/node.ts";
import { getRules, type SiteNode } from "../../commit/two-phase-commit/node.ts";
import type { CommitRecord } from "../../commit/two-phase-commit/schema.ts";
import { joinRecords } from "../../kit/fragments.ts";
import type { Durable, NodeId } from "../../runtime/core.ts";

/**
 * Returns the state before replay.
 * @throws RangeError if the node is not in the configuration.
 */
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
