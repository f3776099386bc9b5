type Listener = (reason: () => string) => void;

// One listener a process, under a registered symbol: a spec may be loaded beside another copy of this module.
const registry = globalThis as unknown as Record<symbol, { listener: Listener | undefined } | undefined>;
const observed = (registry[Symbol.for("quorate.explanations")] ??= { listener: undefined });

/**
 * Gives the reason for what a predicate is about to return. When a property that called the predicate is violated, the report
 * prints the text below "because". During the search the function is never called, so the reason may be expensive to find.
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
export const explain = (reason: () => string): void => observed.listener?.(reason);

/** Runs a predicate and passes every reason it gives to the listener. */
export const withExplanationListener = <R>(listener: Listener | undefined, run: () => R): R => {
  const outer = observed.listener;
  observed.listener = listener;
  try {
    return run();
  } finally {
    observed.listener = outer;
  }
};
