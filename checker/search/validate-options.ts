// Validates the options of `check` before any search starts.
import { SpecError } from "../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import type { CheckOptions } from "../result.ts";
import { rejectConflicts } from "./option-conflicts.ts";

/** Each thread owns at least one region of the state table's index, which has this many. */
export const MAX_WORKERS = 16;

export const ENGINES = ["compiled", "reference", "symbolic"] as const;

const OPTIONS = listMembers<CheckOptions>({
  states: true,
  memory: true,
  seconds: true,
  engine: true,
  properties: true,
  all: true,
  keepGoing: true,
  hash: true,
  symmetry: true,
  partialOrder: true,
  workers: true,
  checkpoint: true,
  compress: true,
  profile: true,
  secondOpinion: true,
  cluster: true,
  signal: true,
  onProgress: true,
});

/** Throws a SpecError for an unknown option, an invalid value or an unsupported combination. */
export const validateOptions = (options: CheckOptions): void => {
  rejectUnknownMembers("the options of check", options, OPTIONS);
  const { states, memory, seconds, workers, engine, properties, checkpoint } = options;
  validatePropertyNames(properties);
  validateLimits({ states, memory, seconds });
  if (
    workers !== undefined &&
    !(Number.isInteger(workers) && workers >= 1 && workers <= MAX_WORKERS)
  )
    throw new SpecError(
      `the option workers must be an integer from 1 to ${MAX_WORKERS}, but it is ${formatOptionValue(workers)}.`,
    );
  if (checkpoint !== undefined && (typeof checkpoint !== "string" || checkpoint === ""))
    throw new SpecError(
      `the option checkpoint must be the path of a folder, but it is ${formatOptionValue(checkpoint)}.`,
    );
  if (engine !== undefined && !ENGINES.includes(engine))
    throw new SpecError(
      `unknown engine "${String(engine)}". Use "compiled", "reference" or "symbolic".`,
    );
  rejectConflicts(options);
};

/** Throws a SpecError unless every limit is absent or a positive number. */
export const validateLimits = (limits: Readonly<Record<string, unknown>>): void => {
  for (const [name, limit] of Object.entries(limits)) {
    if (limit === undefined || (typeof limit === "number" && limit > 0)) continue;
    throw new SpecError(
      `the limit ${name} must be a positive number, but it is ${formatOptionValue(limit)}.`,
    );
  }
};

/** Requires an array. A single string would otherwise be iterated as a list of letters. */
export const validatePropertyNames = (properties: readonly string[] | undefined): void => {
  if (properties !== undefined && !Array.isArray(properties))
    throw new SpecError(
      `the option properties must be an array of names, but it is ${JSON.stringify(properties)}. Omit it to check all properties.`,
    );
};

/** Quotes strings, so that "3" and 3 look different in an error message. */
export const formatOptionValue = (value: unknown): string =>
  typeof value === "string" ? JSON.stringify(value) : String(value);
