import type { Model } from "../model/definition/model.ts";
import type { Untyped } from "../model/schema/schema.ts";
import { getMessageSchema, isScalar, type Schema } from "../model/schema/schema.ts";
import { getValueKey } from "../model/state/state-key.ts";
import { type ObservedPart, type ObservedValues, observePart } from "./observation.ts";
import type { ObservedStep } from "./path-search.ts";
import type { Candidates, MatchOutcome, Tracker } from "./tracker.ts";

// Values that were not observed: what was is changed a little, to see whether anybody notices.

/** Another value of the schema, in the form in which a view gives it; undefined where there is none, or none is known. */
export const perturbValue = (schema: Schema, value: Untyped, salt: number): unknown => {
  if (isScalar(schema)) return pickOther(schema.values, value, salt);
  switch (schema.kind) {
    case "tuple":
      return findFirstChange(schema.items.length, salt, (i) =>
        replaceItem(value, i, perturbValue(schema.items[i], value[i], salt)),
      );
    case "record":
    case "ghost":
      return perturbFields(schema.fields, value, salt);
    case "variants":
      return (
        perturbFields(schema.shapes[value.type], value, salt) ??
        perturbVariantType(schema.shapes, value.type, salt)
      );
    case "list":
      return perturbList(schema.of, schema.atMost, value, salt);
    case "set":
      return perturbMembers(schema.of, [...value], salt);
    case "network":
      return perturbMembers(getMessageSchema(schema), [...value], salt);
    case "map":
      return undefined;
  }
};

/** Some value of the schema. */
const pickValue = (schema: Schema, salt: number): unknown => {
  if (isScalar(schema)) return schema.values[salt % Math.max(schema.values.length, 1)];
  switch (schema.kind) {
    case "tuple":
      return schema.items.map((item) => pickValue(item, salt));
    case "record":
    case "ghost":
      return pickFields(schema.fields, salt);
    case "variants": {
      const types = Object.keys(schema.shapes);
      const type = types[salt % types.length];
      return { type, ...pickFields(schema.shapes[type], salt) };
    }
    default:
      return [];
  }
};

type FieldSchemas = Readonly<Record<string, Schema>>;

const pickFields = (fields: FieldSchemas, salt: number): Record<string, unknown> =>
  Object.fromEntries(Object.entries(fields).map(([name, of]) => [name, pickValue(of, salt)]));

const pickOther = (values: readonly unknown[], value: unknown, salt: number): unknown => {
  const others = values.filter((other) => other !== value);
  return others[salt % Math.max(others.length, 1)];
};

/** The first place, from the salt's on, at which something else is possible. */
const findFirstChange = (
  size: number,
  salt: number,
  changedAt: (i: number) => unknown,
): unknown => {
  for (let i = 0; i < size; i++) {
    const changed = changedAt((i + salt) % size);
    if (changed !== undefined) return changed;
  }
  return undefined;
};

const replaceItem = (items: readonly unknown[], i: number, other: unknown): unknown =>
  other === undefined ? undefined : items.toSpliced(i, 1, other);

const perturbFields = (fields: FieldSchemas, value: Untyped, salt: number): unknown => {
  const names = Object.keys(fields);
  return findFirstChange(names.length, salt, (i) => {
    const other = perturbValue(fields[names[i]], value[names[i]], salt);
    return other === undefined ? undefined : { ...value, [names[i]]: other };
  });
};

const perturbVariantType = (
  shapes: Readonly<Record<string, FieldSchemas>>,
  type: string,
  salt: number,
): unknown => {
  const other = pickOther(Object.keys(shapes), type, salt) as string | undefined;
  return other === undefined ? undefined : { type: other, ...pickFields(shapes[other], salt) };
};

const perturbList = (
  of: Schema,
  atMost: number,
  value: readonly unknown[],
  salt: number,
): unknown => {
  if (value.length > 0 && (salt % 2 === 0 || value.length >= atMost)) return value.slice(0, -1);
  const more = value.length < atMost ? pickValue(of, salt) : undefined;
  return more === undefined ? undefined : [...value, more];
};

/** One member less, or one more; which of them, the salt says. */
const perturbMembers = (of: Schema, members: readonly unknown[], salt: number): unknown => {
  if (members.length > 0 && salt % 2 === 0)
    return members.toSpliced((salt >> 1) % members.length, 1);
  const more = pickValue(of, salt);
  if (
    more !== undefined &&
    !members.some((member) => getValueKey(of, member) === getValueKey(of, more))
  )
    return [...members, more];
  return members.length > 0 ? members.slice(0, -1) : undefined;
};

// Whether anybody looks: each field that was observed is changed, once, and the spec should no longer be able to follow.

/** How many changes of a field were noticed at once, by the step itself. */
export interface PerturbationCounts {
  readonly perturbed: number;
  readonly rejected: number;
}
export type Sensitivity = { readonly [field: string]: PerturbationCounts };

/** Looks at so many of the different steps that matched, evenly spread. A field of like parts is counted once: `rm[].state`. */
export const measureSensitivity = (tracker: Tracker, samples: number): Sensitivity => {
  const counts: Record<string, { perturbed: number; rejected: number }> = {};
  for (const [salt, { from, observed: seen }] of sampleEvenly(
    listCachedMatches(tracker),
    samples,
  ).entries()) {
    for (const side of ["before", "after"] as const) {
      for (const [place, leaf] of seen[side].leaves.entries()) {
        const other = perturbPart(leaf, salt);
        if (other === undefined) continue;
        const changed: ObservedValues = {
          key: "",
          leaves: seen[side].leaves.toSpliced(place, 1, other),
        };
        const { ends, capped } = tracker.findPaths(from.states, { ...seen, [side]: changed });
        const count = (counts[leaf.part.field] ??= { perturbed: 0, rejected: 0 });
        count.perturbed++;
        if (ends.length === 0 && !capped) count.rejected++;
      }
    }
  }
  return counts;
};

/** The fields whose changes nobody ever noticed: as good as unobserved. */
export const listInsensitiveFields = (sensitivity: Sensitivity): readonly string[] =>
  Object.keys(sensitivity).filter((field) => sensitivity[field].rejected === 0);

interface CachedMatch {
  readonly from: Candidates;
  readonly observed: ObservedStep;
}

const listCachedMatches = (tracker: Tracker): readonly CachedMatch[] => {
  const steps: CachedMatch[] = [];
  for (const from of tracker.cachedSets()) {
    for (const [seen, { kind }] of from.next)
      if (kind === "matched") steps.push({ from, observed: seen });
  }
  return steps;
};

const sampleEvenly = <T>(all: readonly T[], most: number): readonly T[] =>
  all.length <= most
    ? all
    : Array.from({ length: most }, (_, i) => all[Math.floor((i * all.length) / most)]);

/** The leaf with another value that the spec's variable can have. */
const perturbPart = (leaf: ObservedPart, salt: number): ObservedPart | undefined => {
  const { part, asked, value, foreign } = leaf;
  if (foreign !== undefined) return undefined;
  if (asked === "size") return { ...leaf, value: value + 1, key: "" };
  if (asked !== "is")
    return (value as readonly unknown[]).length === 0
      ? undefined
      : { ...leaf, asked: asked === "has" ? "lacks" : "has" };
  const other = perturbValue(part.schema, value as Untyped, salt);
  const changed = other === undefined ? undefined : observePart(part, other);
  return changed?.foreign !== undefined || changed?.key === leaf.key ? undefined : changed;
};

/** How strong a pass is. */
export interface Coverage {
  readonly actions: { readonly [action: string]: MatchCounts };
  readonly neverMatched: readonly string[];
  readonly sensitivity: Sensitivity;
  /** Observed fields in which a wrong value would not have been noticed at once. */
  readonly insensitive: readonly string[];
  /** Fields of the spec's state that were never observed. */
  readonly unseen: readonly string[];
  /** The greatest number of states that the spec could be in at the same time. */
  readonly mostCandidates: number;
  /** The number of states of the spec that were visited. */
  readonly specStates: number;
}

/** How many of the steps that matched are looked at again, unless said otherwise. */
export const DEFAULT_SAMPLES = 200;

/** How much was held against the spec: what was matched, and whether anybody would have noticed that it was otherwise. */
export const measureCoverage = (
  tracker: Tracker,
  { tally, mostCandidates }: { readonly tally: MatchTally; readonly mostCandidates: number },
  samples: number,
): Coverage => {
  const specStates = tracker.states.visitedCount;
  const sensitivity = measureSensitivity(tracker, samples);
  return {
    actions: tally.actions,
    neverMatched: tally.neverMatched,
    sensitivity,
    insensitive: listInsensitiveFields(sensitivity),
    unseen: tracker.unseen,
    mostCandidates,
    specStates,
  };
};

/** How often an action of the spec was matched by what was observed. */
export interface MatchCounts {
  /** It may have been what happened. */
  readonly matched: number;
  /** It must have been: every reading of the observation has it. */
  readonly certain: number;
}

/** Counts the spec's actions over all steps that matched. */
export class MatchTally {
  /** Whether any step showed some state or named an action. */
  hasObservation = false;
  private readonly model: Model;
  private readonly matched: number[];
  private readonly certain: number[];

  constructor(model: Model) {
    this.model = model;
    this.matched = model.actions.map(() => 0);
    this.certain = model.actions.map(() => 0);
  }

  add(advance: MatchOutcome): void {
    if (advance.kind !== "matched") return;
    this.hasObservation ||= advance.isInformative;
    for (const action of advance.actions) this.matched[action]++;
    for (const action of advance.certain) this.certain[action]++;
  }

  get actions(): { readonly [action: string]: MatchCounts } {
    const { matched, certain } = this;
    return Object.fromEntries(
      this.model.actions.map(({ name, index }) => [
        name,
        { matched: matched[index], certain: certain[index] },
      ]),
    );
  }

  get neverMatched(): readonly string[] {
    return this.model.actions
      .filter(({ index }) => this.matched[index] === 0)
      .map(({ name }) => name);
  }

  /** Whether nothing was checked: the run only stuttered, or no step said anything about the spec. */
  get isVacuous(): boolean {
    return !this.hasObservation || this.matched.every((count) => count === 0);
  }
}
