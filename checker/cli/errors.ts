// Prints errors that end a command.
import { printToStderr } from "../../impl/cli/output.ts";

/** Prints an error to stderr, with its stack trace if requested. Returns the exit status, 2. */
export const reportError = (error: unknown, stack = false): number => {
  printToStderr(`quorate: ${formatError(error, stack)}\n`);
  return 2;
};

/**
 * A `SpecError` explains itself. Any other error is a bug in the spec's code or in Quorate, so the
 * message points to `--stack`.
 */
export const formatError = (error: unknown, stack: boolean): string => {
  if (!(error instanceof Error)) return String(error);
  if (stack) return [error.stack ?? error.message, ...formatCauses(error)].join("\n");
  return error.name === "SpecError"
    ? error.message
    : `${error.name}: ${error.message} (use --stack for the stack trace)`;
};

const formatCauses = (error: Error): string[] => {
  const { cause } = error;
  return cause instanceof Error
    ? [`caused by: ${cause.stack ?? cause.message}`, ...formatCauses(cause)]
    : [];
};
