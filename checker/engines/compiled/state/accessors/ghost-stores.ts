// The stores behind the faces of ghosts. They refuse a guard, and notice an effect, that reads the history.
import { throwUncatchable } from "../encoding/uncatchable.ts";
import { current, Refusal, type Store } from "../encoding/words.ts";

const refuse = (): never =>
  throwUncatchable(
    new Refusal(
      "whether it is enabled, or what it can be given, depends on a ghost. Guards and parameters cannot read ghosts: keep what the protocol needs to know in an ordinary variable.",
    ),
  );

/** Ghosts as guards see them. */
export const hiddenGhosts: Store = { read: refuse, areZero: refuse, write: refuse };

/** Set when a ghost is read from the current state without tracing. */
export const GHOST_ACCESS = { wasRead: false };

/** Ghosts of the current state. */
export const currentGhosts: Store = {
  read: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return current.read(word, shift, mask);
  },
  areZero: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return current.areZero(word, shift, mask);
  },
  write: current.write,
};
