import type { Checkpoint } from "../../../search/checkpoint.ts";
import type { Search } from "../../../search/search.ts";

const STATES_TO_REPRODUCE = 256;
const UNLIMITED = { states: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

/**
 * Whether a search that has not begun finds the first states of a checkpoint in their order: a helper of the spec may have changed,
 * whose text is not seen.
 */
export const reproducesFirstStates = ({ states, rows }: Checkpoint, search: Search): boolean => {
  try {
    while (
      search.states - search.queue < STATES_TO_REPRODUCE &&
      search.advance(0, UNLIMITED) === "more"
    );
  } catch {
    return false;
  }
  const again = search.checkpoint?.();
  if (again === undefined) return false;
  const many = Math.min(again.states, states);
  const [found, stored] = [again.rows(0, many), rows(0, many)];
  return found.every((word, i) => word === stored[i]);
};
