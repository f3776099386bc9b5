// Puts a node's state and the kit's fields into one object, which the mappings with a view read.

import type { NodeMemory } from "../../../../impl/kit/node-memory.ts";
import type {
  Checkpoint,
  Replica,
  StoreState,
} from "../../../../impl/replication/quorum-store/state.ts";

export const flattenState = ({
  state,
  self,
  lsn,
  durable,
  discarded,
  rewriting,
  toItself,
}: NodeMemory<Replica>): StoreState => ({
  ...state,
  self,
  lsn,
  durable,
  discarded,
  checkpoint: rewriting as Checkpoint | null,
  loopback: toItself as StoreState["loopback"][number][],
});
