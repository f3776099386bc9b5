// The stores behind the faces of ghosts. They refuse a guard, and notice an effect, that reads the history.
import { throwUncatchable } from "../encoding/uncatchable.ts";
import { currentStore, SpecRuleError, type WordStore } from "../encoding/words.ts";

const rejectGhostAccess = (): never =>
  throwUncatchable(
    new SpecRuleError(
      "whether it is enabled, or what it can be given, depends on a ghost. Guards and parameters cannot read ghosts: keep what the protocol needs to know in an ordinary variable.",
    ),
  );

/** Ghosts as guards see them. */
export const hiddenGhostStore: WordStore = {
  read: rejectGhostAccess,
  areZero: rejectGhostAccess,
  write: rejectGhostAccess,
};

/** Set when a ghost is read from the current state without tracing. */
export const GHOST_ACCESS = { wasRead: false };

/** Ghosts of the current state. */
export const currentGhostStore: WordStore = {
  read: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return currentStore.read(word, shift, mask);
  },
  areZero: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return currentStore.areZero(word, shift, mask);
  },
  write: currentStore.write,
};
