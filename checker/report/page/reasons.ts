// Why a property does not hold, as a sentence can say it: the condition with the deciding values put in.
import type { Because, Json, Trace, TraceStep } from "../../result.ts";
import { formatValue } from "../value-text.ts";

export interface Reason {
  readonly text: string;
  readonly isFalse?: boolean;
  /** The text names only for which values the property fails: its condition is too long for a sentence. */
  readonly isFor?: boolean;
  /** Values that the diagram marks. */
  readonly names: readonly string[];
  /** What the condition read of the last state. */
  readonly reads?: readonly { readonly path: string; readonly value: Json }[];
}

export const buildReasons = (
  { why, steps }: Trace,
  original: (predicate: string) => string | undefined,
): readonly Reason[] => [
  ...(why?.explanations ?? []).map((text): Reason => ({ text, names: [] })),
  ...(why?.because ?? []).map((because) =>
    buildQuantifierReason(because, steps[steps.length - 1].state, original),
  ),
];

const buildQuantifierReason = (
  because: Because,
  state: TraceStep["state"],
  original: (predicate: string) => string | undefined,
): Reason => {
  const { over, quantifier, predicate, result, values } = because;
  const parameter = /^\(?\s*([A-Za-z_$][\w$]*)\s*\)?\s*=>/.exec(predicate)?.[1];
  const body = (original(predicate) ?? predicate.replace(/^.*?=>\s*/, "")).replace(/\s+/g, " ");
  const names = values.map((value) => formatValue(value));
  const filled = names.length === 1 ? substituteParameter(body, parameter, names[0]) : undefined;
  const reads = filled === undefined ? [] : findReadValues(filled, state);
  const members = reads
    .flatMap(({ value }) => (Array.isArray(value) ? value : []))
    .filter((one) => typeof one === "string");
  const all = [...names, ...members];
  const one = `${parameter === undefined ? "" : `${parameter} = `}${names.join(", ")}`;
  if (quantifier === "some" && result)
    return { text: filled ?? `${one} satisfies ${body}`, names: all, reads };
  if (quantifier === "every" && !result) {
    if (filled === undefined && body.startsWith("{")) return { text: one, isFor: true, names };
    return {
      text: filled ?? `${one} fails ${body}`,
      isFalse: filled !== undefined,
      names: all,
      reads,
    };
  }
  if (quantifier === "every") return { text: `every ${over} satisfies ${body}`, names };
  if (names.length === 0) return { text: `no ${over} satisfies ${body}`, names };
  return {
    text: `${names.join(", ")} ${names.length === 1 ? "satisfies" : "satisfy"} ${body}`,
    names,
  };
};

/** `rm[rm2].state === "aborted"`; nothing where the predicate is no plain expression. */
const substituteParameter = (
  body: string,
  parameter: string | undefined,
  value: string,
): string | undefined => {
  if (parameter === undefined || /[{};`]|=>/.test(body)) return undefined;
  const name = new RegExp(`(?<![.\\w$])${parameter.replace(/\$/g, "\\$&")}(?![\\w$])`, "g");
  // What stands in quotes stays.
  const parts = body.split(/("[^"]*"|'[^']*')/);
  return parts
    .map((part, i) =>
      i % 2 === 1 ? part : part.replace(name, () => value).replace(/(?<![.\w$])s\./g, ""),
    )
    .join("");
};

/** The parts of a state that a condition names, as far as a path can be followed: `history.leaders[1]`. */
const findReadValues = (
  filled: string,
  state: TraceStep["state"],
): { path: string; value: Json }[] =>
  [...filled.matchAll(/(?<![.\w$"'])[A-Za-z_$][\w$]*(?:\.[\w$]+|\[[^\][]+\])+/g)].flatMap(
    ([text]) => {
      let value: Json = state;
      let path = "";
      for (const [piece, field, key] of text.matchAll(/\.?([\w$]+)|\[([^\]]+)\]/g)) {
        const name = field ?? key;
        if (!isObject(value) || !Object.hasOwn(value, name)) break;
        value = value[name];
        path += piece;
      }
      return path === "" || isObject(value) ? [] : [{ path, value }];
    },
  );

const isObject = (value: Json): value is { readonly [name: string]: Json } =>
  typeof value === "object" && value !== null && !Array.isArray(value);
