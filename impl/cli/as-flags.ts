import { SpecError } from "../../specs/language/spec-error.ts";

/** A configuration calls its fields as the command line calls its options, so that what is wrong with one is wrong with the other. */
export const withFlagErrors = <T>(configure: () => T): T => {
  try {
    return configure();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const { message } = error;
    throw new SpecError(message.startsWith("--") ? message : `--${message}`);
  }
};
