// Prints the value that `quorate kv get` or `quorate get` has read.
//
// A script needs the value exactly, but a terminal or a CI log must not get its control characters:
//
//   quorate kv get k             in a terminal    escaped
//   quorate kv get k > file      anywhere         exact
//   quorate kv get k | jq        outside CI       exact
//   quorate kv get k | jq        in CI            exact, or an error if it would need an escape
//
// In CI the log is a pipe too, and looks the same as the pipe to jq. Escaping there would give a
// script a wrong value in silence, so the command fails instead.
import { Socket } from "node:net";
import { SpecError } from "../../specs/language/spec-error.ts";
import { escapeLines } from "../../specs/language/text/escape-text.ts";
import { print, printUnescaped } from "./output.ts";

/** Most services set `CI`. Azure Pipelines and TeamCity set only their own variables. */
const CI_VARIABLES = ["CI", "TF_BUILD", "TEAMCITY_VERSION"];

const isInCi = (): boolean =>
  CI_VARIABLES.some((name) => !["", "0", "false"].includes(process.env[name] ?? ""));

/** Tabs and line breaks are harmless, including those of Windows. */
const needsEscaping = (text: string): boolean =>
  escapeLines(text) !== text.replaceAll("\r\n", "\n");

/** @throws SpecError if the value cannot be printed both exactly and safely. */
export const printStoredValue = (text: string): void => {
  if (process.stdout.isTTY) return void print(text);
  const isPipe = process.stdout instanceof Socket;
  if (isPipe && isInCi() && needsEscaping(text))
    throw new SpecError(
      "the value has control characters or a command for a CI runner, and stdout may be the CI log. Redirect stdout to a file, or pass --json and read the field `value`.",
    );
  printUnescaped(text);
};
