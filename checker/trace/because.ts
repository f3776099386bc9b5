import { type QuantifierResult, withQuantifierListener } from "../../specs/language/quantify.ts";
import type { Untyped } from "../model/definition/model.ts";
import type { Because, Part } from "../result.ts";
import type { DomainValueEncoder } from "./values-by-title.ts";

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
