import { replayLog } from "../../kit/create-core.ts";
import type { QuorumStoreConfig } from "../../replication/quorum-store/config.ts";
import type { QuorumStore } from "../../replication/quorum-store/protocol.ts";
import type { QuorumRules } from "../../replication/quorum-store/rules.ts";
import { flattenState, type StoreState } from "../../replication/quorum-store/state.ts";
import type { Durable, NodeId } from "../../runtime/core.ts";
import { handlersWith } from "./turn.ts";

/** What a node knows from its disk. @throws RangeError when the node is none of those that it is configured with. */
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
