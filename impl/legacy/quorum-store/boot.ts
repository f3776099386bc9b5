// Builds the flat state of a quorum store node at boot, for the legacy core.
import { replayLog } from "../../kit/create-core.ts";
import type { QuorumStoreConfig } from "../../replication/quorum-store/config.ts";
import type { QuorumStore } from "../../replication/quorum-store/protocol.ts";
import type { QuorumRules } from "../../replication/quorum-store/rules.ts";
import { flattenState, type StoreState } from "../../replication/quorum-store/state.ts";
import type { Durable, NodeId } from "../../runtime/core.ts";
import { handlersWith } from "./turn.ts";

/**
 * Replays the node's log.
 * @throws RangeError if the node is not in the configuration.
 */
export const bootState = (
  rules: QuorumRules,
  config: QuorumStoreConfig,
  self: NodeId,
  { lsn, records }: Durable<QuorumStore>,
): StoreState => ({
  ...flattenState(
    replayLog(handlersWith(rules), config, self, { lsn, records: rules.recalled(records) }),
  ),
  discarded: lsn - records.length,
});
