import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import { escapeControlCharacters } from "../../report/text-layout.ts";
import { formatAction } from "../../report/value-text.ts";
import type { Trace } from "../../result.ts";
import { type Itf, importItfRun, isItf } from "../../trace/itf-import.ts";
import { findFormatError } from "../../trace/validate-trace.ts";
import { quoteForShell } from "../paths.ts";
import { findTargets } from "../targets/find-targets.ts";
import type { AnyInstance } from "../targets/module-exports.ts";
import type { TargetSources } from "../targets/target-sources.ts";
import { findTraceInstance } from "./find-instance.ts";

/** A trace from a file: one that was saved, or the first in what `check --json` or `simulate --json` printed. */
export const readTrace = (file: string, cwd: string): Trace => {
  const text = readText(file, cwd);
  const traces = parseJsonOrJsonLines(text).flatMap((value) => [
    value,
    ...(Array.isArray(value?.violations) ? value.violations : []),
    value?.shown,
  ]);
  const trace = traces.find(isTrace);
  if (trace !== undefined) return validateTrace(trace, file);
  throw new SpecError(
    `${file} is not a trace; expected a file saved by quorate check, the output of check --json with a violation, or a run in the Informal Trace Format${describeSyntaxError(text)}`,
  );
};

/** Says why the text is neither one JSON value nor one value per line, or nothing if it is. */
const describeSyntaxError = (text: string): string => {
  if (text.trim() === "") return ". The file is empty";
  if (splitLines(text).every((line) => line.trim() === "" || tryParseJson(line) !== undefined))
    return "";
  try {
    JSON.parse(text.trim());
    return "";
  } catch (error) {
    return `. The file is not valid JSON: ${escapeControlCharacters((error as Error).message)}`;
  }
};

const splitLines = (text: string): string[] => text.split(/\r\n?|\n/);

/** What a file in the Informal Trace Format holds; undefined of any other. */
export const readItf = (file: string, cwd: string): Itf | undefined => {
  const value = tryParseJson(readText(file, cwd));
  return isItf(value) ? value : undefined;
};

const validateTrace = (trace: Trace, file: string): Trace => {
  const { message, step } = findFormatError(trace) ?? {};
  if (message === undefined) return trace;
  throw new SpecError(
    `${file} is damaged: ${step === undefined ? "" : `step ${step}: `}${message}`,
  );
};

const readText = (file: string, cwd: string): string => {
  try {
    return decode(readFileSync(resolve(cwd, file)));
  } catch (cause) {
    throw new SpecError(
      `cannot read ${file}: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
  }
};

/** Decodes UTF-8, or UTF-16 with a byte order mark, which is what `>` writes in Windows PowerShell. */
const decode = (bytes: Buffer): string => {
  const mark = bytes.subarray(0, 2).toString("hex");
  return new TextDecoder(
    mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8",
  ).decode(bytes);
};

interface JsonRecord {
  readonly [name: string]: unknown;
}

const parseJsonOrJsonLines = (text: string): (JsonRecord | undefined)[] => {
  const whole = tryParseJson(text);
  return whole !== undefined ? [whole] : splitLines(text).map(tryParseJson);
};

const tryParseJson = (text: string): JsonRecord | undefined => {
  try {
    return JSON.parse(text.trim()) ?? undefined;
  } catch {
    return undefined;
  }
};

const isTrace = (value: unknown): value is Trace => {
  const { schema, target, verdict, steps } = (value ?? {}) as JsonRecord;
  return (
    schema === 1 &&
    typeof target === "string" &&
    typeof verdict === "string" &&
    Array.isArray(steps) &&
    steps.length > 0
  );
};

interface LoadedTrace {
  readonly trace: Trace;
  readonly instance: AnyInstance;
}

/** A run from a file, with the instance that it is of. */
export const loadTrace = async (
  file: string,
  target: string | undefined,
  places: TargetSources,
): Promise<LoadedTrace> => {
  const itf = readItf(file, places.cwd);
  if (itf === undefined) {
    const trace = readTrace(file, places.cwd);
    return {
      trace,
      instance: await findTraceInstance(
        trace,
        { file: resolve(places.cwd, file), ...(target && { target }) },
        places,
      ),
    };
  }
  const head = itf["#meta"]?.quorate as Trace | undefined;
  if (target === undefined && typeof head?.target !== "string")
    throw new SpecError(
      `${file} does not say of which spec it is. Name it: quorate replay ${quoteForShell(file)} path/to/spec.ts#export`,
    );
  const instances =
    target === undefined
      ? [await findTraceInstance(head!, { file: resolve(places.cwd, file) }, places)]
      : await findTargets({ targets: [target] }, places);
  // A run has no constants: of several instances, the first that can take it.
  const refusals: SpecError[] = [];
  for (const instance of instances) {
    try {
      return {
        trace: importItfRun(itf, buildModel(instance, undefined, false), formatAction),
        instance,
      };
    } catch (error) {
      if (!(error instanceof SpecError)) throw error;
      refusals.push(error);
    }
  }
  throw new SpecError(
    `${file}: ${[...new Set(refusals.map(({ message }) => message))].join("\n")}`,
  );
};
