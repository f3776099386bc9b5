// Reads what a function is made of: its syntax, and the values of the variables that it captures.
import { readFunctionSource } from "../../../loader/digest/function-source.ts";
import { Inspector, type Scope } from "../../../loader/digest/inspector.ts";
import type { Untyped } from "../../../model/schema/schema.ts";
import { type FunctionSyntax, parseFunction } from "./syntax.ts";

export type SpecFunction = (...args: Untyped[]) => Untyped;

export interface Closure {
  readonly syntax: FunctionSyntax;
  readonly captured: ReadonlyMap<string, unknown>;
}

export class ClosureReader {
  readonly #syntaxes = new Map<string, FunctionSyntax | undefined>();
  readonly #closures = new WeakMap<SpecFunction, Closure>();

  /** Returns undefined for a function whose text is not JavaScript, such as a built-in one. */
  read(fn: SpecFunction): Closure | undefined {
    const known = this.#closures.get(fn);
    if (known !== undefined) return known;
    const source = readFunctionSource(fn);
    if (!this.#syntaxes.has(source)) this.#syntaxes.set(source, parseFunction(source));
    const syntax = this.#syntaxes.get(source);
    if (syntax === undefined) return undefined;
    const captured = new Map<string, unknown>();
    const hidden = syntax.capturedNames.size > 0 ? readHidden(fn) : undefined;
    const scopes = Array.from((hidden?.get("[[Scopes]]") ?? []) as ArrayLike<Scope>);
    for (const name of syntax.capturedNames) {
      const scope = scopes.find(({ object }) => Object.hasOwn(object, name));
      if (scope !== undefined) captured.set(name, scope.object[name]);
    }
    this.#closures.set(fn, { syntax, captured });
    return { syntax, captured };
  }
}

/** Compilers to CommonJS and test runners turn an import into a getter of such an object. */
export const isModule = (value: Untyped): boolean =>
  value?.[Symbol.toStringTag] === "Module" || Object.hasOwn(Object(value), "__esModule");

/** Returns the internal slots of an object, such as `[[Scopes]]` or `[[Target]]`. */
export const readHidden = (value: object): Map<string, unknown> => {
  const inspector = new Inspector();
  try {
    return new Map(inspector.readHidden(value));
  } finally {
    inspector.close();
  }
};
