// Lists the corrections to the meaning of specs. A checkpoint that was written before one of them
// may hold a wrong result although its spec is unchanged, so the search must restart.
import { getProcessAction } from "../../../specs/language/process-metadata.ts";
import type { Model } from "../../model/definition/model.ts";
import { listChildSchemas, type Schema } from "../../model/schema/schema.ts";

/** Checkpoints store this number. Raise it in a release that adds a correction. */
export const SEMANTICS_VERSION = 1;

interface Correction {
  /** The first `SEMANTICS_VERSION` that has the correction. */
  readonly version: number;
  /** Completes the sentence "It was written before Quorate corrected ...". */
  readonly subject: string;
  /** Must be true for every model whose states or verdict may have changed. */
  affects(model: Model): boolean;
}

const CATALOGUE_URL = new URL("../../../specs/", import.meta.url).href;

/** The catalogue records its verdicts and counts, which show whether a correction affects it. */
const isFromCatalogue = ({ instance }: Model): boolean =>
  instance.address?.module.startsWith(CATALOGUE_URL) === true;

/** Whether the type has a record that is stored as one value, such as an optional record. */
const hasRecordValue = (schema: Schema, isValue = false): boolean => {
  const { kind } = schema;
  if (kind === "variants" || (kind === "record" && isValue)) return true;
  const holdsValues = isValue || (kind !== "record" && kind !== "ghost" && kind !== "map");
  return listChildSchemas(schema).some((child) => hasRecordValue(child, holdsValues));
};

/**
 * Only running a spec shows whether it tests the truth of an id, or loses a write. So a checkpoint
 * from before these corrections resumes, but its states must be audited.
 */
export const needsAudit = (model: Model, writtenVersion: number): boolean =>
  writtenVersion < 1 && !isFromCatalogue(model);

const CORRECTIONS: readonly Correction[] = [
  {
    version: 1,
    subject: "the behavior of processes and parts",
    affects: ({ spec }) => Object.values(spec.actions).some(getProcessAction),
  },
  {
    version: 1,
    subject: "how effects edit and copy stored records",
    affects: (model) =>
      !isFromCatalogue(model) && model.variables.some(({ schema }) => hasRecordValue(schema)),
  },
];

/** Explains why a checkpoint of the given version cannot be trusted for this model, if so. */
export const findCorrection = (model: Model, writtenVersion: number): string | undefined => {
  if (writtenVersion > SEMANTICS_VERSION) return "it was written by a later release of Quorate";
  const correction = CORRECTIONS.find(
    ({ version, affects }) => version > writtenVersion && affects(model),
  );
  return correction && `it was written before Quorate corrected ${correction.subject}`;
};
