// Evaluates parts of a predicate's source text again. Variables from its closure are not
// accessible, so the evaluator also uses a recording of the real call: its quantifiers and its
// reads.

import type { EvaluatedQuantifier } from "../../../specs/language/quantify.ts";
import type { Schema } from "../../model/schema/schema.ts";
import type { Expression } from "./expression-parser.ts";

/** A recorded read of `object[key]` within the state. */
export interface PropertyRead {
  readonly object: object;
  readonly key: PropertyKey;
}

/** Wraps a value in a proxy that records all reads, at any depth. The value is not modified. */
export const trackReads = (value: unknown, reads: PropertyRead[]): unknown => {
  if (typeof value !== "object" || value === null) return value;
  const of: object = value;
  // A proxy of a frozen object must return its real fields, so the proxy gets another target.
  return new Proxy(Array.isArray(of) ? [...of] : {}, {
    get: (_, key) => {
      const found = Reflect.get(of, key, of);
      if (typeof found === "function") return found.bind(of);
      reads.push({ object: of, key });
      return trackReads(found, reads);
    },
    has: (_, key) => Reflect.has(of, key),
  });
};

/** A value, with its schema if it is a part of the state. */
export interface KnownValue {
  readonly value: unknown;
  readonly schema?: Schema | undefined;
}

/** The information that is available about a call of a predicate. */
export interface EvaluationScope {
  readonly names: ReadonlyMap<string, KnownValue>;
  /** The quantifiers that ran. They provide the results of calls such as `every`. */
  readonly quantifiers: readonly EvaluatedQuantifier[];
  /** The reads of the state, in order. They provide indices that cannot be evaluated. */
  readonly reads: readonly PropertyRead[];
}

type AnyObject = Readonly<Record<PropertyKey, unknown>>;

export class PartialEvaluator {
  readonly #text: string;
  readonly #scope: EvaluationScope;
  readonly #cache = new Map<Expression, KnownValue | undefined>();
  #nextReadIndex = 0;

  constructor(text: string, scope: EvaluationScope) {
    this.#text = text;
    this.#scope = scope;
  }

  /** Returns undefined if the value cannot be determined. */
  evaluate(expression: Expression): KnownValue | undefined {
    if (!this.#cache.has(expression)) this.#cache.set(expression, this.#compute(expression));
    return this.#cache.get(expression);
  }

  /** Returns the value of an expression only if it has already been evaluated. */
  getCached(expression: Expression): KnownValue | undefined {
    return this.#cache.get(expression);
  }

  /** Returns the recorded quantifier that this expression calls, if it ran. */
  findQuantifier(expression: Expression): EvaluatedQuantifier | undefined {
    if (
      expression.kind !== "call" ||
      expression.callee.kind !== "member" ||
      expression.args.length !== 1
    )
      return undefined;
    const { name } = expression.callee;
    const [{ start, end }] = expression.args;
    const predicate = this.#text.slice(start, end);
    return this.#scope.quantifiers.find(
      (one) => one.quantifier === name && String(one.predicate) === predicate,
    );
  }

  #compute(expression: Expression): KnownValue | undefined {
    switch (expression.kind) {
      case "literal":
        return { value: expression.value };
      case "name":
        return this.#scope.names.get(expression.name);
      case "member":
        return readMember(this.evaluate(expression.of), expression.name);
      case "index": {
        const of = this.evaluate(expression.of);
        const at = this.evaluate(expression.at)?.value ?? this.#nextRead(of?.value);
        return at === undefined ? undefined : readMember(of, at as PropertyKey);
      }
      case "call":
        return this.#evaluateCall(expression);
      case "not": {
        const of = this.evaluate(expression.of);
        return of && { value: !of.value };
      }
      case "binary":
        return this.#evaluateBinary(expression);
      case "opaque":
        return undefined;
    }
  }

  /** Returns the key of the next recorded read of this object. */
  #nextRead(of: unknown): PropertyKey | undefined {
    const { reads } = this.#scope;
    const found = reads.findIndex((read, i) => i >= this.#nextReadIndex && read.object === of);
    if (found < 0) return undefined;
    this.#nextReadIndex = found + 1;
    return reads[found].key;
  }

  #evaluateCall(expression: Expression & { readonly kind: "call" }): KnownValue | undefined {
    const quantified = this.findQuantifier(expression);
    if (quantified !== undefined)
      return quantified.quantifier === "filter" ? undefined : { value: quantified.result };
    const { callee, args } = expression;
    if (callee.kind !== "member") return undefined;
    const of = this.evaluate(callee.of);
    const argumentValues = args.map((argument) => this.evaluate(argument));
    if (of?.schema === undefined || argumentValues.includes(undefined)) return undefined;
    // Only methods of state values are called, and those have no side effects.
    const method = (of.value as AnyObject | null)?.[callee.name];
    return typeof method === "function"
      ? {
          value: method.apply(
            of.value,
            argumentValues.map((one) => one?.value),
          ),
        }
      : undefined;
  }

  #evaluateBinary({
    operator,
    left,
    right,
  }: Expression & { readonly kind: "binary" }): KnownValue | undefined {
    const one = this.evaluate(left);
    if (one === undefined) return undefined;
    if (operator === "&&") return one.value ? this.evaluate(right) : one;
    if (operator === "||") return one.value ? one : this.evaluate(right);
    if (operator === "??")
      return (one.value ?? undefined) === undefined ? this.evaluate(right) : one;
    const other = this.evaluate(right);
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

const readMember = (of: KnownValue | undefined, key: PropertyKey): KnownValue | undefined => {
  if (of === undefined || typeof of.value !== "object" || of.value === null) return undefined;
  const value = (of.value as AnyObject)[key];
  return typeof value === "function" ? undefined : { value, schema: findMemberSchema(of, key) };
};

const findMemberSchema = ({ schema, value }: KnownValue, key: PropertyKey): Schema | undefined => {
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
