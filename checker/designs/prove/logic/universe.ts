// The meaning of terms for one choice of the constants. Ids are 0, 1, 2, and so on, and a subset is
// a mask of bits.
import type { Domain, Expr, Fn, Term, Variable } from "./terms.ts";
import * as T from "./terms.ts";

export type Scalar = boolean | number;
/** The values of the constants that vary. */
export type Size = Readonly<Record<string, number>>;
/** A state: for each function, its values by `getCellKey` of the arguments. */
export type Tables = Map<Fn, Map<CellKey, Scalar>>;
type CellKey = number | string;

export const getCellKey = (args: readonly unknown[]): CellKey => {
  // A few small numbers fit in one, which is faster to look up than text.
  let key = 0;
  for (const arg of args as number[]) {
    if (arg < -1 || arg > 30 || args.length > 6) return args.join();
    key = key * 32 + arg + 1;
  }
  return key;
};

/** Returns undefined if the value depends on something that the translation ignores. */
type Evaluator = () => Scalar | undefined;

const MAX_ROWS = 200_000;

export class TooLargeError extends Error {}

export class Universe {
  readonly #evaluators = new Map<Term, Evaluator>();
  readonly #slots = new Map<Variable, { value: number | undefined }>();
  readonly #rows = new Map<string, number[][]>();
  readonly #grounded = new Map<string, Expr>();
  #tables: Tables = new Map();
  /** Changes with the state and with any variable, and so tells whether a cached value is stale. */
  #version = 0;
  /** Counts the calls of `evaluate`, each of which may bring another state. */
  #evaluations = 0;

  constructor(readonly size: Size) {}

  getLimits({ sort, lo, hi }: Domain): [lo: number, hi: number] {
    if (T.isIdSort(sort)) return [0, Number(this.#compile(sort.size)()) - 1];
    if (T.isSubsetSort(sort)) return [0, 2 ** this.listValues(sort.element).length - 1];
    return [Number(this.#compile(lo!)()), Number(this.#compile(hi!)())];
  }

  listValues(domain: Domain): number[] {
    const [lo, hi] = this.getLimits(domain);
    if (hi - lo > MAX_ROWS) throw new TooLargeError();
    return T.listIntegers(lo, hi);
  }

  /** Lists all combinations of values of the variables. */
  listRows(vars: readonly Variable[]): number[][] {
    return T.ensure(this.#rows, vars.map((v) => T.getDomainKey(v.domain)).join(), () => {
      const lists = vars.map((v) => this.listValues(v.domain));
      if (lists.reduce((n, { length }) => n * length, 1) > MAX_ROWS) throw new TooLargeError();
      return T.listCombinations(lists);
    });
  }

  evaluate(
    term: Expr,
    tables: Tables = this.#tables,
    vars: readonly Variable[] = [],
    row: readonly number[] = [],
  ): Scalar | undefined {
    this.#tables = tables;
    for (let i = 0; i < vars.length; i++) this.#getSlot(vars[i]).value = row[i];
    this.#version++;
    this.#evaluations++;
    return this.#compile(term)();
  }

  #getSlot(v: Variable) {
    return T.ensure(this.#slots, v, () => ({ value: undefined }));
  }

  #compile(t: Expr): Evaluator {
    if (!T.isTerm(t)) return () => t;
    return T.ensure(this.#evaluators, t, () => {
      const compute = t.vars.length > 0 ? this.#compileBinder(t) : this.#compileOperator(t);
      let version = -1;
      let value = t.isStatic ? compute() : undefined;
      if (t.isStatic) return () => value;
      if (t.op === "variable" || t.op === "not") return compute;
      return () => {
        if (version !== this.#version) value = compute();
        version = this.#version;
        return value;
      };
    });
  }

  #compileOperator(t: Term): Evaluator {
    const args = t.args.map((arg) => this.#compile(arg));
    const [a, b, c] = args;
    const binary = (compute: (x: number, y: number) => Scalar) => () => {
      const x = a();
      const y = b();
      return x === undefined || y === undefined ? undefined : compute(x as number, y as number);
    };
    switch (t.op) {
      case "variable": {
        const slot = this.#getSlot(t as Variable);
        return () => slot.value;
      }
      case "apply":
        return this.#compileCall(t.fn!, args);
      case "not":
        return () => {
          const holds = a();
          return holds === undefined ? undefined : !holds;
        };
      case "and":
        return () => {
          let result: true | undefined = true;
          for (const arg of args) {
            const holds = arg();
            if (holds === false) return false;
            if (holds === undefined) result = undefined;
          }
          return result;
        };
      case "ite":
        return () => {
          const holds = a();
          if (holds !== undefined) return holds ? b() : c();
          return b() === c() ? b() : undefined;
        };
      case "member": {
        const [lo, hi] = this.#getElementLimits(t);
        return binary((x, mask) => lo <= x && x <= hi && ((mask >> (x - lo)) & 1) === 1);
      }
      case "=":
        return binary((x, y) => x === y);
      case "<=":
        return binary((x, y) => x <= y);
      default:
        return binary((x, y) => T.rebuild(t, [x, y]) as number);
    }
  }

  #getElementLimits(membership: Term) {
    return this.getLimits((T.getSort(membership.args[1]) as T.SubsetSort).element);
  }

  #compileCall(fn: Fn, args: readonly Evaluator[]): Evaluator {
    if (fn.role === "constant") return () => this.size[fn.name];
    if (fn.role !== "state") return () => undefined;
    const unset = fn.sort === "Bool" ? false : 0;
    return () => {
      const values = args.map((arg) => arg());
      if (values.includes(undefined)) return undefined;
      return this.#tables.get(fn)?.get(getCellKey(values)) ?? unset;
    };
  }

  #compileBinder({ op, args, vars, free }: Term): Evaluator {
    const [condition, getValue] = [args[0], args[1] ?? vars[0]].map((t) => this.#compile(t));
    const rows = this.listRows(vars);
    const slots = vars.map((v) => this.#getSlot(v));
    const assign = (row: readonly (number | undefined)[]) => {
      for (let i = 0; i < slots.length; i++) slots[i].value = row[i];
      this.#version++;
    };
    const search = () => {
      let result: false | undefined = false;
      for (const row of rows) {
        assign(row);
        const holds = condition();
        if (holds === true) return true;
        if (holds === undefined) result = undefined;
      }
      return result;
    };
    const aggregate = () => {
      let result: number | undefined;
      for (const row of rows) {
        assign(row);
        const holds = condition();
        if (holds === false) continue;
        const value = holds && (getValue() as number | undefined);
        if (value === undefined || op === "first") return value;
        result = op === "sum" ? (result ?? 0) + value : Math.max(result ?? value, value);
      }
      return result ?? 0;
    };
    // Each step of a loop may quantify over the result of the step before it. Without this cache, the
    // innermost binder would run again for every row of every binder around it.
    const results = new Map<string, Scalar | undefined>();
    const freeSlots = free.map((v) => this.#getSlot(v));
    let evaluation = -1;
    return () => {
      if (evaluation !== this.#evaluations) results.clear();
      evaluation = this.#evaluations;
      const key = freeSlots.map(({ value }) => value).join();
      if (results.has(key)) return results.get(key);
      const outer = slots.map(({ value }) => value);
      const result = op === "exists" ? search() : aggregate();
      assign(outer);
      results.set(key, result);
      return result;
    };
  }

  /** Returns an equal term without constants and binders. Its free variables stay. */
  ground(t: Expr, bound: ReadonlyMap<Term, number> = new Map()): Expr {
    if (!T.isTerm(t)) return t;
    if (t.op === "variable") return bound.get(t) ?? t;
    if (t.isStatic) return this.#compile(t)()!;
    return T.ensure(this.#grounded, `${t.id} ${t.free.map((v) => bound.get(v))}`, () => {
      if (t.vars.length > 0) return this.#groundBinder(t, bound);
      const args: Expr[] = [];
      for (const arg of t.args) {
        args.push(this.ground(arg, bound));
        if (t.op === "and" && args.at(-1) === false) return false;
      }
      if (t.fn?.role === "unknown" && t.fn.domain && T.isIdSort(t.sort)) {
        // Ids are numbers here, so the solver could otherwise choose one that does not exist.
        const [id, [lo, hi]] = [T.rebuild(t, args), this.getLimits(t.fn.domain)];
        return T.ite(T.isIn({ sort: "Int", lo, hi }, id), id, lo);
      }
      if (t.op !== "member") return T.rebuild(t, args);
      const hasBit = (i: number) => T.eq(T.remainder(T.divide(args[1], 2 ** i), 2), 1);
      const elements = T.listIntegers(...this.#getElementLimits(t));
      return T.any(elements.map((x, i) => T.and(T.eq(args[0], x), hasBit(i))));
    });
  }

  #groundBinder({ op, args, vars }: Term, outer: ReadonlyMap<Term, number>): Expr {
    const bound = new Map(outer);
    const cases = this.listRows(vars).map((row) => {
      vars.forEach((v, i) => bound.set(v, row[i]));
      return { holds: this.ground(args[0], bound), value: this.ground(args[1] ?? row[0], bound) };
    });
    if (op === "exists") return T.any(cases.map(({ holds }) => holds));
    if (op === "sum") return T.addAll(cases.map(({ holds, value }) => T.ite(holds, value, 0)));
    let result: Expr = 0;
    let isEmpty: Expr = true;
    for (const { holds, value } of cases) {
      const isBetter = T.or(isEmpty, op === "max" && T.lt(result, value));
      result = T.ite(T.and(holds, isBetter), value, result);
      isEmpty = T.and(isEmpty, T.not(holds));
    }
    return result;
  }
}
