import type { QuantifierResult } from "../../../specs/language/quantify.ts";
import type { Schema } from "../../model/definition/schema.ts";
import type { Expression } from "./expression.ts";
import type { Read } from "./reads.ts";

/** A value, and its type where it is a part of the state. */
export interface Known {
  readonly value: unknown;
  readonly schema?: Schema | undefined;
}

/** What a predicate refers to, as far as it can be known from outside. */
export interface Scope {
  readonly names: ReadonlyMap<string, Known>;
  /** The quantifiers that were evaluated, which tells the results of calls to them. */
  readonly told: readonly QuantifierResult[];
  /** What was read of the state, in this order: it tells indices that cannot be evaluated. */
  readonly reads: readonly Read[];
}

type Loose = Readonly<Record<PropertyKey, unknown>>;

/** Evaluates the expressions of a predicate again, as far as possible: what a closure holds is not known. */
export class Evaluation {
  readonly #text: string;
  readonly #scope: Scope;
  readonly #known = new Map<Expression, Known | undefined>();
  #read = 0;

  constructor(text: string, scope: Scope) {
    this.#text = text;
    this.#scope = scope;
  }

  /** Undefined of what is not known. */
  of(expression: Expression): Known | undefined {
    if (!this.#known.has(expression)) this.#known.set(expression, this.#evaluated(expression));
    return this.#known.get(expression);
  }

  /** What has been evaluated so far. */
  before(expression: Expression): Known | undefined {
    return this.#known.get(expression);
  }

  /** The quantifier that this calls, if it was evaluated. */
  told(expression: Expression): QuantifierResult | undefined {
    if (
      expression.kind !== "call" ||
      expression.callee.kind !== "member" ||
      expression.args.length !== 1
    )
      return undefined;
    const { name } = expression.callee;
    const [{ start, end }] = expression.args;
    const predicate = this.#text.slice(start, end);
    return this.#scope.told.find(
      (one) => one.quantifier === name && String(one.predicate) === predicate,
    );
  }

  #evaluated(expression: Expression): Known | undefined {
    switch (expression.kind) {
      case "literal":
        return { value: expression.value };
      case "name":
        return this.#scope.names.get(expression.name);
      case "member":
        return partOf(this.of(expression.of), expression.name);
      case "index": {
        const of = this.of(expression.of);
        const at = this.of(expression.at)?.value ?? this.#nextRead(of?.value);
        return at === undefined ? undefined : partOf(of, at as PropertyKey);
      }
      case "call":
        return this.#called(expression);
      case "not": {
        const of = this.of(expression.of);
        return of && { value: !of.value };
      }
      case "binary":
        return this.#combined(expression);
      case "opaque":
        return undefined;
    }
  }

  /** The key under which the object was read next. */
  #nextRead(of: unknown): PropertyKey | undefined {
    const { reads } = this.#scope;
    const found = reads.findIndex((read, i) => i >= this.#read && read.of === of);
    if (found < 0) return undefined;
    this.#read = found + 1;
    return reads[found].key;
  }

  #called(expression: Expression & { readonly kind: "call" }): Known | undefined {
    const told = this.told(expression);
    if (told !== undefined)
      return told.quantifier === "filter" ? undefined : { value: told.result };
    const { callee, args } = expression;
    if (callee.kind !== "member") return undefined;
    const of = this.of(callee.of);
    const given = args.map((argument) => this.of(argument));
    if (of?.schema === undefined || given.includes(undefined)) return undefined;
    // Only what is read of the state is called, which changes nothing.
    const method = (of.value as Loose | null)?.[callee.name];
    return typeof method === "function"
      ? {
          value: method.apply(
            of.value,
            given.map((one) => one?.value),
          ),
        }
      : undefined;
  }

  #combined({
    operator,
    left,
    right,
  }: Expression & { readonly kind: "binary" }): Known | undefined {
    const one = this.of(left);
    if (one === undefined) return undefined;
    if (operator === "&&") return one.value ? this.of(right) : one;
    if (operator === "||") return one.value ? one : this.of(right);
    if (operator === "??") return (one.value ?? undefined) === undefined ? this.of(right) : one;
    const other = this.of(right);
    return other && { value: OPERATORS[operator]?.(one.value as number, other.value as number) };
  }
}

const OPERATORS: Readonly<Record<string, (one: number, other: number) => unknown>> = {
  "===": (one, other) => one === other,
  "!==": (one, other) => one !== other,
  "==": (one, other) => one === other,
  "!=": (one, other) => one !== other,
  "<": (one, other) => one < other,
  ">": (one, other) => one > other,
  "<=": (one, other) => one <= other,
  ">=": (one, other) => one >= other,
  "+": (one, other) => one + other,
  "-": (one, other) => one - other,
  "*": (one, other) => one * other,
  "/": (one, other) => one / other,
  "%": (one, other) => one % other,
};

const partOf = (of: Known | undefined, key: PropertyKey): Known | undefined => {
  if (of === undefined || typeof of.value !== "object" || of.value === null) return undefined;
  const value = (of.value as Loose)[key];
  return typeof value === "function" ? undefined : { value, schema: schemaAt(of, key) };
};

const schemaAt = ({ schema, value }: Known, key: PropertyKey): Schema | undefined => {
  switch (schema?.kind) {
    case "record":
    case "ghost":
      return schema.fields[key as string];
    case "map":
      return schema.values;
    case "list":
      return key === "length" ? undefined : schema.of;
    case "variants":
      return schema.shapes[(value as { readonly type: string }).type]?.[key as string];
    default:
      return undefined;
  }
};
