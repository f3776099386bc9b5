import type { QuantifierResult } from "../../../specs/language/quantify.ts";
import type { Schema } from "../../model/schema/schema.ts";
import type { Expression } from "./expression-parser.ts";

/** A part of the state that was read: of which object, under which key. */
export interface PropertyRead {
  readonly object: object;
  readonly key: PropertyKey;
}

/** The value, with a note of whatever is read of it. What it gives stands for the parts of the value, which stay as they are. */
export const trackReads = (value: unknown, reads: PropertyRead[]): unknown => {
  if (typeof value !== "object" || value === null) return value;
  const of: object = value;
  // Frozen objects would not let a proxy give anything else, so that it has another target.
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

/** A value, and its type where it is a part of the state. */
export interface KnownValue {
  readonly value: unknown;
  readonly schema?: Schema | undefined;
}

/** What a predicate refers to, as far as it can be known from outside. */
export interface EvaluationScope {
  readonly names: ReadonlyMap<string, KnownValue>;
  /** The quantifiers that were evaluated, which tells the results of calls to them. */
  readonly quantifiers: readonly QuantifierResult[];
  /** What was read of the state, in this order: it tells indices that cannot be evaluated. */
  readonly reads: readonly PropertyRead[];
}

type Loose = Readonly<Record<PropertyKey, unknown>>;

/** Evaluates the expressions of a predicate again, as far as possible: what a closure holds is not known. */
export class PartialEvaluator {
  readonly #text: string;
  readonly #scope: EvaluationScope;
  readonly #known = new Map<Expression, KnownValue | undefined>();
  #read = 0;

  constructor(text: string, scope: EvaluationScope) {
    this.#text = text;
    this.#scope = scope;
  }

  /** Undefined of what is not known. */
  evaluate(expression: Expression): KnownValue | undefined {
    if (!this.#known.has(expression)) this.#known.set(expression, this.#evaluated(expression));
    return this.#known.get(expression);
  }

  /** What has been evaluated so far. */
  getCached(expression: Expression): KnownValue | undefined {
    return this.#known.get(expression);
  }

  /** The quantifier that this calls, if it was evaluated. */
  findQuantifier(expression: Expression): QuantifierResult | undefined {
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

  #evaluated(expression: Expression): KnownValue | undefined {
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
        return this.#called(expression);
      case "not": {
        const of = this.evaluate(expression.of);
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
    const found = reads.findIndex((read, i) => i >= this.#read && read.object === of);
    if (found < 0) return undefined;
    this.#read = found + 1;
    return reads[found].key;
  }

  #called(expression: Expression & { readonly kind: "call" }): KnownValue | undefined {
    const told = this.findQuantifier(expression);
    if (told !== undefined)
      return told.quantifier === "filter" ? undefined : { value: told.result };
    const { callee, args } = expression;
    if (callee.kind !== "member") return undefined;
    const of = this.evaluate(callee.of);
    const given = args.map((argument) => this.evaluate(argument));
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
  const value = (of.value as Loose)[key];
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
