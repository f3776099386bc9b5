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

/** Thrown inside a recipe that breaks a rule; the reference engine is then asked for the same, and words the message. */
export class SpecRuleError extends Error {
  override name = "Refusal";
}

/** An effect has returned something. What it promised may still fail, and nobody waits for it. */
export const rejectEffectResult = (returned: unknown): never => {
  const { then } = Object(returned) as { then?: unknown };
  if (typeof then === "function") (returned as Promise<unknown>).then(undefined, () => {});
  throw new SpecRuleError(
    "the effect returned a value; an effect edits the draft and returns nothing",
  );
};
