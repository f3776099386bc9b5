// What a search is of, part by part, so that a checkpoint of another is refused, with the part that differs.
import type { Model } from "../../../model/definition/model.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { computeFingerprint } from "../state/fingerprint.ts";
import { hashText } from "../symmetry/hash-of-text.ts";

const PART_NAMES: Readonly<Record<string, string>> = {
  asked: "the list of properties and bounds",
  words: "the layout of a state",
  bits: "the layout of a state",
  initials: "the list of initial states",
  symmetric: "the use of symmetry",
  deadlock: "the check for deadlocks",
};

type NamedPredicates = readonly { readonly name: string; readonly holds?: unknown }[];

export const hashModelParts = (model: Model, layout: Layout): Readonly<Record<string, string>> => {
  const { actions, invariants, steps, witnesses, within, allow, liveness } = model;
  const parts = Object.entries(
    JSON.parse(computeFingerprint(model, layout)) as Record<string, unknown>,
  );
  const predicates = Object.entries({
    invariant: invariants,
    "property of steps": steps,
    witness: witnesses,
    bound: [...within, ...allow],
    "liveness property": liveness,
  } as Readonly<Record<string, NamedPredicates>>);
  const texts = [
    ...parts.map(([name, value]) => [
      PART_NAMES[name] ?? `the list of ${name}`,
      JSON.stringify(value),
    ]),
    ...actions.map(({ name, conditions, effect }) => [
      `the action ${name}`,
      [...conditions.map(({ holds }) => holds), effect].map(String).join("\n"),
    ]),
    ...predicates.flatMap(([kind, all]) =>
      all.map(({ name, holds }) => [`the ${kind} ${name}`, String(holds)]),
    ),
  ];
  const sources: Record<string, string> = {};
  for (const [name, text] of texts)
    sources[name] = `${sources[name] ?? ""}${hashText(text).toString(36)} `;
  return sources;
};

/** The first part that differs. */
export const findDifferingPart = (
  one: Readonly<Record<string, string>>,
  other: Readonly<Record<string, string>>,
): string | undefined =>
  [...new Set([...Object.keys(one), ...Object.keys(other)])].find(
    (name) => one[name] !== other[name],
  );
