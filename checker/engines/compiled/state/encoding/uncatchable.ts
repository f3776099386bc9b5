// Some errors are thrown by the fast engine alone. A spec that caught one would go on differently from the reference engine.

/** The last such error, until the guard, effect or property that caused it has returned. */
export const UNCATCHABLE: { error: Error | undefined } = { error: undefined };

/** Throws an error that is thrown again if the spec catches it. */
export const throwUncatchable = (error: Error): never => {
  UNCATCHABLE.error = error;
  throw error;
};

/** Runs a part of the spec, and throws any such error that it has caught. */
export const runAndRethrowCaught = <T>(run: () => T): T => {
  UNCATCHABLE.error = undefined;
  const result = run();
  if (UNCATCHABLE.error !== undefined) throw UNCATCHABLE.error;
  return result;
};
