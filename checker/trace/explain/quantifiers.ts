import { type QuantifierResult, withQuantifierListener } from "../../../specs/language/quantify.ts";
import type { Model } from "../../model/definition/model.ts";
import { getParameterSchema } from "../../model/definition/model.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import {
  getMessageSchema,
  isScalar,
  type ScalarSchema,
  type Schema,
} from "../../model/schema/schema.ts";
import { toJson } from "../../model/semantics/json.ts";
import type { Because, Json, Part } from "../../result.ts";

const MAX_QUANTIFIERS = 12;
const MAX_SOURCE_LENGTH = 500;

/**
 * The quantifiers that decided a predicate, outer ones before those within. One tells of itself when it ends, so of those
 * within another all values are told; only the value that decided the outer one is of interest, so it is asked again.
 */
export const explainQuantifiers = (
  predicate: () => unknown,
  valueOf: DomainValueEncoder,
  partOf: (told: QuantifierResult) => Part | undefined = () => undefined,
): readonly Because[] =>
  findDecisive(predicate, 3)
    .slice(0, MAX_QUANTIFIERS)
    .map((told) => {
      const part = partOf(told);
      return {
        over: told.over,
        quantifier: told.quantifier,
        predicate: formatSource(told.predicate),
        result: told.result,
        values: told.because.map((value) => valueOf(told.over, value)),
        ...(part === undefined ? {} : { part }),
      };
    });

const findDecisive = (predicate: () => unknown, levels: number): readonly QuantifierResult[] => {
  const told = recordQuantifiers(predicate);
  const inner = new Map(
    told.map((quantified) => [
      quantified,
      levels > 0 ? findDecisiveWithin(quantified, levels) : [],
    ]),
  );
  const nested = new Set([...inner.values()].flat().map(quantifierKey));
  const outer = told.filter(
    (quantified) =>
      !nested.has(quantifierKey(quantified)) &&
      !told.some((other) => containsSource(other, quantified)),
  );
  return removeDuplicates(
    outer.flatMap((quantified) => [quantified, ...(inner.get(quantified) ?? [])]),
  );
};

export const recordQuantifiers = (predicate: () => unknown): readonly QuantifierResult[] => {
  const told: QuantifierResult[] = [];
  try {
    withQuantifierListener((quantified) => void told.push(quantified), predicate);
  } catch {
    // Whatever it told until it failed is still worth telling.
  }
  return told;
};

/** What decided the outer quantifier's predicate at the one value that decided the outer quantifier. */
const findDecisiveWithin = (
  { predicate, because, quantifier }: QuantifierResult,
  levels: number,
): readonly QuantifierResult[] =>
  because.length === 1 && (quantifier === "every" || quantifier === "some")
    ? findDecisive(() => (predicate as Untyped)(because[0]), levels - 1)
    : [];

const containsSource = (outer: QuantifierResult, inner: QuantifierResult): boolean => {
  const [whole, part] = [String(outer.predicate), String(inner.predicate)];
  return whole.length > part.length && whole.includes(part);
};

const quantifierKey = ({ over, quantifier, predicate }: QuantifierResult): string =>
  `${quantifier} ${over} ${String(predicate)}`;

const removeDuplicates = (told: readonly QuantifierResult[]): readonly QuantifierResult[] => {
  const seen = new Map(
    told.map((quantified) => [
      `${quantifierKey(quantified)} ${String(quantified.result)} ${JSON.stringify(quantified.because)}`,
      quantified,
    ]),
  );
  return [...seen.values()];
};

const formatSource = (predicate: unknown): string => {
  const text = String(predicate).replace(/\s+/g, " ");
  return text.length > MAX_SOURCE_LENGTH ? `${text.slice(0, MAX_SOURCE_LENGTH - 3)}...` : text;
};

/** Values as JSON, by what a quantifier over them was called: the only trace that it leaves of its domain. */
export type DomainValueEncoder = (over: string, value: unknown) => Json;

/** Knows every domain that the model's variables and parameters mention, and the subsets of those. */
export const createDomainValueEncoder = (model: Model): DomainValueEncoder => {
  const known = new Map<string, Schema>();
  for (const { name, schema } of model.variables) {
    if (schema.kind === "network") known.set(name, getMessageSchema(schema));
    collectDomains(schema, known);
  }
  for (const { parameters } of model.actions)
    for (const { source } of parameters) collectDomains(getParameterSchema(source), known);
  return (over, value) => {
    const schema = known.get(over) ?? parseSubsetsTitle(over, known);
    return schema ? toJson(schema, value) : toUntypedJson(value);
  };
};

const collectDomains = (schema: Schema, known: Map<string, Schema>): void => {
  if (isScalar(schema)) {
    known.set(schema.title, schema);
    if (schema.of) collectDomains(schema.of, known);
    return;
  }
  switch (schema.kind) {
    case "tuple":
      for (const item of schema.items) collectDomains(item, known);
      return;
    case "record":
    case "ghost":
      return collectFieldDomains(schema.fields, known);
    case "network":
    case "variants":
      for (const fields of Object.values(schema.shapes)) collectFieldDomains(fields, known);
      return;
    case "map":
      collectDomains(schema.keys, known);
      return collectDomains(schema.values, known);
    case "set":
      known.set(schema.title, schema.of);
      return collectDomains(schema.of, known);
    case "list":
      return collectDomains(schema.of, known);
  }
};

const collectFieldDomains = (
  fields: Readonly<Record<string, Schema>>,
  known: Map<string, Schema>,
): void => {
  for (const field of Object.values(fields)) collectDomains(field, known);
};

/** Majorities and the like are often no variable's and no parameter's: `majorities(acceptor)`. */
const parseSubsetsTitle = (over: string, known: Map<string, Schema>): Schema | undefined => {
  const title = /^(?:majorities|subsets|subsetsOfSize)\((.*?)(?:, \d+)?\)$/.exec(over)?.[1];
  const of = title === undefined ? undefined : known.get(title);
  return of && isScalar(of)
    ? ({ kind: "subsets", title: over, values: [], of } satisfies ScalarSchema)
    : undefined;
};

const toUntypedJson = (value: unknown): Json => {
  try {
    return JSON.parse(JSON.stringify(value) ?? "null");
  } catch {
    return String(value);
  }
};
