// What a store can be held to, strongest first, and for which models it can be decided.
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";

export const SESSION_GUARANTEES = [
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
] as const;
export type SessionGuarantee = (typeof SESSION_GUARANTEES)[number];

export const ISOLATION_LEVELS = [
  "strict-serializable",
  "serializable",
  "repeatable-read",
  "snapshot-isolation",
  "parallel-snapshot-isolation",
  "read-committed",
  "read-uncommitted",
] as const;
export type Isolation = (typeof ISOLATION_LEVELS)[number];

export type Consistency = "linearizable" | "sequential" | SessionGuarantee | Isolation;

export const OBJECT_CONSISTENCY: readonly Consistency[] = ["linearizable", "sequential"];

/** @throws SpecError where a name is unknown, or says nothing of this model. */
export const validateLevels = (
  wanted: readonly Consistency[],
  known: readonly Consistency[],
  model: string,
): void => {
  if (wanted.length === 0)
    throw new SpecError(
      "the list of consistency levels is empty. Name a level, or omit the option.",
    );
  const other = wanted.find((name) => !known.includes(name));
  if (other !== undefined)
    throw new SpecError(
      `"${other}" cannot be asked of a history of the model ${model}; ${suggestion(other, known, "words for it")}`,
    );
};
