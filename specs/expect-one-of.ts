import { SpecError } from "./language/index.ts";

/** Rejects a misspelled constant, which would otherwise silently select the wrong variant of a spec. */
export const expectOneOf = (constant: string, given: unknown, allowed: readonly string[]): void => {
  if (allowed.includes(given as string)) return;
  const values = allowed.map((value) => JSON.stringify(value));
  throw new SpecError(
    `${constant}: expected ${values.slice(0, -1).join(", ")} or ${values.at(-1)}, got ${JSON.stringify(given)}`,
  );
};
