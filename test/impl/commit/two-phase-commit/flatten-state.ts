// Puts a node's state and the kit's fields into one object, which the mappings with a view read.
import type {
  CoordinatorState,
  ParticipantState,
  Site,
} from "../../../../impl/commit/two-phase-commit/state.ts";
import type { NodeMemory } from "../../../../impl/kit/node-memory.ts";

export const flattenState = ({
  state,
  self,
  lsn,
  durable,
  discarded,
}: NodeMemory<Site>): CoordinatorState | ParticipantState => ({
  ...state,
  self,
  lsn,
  durable,
  discarded,
});
