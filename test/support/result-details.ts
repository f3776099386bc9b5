// Reads the details of a pass, which its summary leaves out.
import { type Result, resultText, type SkippedCheck } from "../../checker/index.ts";

/** The text that `--verbose` prints. */
export const formatVerbose = (result: Result): string =>
  resultText(result, undefined, { verbose: true });

/** The messages for the skipped checks of one kind. */
export const listSkippedMessages = (
  { skipped = [] }: Result,
  kind: SkippedCheck["check"],
): string[] => skipped.filter(({ check }) => check === kind).map(({ message }) => message);
