import { SpecError } from "../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import type { CheckOptions } from "../result.ts";

/** The state table is divided into so many parts. */
export const MAX_WORKERS = 16;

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
  cluster: true,
  signal: true,
  onProgress: true,
});

/** Refuses options that there are not and limits that mean nothing, before a search is begun. */
export const validateOptions = (options: CheckOptions): void => {
  rejectUnknownMembers("the options of check", options, OPTIONS);
  const { states, memory, seconds, workers, engine, properties, checkpoint } = options;
  validatePropertyNames(properties);
  if (options.partialOrder) validateReductionOptions(options);
  validateLimits({ states, memory, seconds });
  if (
    workers !== undefined &&
    !(Number.isInteger(workers) && workers >= 1 && workers <= MAX_WORKERS)
  )
    throw new SpecError(
      `workers is ${formatOptionValue(workers)}. Give a whole number from 1 to ${MAX_WORKERS}, or leave it out.`,
    );
  if (options.compress && ((workers ?? 1) > 1 || engine === "reference"))
    throw new SpecError(
      "compress does not work with several workers or with the reference engine. Leave one of them out.",
    );
  if (checkpoint !== undefined && (typeof checkpoint !== "string" || checkpoint === ""))
    throw new SpecError(
      `checkpoint is ${formatOptionValue(checkpoint)}. Give the path of a folder, or leave it out.`,
    );
  if (engine !== undefined && engine !== "compiled" && engine !== "reference") {
    throw new SpecError(
      `there is no engine "${String(engine)}"; there are compiled and reference.`,
    );
  }
};

const validateReductionOptions = ({
  workers = 1,
  engine,
  checkpoint,
  cluster,
  compress,
  hash,
  profile,
}: CheckOptions): void => {
  const others = {
    workers: workers > 1,
    "the reference engine": engine === "reference",
    checkpoint,
    cluster,
    compress,
    hash,
    profile,
  };
  for (const [name, isGiven] of Object.entries(others))
    if (isGiven)
      throw new SpecError(
        `partial order reduction cannot be combined with ${name}. Leave out one of them.`,
      );
};

export const validateLimits = (limits: Readonly<Record<string, unknown>>): void => {
  for (const [name, limit] of Object.entries(limits)) {
    if (limit === undefined || (typeof limit === "number" && limit > 0)) continue;
    throw new SpecError(
      `the limit ${name} is ${formatOptionValue(limit)}. Give a positive number, or leave it out.`,
    );
  }
};

/** A text is a list of letters to whoever goes through it. */
export const validatePropertyNames = (properties: readonly string[] | undefined): void => {
  if (properties !== undefined && !Array.isArray(properties))
    throw new SpecError(
      `properties is ${JSON.stringify(properties)}. Give a list of names, or leave it out for all.`,
    );
};

/** As it was written: a text is not taken for the number that it reads like. */
export const formatOptionValue = (value: unknown): string =>
  typeof value === "string" ? JSON.stringify(value) : String(value);
