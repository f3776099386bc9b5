// Warns about code in a spec that runs without an error, but does not do what it says. No verdict
// depends on a warning.
//
// This is the main file of lint/. It makes one pass over the code of the spec, including what
// that imports from the project (modules.ts). Take
//
//   const isGone = (file) => file === undefined;
//   invariants: { kept: (s) => !isGone(s.files[name]) }
//
// visit-spec.ts calls `kept` with a value that stands for the state (values.ts). interpreter.ts
// follows it through `s.files[name]` into `isGone`, and notes that an optional is compared with
// `undefined` (observations.ts). The rules in comparisons.ts, misspellings.ts, key-listings.ts
// and lost-writes.ts then judge what it has noted.

import type { CallExpression } from "@babel/types";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { readModuleSources, type SourceText } from "../../loader/source-text.ts";
import { getParsedText } from "../../loader/syntax/nodes.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { removeAcceptedWarnings } from "../../source/accepted-warnings.ts";
import { findSpecCall } from "../../source/definitions.ts";
import { shortenPath } from "../../source/error-location.ts";
import {
  findMixedIdComparisons,
  findOwnObjectComparisons,
  findPartComparisons,
  findRowComparisons,
  findTruthTestsOfIds,
  findWrongMissingValues,
} from "./comparisons.ts";
import { listConfusedRowWarnings } from "./confused-rows.ts";
import { areRowsAlwaysDistinct } from "./equal-rows.ts";
import { Interpreter } from "./interpreter.ts";
import { listOrderWarnings } from "./iteration-order.ts";
import { findKeyTests, listAuditedKeyListings } from "./key-listings.ts";
import { findJumpsWithoutReturn, findLostWrites } from "./lost-writes.ts";
import { findMisspellings, type SpecSource } from "./misspellings.ts";
import { findSharedQueues, listClearWarnings } from "./networks.ts";
import type { Warning } from "./observations.ts";
import { visitSpec } from "./visit-spec.ts";

/**
 * Returns one line for each warning, starting with its location. It also examines the specs that
 * this one refines. With the `instance`, it leaves out the warnings that none of its states bears out.
 */
export const listSpecWarnings = (
  module: string | undefined,
  spec: AnySpec,
  cwd: string,
  instance?: Instance<AnySpec>,
): string[] => {
  if (module === undefined) return [];
  const sources = readModuleSources(module);
  const candidates = sources.filter(({ text }) => /\b(spec|program)\s*[(<]/.test(text));
  const lines = listSpecs(spec).flatMap((one) => {
    const call = findSpecCall(candidates, one);
    const own = sources.find(({ path }) => path === call?.path);
    const subject = one === spec ? instance : listRefined(spec).find((of) => of.spec === one);
    const format = ({ path, node, text }: Warning & { readonly path: string }) =>
      `${shortenPath(path, cwd)}:${node.loc!.start.line}: ${text}`;
    const found = call && own ? findWarnings(one, own, call.node, sources) : [];
    const warnings = found.filter((warning) => {
      const { needsEqualRowsIn: rows } = warning;
      // An accepted warning is not worth a search.
      if (!rows || !subject || removeAcceptedWarnings([format(warning)], cwd).length === 0)
        return true;
      return !areRowsAlwaysDistinct(subject, rows);
    });
    return [...warnings.map(format), ...listConfusedRowWarnings(module, one, warnings, cwd)];
  });
  const audited = listSpecs(spec).flatMap((one) => [
    ...listAuditedKeyListings(one, lines, cwd),
    ...listOrderWarnings(one, cwd),
    ...listClearWarnings(one, cwd),
  ]);
  return [...new Set([...lines, ...audited])];
};

const listRefined = (spec: AnySpec): Instance<AnySpec>[] =>
  Object.values<Untyped>(spec.refines ?? {}).flatMap((one) => (one?.of?.spec ? one.of : []));

const listSpecs = (spec: AnySpec): AnySpec[] => [spec, ...listRefined(spec).map((of) => of.spec)];

const SKIPPED_CALLS =
  "only part of this spec was examined for likely mistakes, because its helpers make too many nested calls. The search is not affected.";

/** Returns the warnings by file and position, starting with the spec's own file. */
const findWarnings = (
  spec: AnySpec,
  own: SourceText,
  call: CallExpression,
  sources: readonly SourceText[],
): (Warning & { readonly path: string })[] => {
  const interpreter = new Interpreter();
  visitSpec(interpreter, interpreter.evaluateAt(own, call.arguments[0]), spec);
  const { seen, modules } = interpreter;
  const others = sources.filter(({ path }) => !modules.sources.some((used) => used.path === path));
  const files = [...modules.sources, ...others];
  const source: SpecSource = {
    call,
    programs: modules.programs,
    otherTexts: others.map(({ text }) => text),
  };
  const warnings: Warning[] = [
    ...findSharedQueues(spec, files, call),
    ...findRowComparisons(seen),
    ...findPartComparisons(seen),
    ...findOwnObjectComparisons(seen, spec),
    ...findWrongMissingValues(seen),
    ...findMixedIdComparisons(seen),
    ...findKeyTests(seen),
    ...findTruthTestsOfIds(seen),
    ...findMisspellings(seen, source),
    ...findLostWrites(seen),
    ...findJumpsWithoutReturn(seen),
    ...(interpreter.hasSkippedCalls ? [{ node: call, text: SKIPPED_CALLS }] : []),
  ];
  warnings.sort((a, b) => a.node.start! - b.node.start!);
  return files.flatMap(({ path, text }) =>
    warnings.filter(({ node }) => getParsedText(node) === text).map((one) => ({ ...one, path })),
  );
};
