import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { SpecError } from "../../specs/language/spec-error.ts";

/** What Node puts in place of bytes that are no text, so that these cannot be told from it any more. */
const REPLACEMENT_CHARACTER = "\ufffd";

/** The process's arguments as they were given, where the system shows them. */
const readRawArguments = (): Uint8Array | undefined => {
  try {
    return readFileSync("/proc/self/cmdline");
  } catch {
    return undefined;
  }
};

/** @throws SpecError when an argument was no text, since another value would be stored than the one that was given. */
export const assertUtf8Arguments = (
  args: readonly string[] = process.argv,
  bytes: () => Uint8Array | undefined = readRawArguments,
): void => {
  if (!args.some((arg) => arg.includes(REPLACEMENT_CHARACTER))) return;
  const found = bytes();
  if (found !== undefined && isUtf8(found)) return;
  throw new SpecError(
    "an argument is not UTF-8 text; encode binary data as text, for example with base64",
  );
};
