import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { getCheckedInstance } from "../check/verdict/checked-instances.ts";
import { collectFindings } from "../report/ci/findings.ts";
import { resultText } from "../report/result-text.ts";
import type { Result } from "../result.ts";

/** A result as the failure of a test: the counterexample as its message, at the line of the property that is broken. */
export const createTestFailure = (result: Result): Error => {
  const error = new Error(resultText(result));
  const at = locateProperty(result);
  if (at === undefined) return error;
  const frames = (error.stack ?? "").slice(
    (error.stack ?? "").indexOf(error.message) + error.message.length,
  );
  error.stack = `Error: ${error.message}\n    at ${at}${frames}`;
  return error;
};

const locateProperty = (result: Result): string | undefined => {
  const instance = getCheckedInstance(result);
  if (instance?.spec === undefined) return undefined;
  const root = process.cwd();
  const { rule, at } =
    collectFindings(result, instance, root).find((finding) => finding.at !== undefined) ?? {};
  if (at === undefined) return undefined;
  const file = resolve(root, at.file);
  return `${rule} (${file}:${at.line}:${findFirstColumn(file, at.line)})`;
};

const findFirstColumn = (file: string, line: number): number => {
  try {
    return readFileSync(file, "utf8").split("\n")[line - 1].search(/\S/) + 1 || 1;
  } catch {
    return 1;
  }
};
