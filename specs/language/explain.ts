// Lets a predicate explain its result in the report of a violation.

type Listener = (reason: () => string) => void;

// The listener is stored under a registered symbol, because a spec may be loaded with another copy of this module.
const registry = globalThis as unknown as Record<symbol, { listener: Listener | undefined } | undefined>;
const current = (registry[Symbol.for("quorate.explanations")] ??= { listener: undefined });

/**
 * Gives the reason for what a predicate is about to return. If a property that called the predicate is violated, the report
 * prints the text as part of its explanation. `reason` is never called during the search, so it may be expensive.
 *
 * ```ts
 * export const serializable = (history: History): boolean => {
 *   const isSerializable = isAcyclic(history);
 *   if (!isSerializable) explain(() => `dependencies form a cycle: ${cycleText(history)}`);
 *   return isSerializable;
 * };
 * ```
 *
 * An id is a number at run time, so name it with its domain: `Node.nameOf(n)` is `"node1"`.
 */
export const explain = (reason: () => string): void => current.listener?.(reason);

/** Runs a predicate and passes every reason it gives to the listener. */
export const withExplanationListener = <R>(listener: Listener | undefined, run: () => R): R => {
  const outer = current.listener;
  current.listener = listener;
  try {
    return run();
  } finally {
    current.listener = outer;
  }
};
