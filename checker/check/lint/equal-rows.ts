// Finds out whether a list or a network ever holds two equal rows. If it never does, then `a !== b`
// on its rows means what it does in JavaScript, and needs no warning.
//
// This takes a search of its own, which only a spec with such a comparison pays for.
import { equal } from "../../../specs/language/equal.ts";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { unwrapType } from "../../model/audit/id-types.ts";
import { findPartType } from "../../model/audit/shadow-run.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import { getParameterSchema } from "../../model/definition/model.ts";
import { memoizeByObject } from "../../model/schema/memoize.ts";
import {
  getDeclaredType,
  getMessageSchema,
  listChildSchemas,
  type Schema,
  type Untyped,
} from "../../model/schema/schema.ts";
import { getCpuTimeMs } from "../../platform/runtime.ts";
import { SLICE_MS } from "../../search/run-search.ts";
import { runWithWatchdog } from "../../search/watchdog.ts";
import { createSearchNow } from "../engine.ts";

const LIMITS = { states: 1_000_000, bytes: Number.POSITIVE_INFINITY };
const MAX_CPU_MS = 10_000;

const getAnswers = memoizeByObject((instance: Instance<AnySpec>) =>
  memoizeByObject((rows: Schema) => {
    try {
      return { areDistinct: searchForEqualRows(instance, rows) === "exhausted" };
    } catch {
      // The check itself reports the errors of a spec.
      return { areDistinct: false };
    }
  }),
);

/** Also returns false if the instance is too large to tell. */
export const areRowsAlwaysDistinct = (instance: Instance<AnySpec>, rows: Schema): boolean =>
  getAnswers(instance)(unwrapType(rows)).areDistinct;

/** Returns how the search ended, or undefined if the states alone cannot decide. */
const searchForEqualRows = (instance: Instance<AnySpec>, rows: Schema): string | undefined => {
  const isRows = (type: Schema) => getDeclaredType(type) === getDeclaredType(rows);
  const containsRows: (type: Schema) => boolean = memoizeByObject(
    (type: Schema) => isRows(type) || listChildSchemas(type).some(containsRows),
  );
  const areDistinctIn = (schema: Schema | undefined, read: () => Untyped): boolean => {
    if (schema === undefined || !containsRows(schema)) return true;
    const [type, value] = [unwrapType(schema), read()];
    if (typeof value !== "object" || value === null) return true;
    if (isRows(type))
      return [...value].every((row, i, all) => all.findIndex((other) => equal(row, other)) === i);
    if (type.kind === "set" || type.kind === "network") {
      const member = type.kind === "set" ? type.of : getMessageSchema(type);
      return [...value].every((item) => areDistinctIn(member, () => item));
    }
    return Object.keys(value).every((name) =>
      areDistinctIn(findPartType(type, value, name), () => value[name]),
    );
  };

  const model = buildModel(instance, []);
  const { actions, variables } = model;
  const isArgument = actions
    .flatMap(({ parameters }) => parameters)
    .some(({ source }) => source.kind !== "drawn" && containsRows(getParameterSchema(source)));
  if (isArgument || !variables.some(({ schema }) => containsRows(schema))) return undefined;
  const holds = (state: Untyped) =>
    variables.every(({ name, schema }) => areDistinctIn(schema, () => state[name]));
  const invariants = [{ name: "distinctRows", holds }];
  const search = createSearchNow({ ...model, invariants, deadlock: false, skipsAudits: true });
  const deadlineMs = getCpuTimeMs() + MAX_CPU_MS;
  while (getCpuTimeMs() < deadlineMs) {
    const ending = runWithWatchdog(() => search.advance(SLICE_MS, LIMITS));
    if (search.findings.length > 0) return "violated";
    if (ending !== "more") return ending;
  }
  return undefined;
};
