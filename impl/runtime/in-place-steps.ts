// Keeping each state intact takes most of a simulated step's time, and only an observer needs that.
import type { Core, Protocol } from "./core.ts";

/**
 * Maps a core's `step` to an equivalent that may edit the states which it has returned. The key is
 * the function, so that a core which wraps another one's `step` is never bypassed.
 */
export const inPlaceSteps = new WeakMap<object, Core<Protocol>["step"]>();

/** Returns a core that edits its states in place if it can, once `isAllowed` returns true. */
export const editInPlaceWhen = <P extends Protocol>(
  core: Core<P>,
  isAllowed: () => boolean,
): Core<P> => {
  const stepInPlace = inPlaceSteps.get(core.step) as Core<P>["step"] | undefined;
  if (stepInPlace === undefined) return core;
  return {
    ...core,
    step: (state, input) => (isAllowed() ? stepInPlace(state, input) : core.step(state, input)),
  };
};
