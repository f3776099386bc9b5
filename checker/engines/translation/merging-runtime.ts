// Runs the functions that rewrite-merges.ts has rewritten, on the symbolic engine's path explorer.
//
// `merge` explores an operand by itself, and then forks the path once for each of its results. The
// paths of `a && b` thus add up instead of multiplying. Wherever this file throws `UNKNOWN`, the
// diagram has no answer, and the search runs the spec's own function.
import { isDeepStrictEqual } from "node:util";
import { isNative } from "../../loader/digest/built-ins.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { isStateAccessor } from "../compiled/state/accessors/strict-objects.ts";
import { type Diagram, ERROR, Interruption, NONE, TRUE } from "../symbolic/diagrams/node-table.ts";
import { findLazySelection, usesOnlyFirstArgument } from "../symbolic/learning/lazy-array.ts";
import { ALL_STATES, type Branch } from "../symbolic/learning/path-explorer.ts";
import { toLeaf } from "../symbolic/learning/quantifiers.ts";
import type { SymbolicState } from "../symbolic/learning/symbolic-state.ts";
import type { SpecFunction } from "../symbolic/source/closures.ts";
import type { SideEffectCheck } from "../symbolic/source/side-effects.ts";
import { type Runtime, rewriteFunction } from "./rewrite-merges.ts";

/** The key of the forks, after those of the symbolic engine. */
const MERGE_FORK = -6;

/** A loop or a recursion may never end in a state that the search does not reach. */
const MAX_ITERATIONS_PER_PATH = 512;
const MAX_CALL_DEPTH = 48;

/**
 * An operand runs as it is until it first reads the state. The forks of a path must then change, so
 * the exploration starts again. If it gives an object, it cannot be merged after all.
 */
type SiteMode = "plain" | "merged" | "objects";

const RESTART = new Interruption("an operand is merged from now on");
const UNKNOWN = new Error("the diagram has no answer on this path");
/** In place of an operand's result: it is an object, or it throws. */
const NOT_MERGED = Symbol("not merged");
const THROWS = Symbol("throws");
/** A `Map` does not tell -0 from 0. */
const MINUS_ZERO = Symbol("-0");

/** The built-in methods that take a callback, with its position. */
const CALLBACK_POSITIONS = new Map([
  ..."every some filter count find findIndex findLast findLastIndex map flatMap forEach"
    .concat(" reduce reduceRight sort toSorted")
    .split(" ")
    .map((name) => [name, 0] as const),
  ...["from", "groupBy", "replace", "replaceAll"].map((name) => [name, 1] as const),
]);
const TESTS_CALLBACK = /^(?:every|some|filter|find)/;
const KEY_LISTERS: readonly unknown[] = [Object.keys, Object.values, Object.entries];

const isPartialMap = (value: Untyped): boolean =>
  isStateAccessor(value) && !Array.isArray(value) && Symbol.iterator in value;

export class MergingRuntime implements Runtime {
  readonly #state: SymbolicState;
  readonly #sideEffects: SideEffectCheck;
  readonly #hasIds: boolean;
  readonly #rewritten = new Map<unknown, SpecFunction | undefined>();
  /** By site: how its operand is evaluated. */
  readonly #modes: SiteMode[] = [];
  /** The plain sites that have turned out to read the state, on the current path. */
  readonly #sitesToMerge = new Set<number>();
  /** By the explorer's depth: the iterations of loops on the current path. */
  readonly #iterations: number[] = [];
  #callDepth = 0;

  constructor(state: SymbolicState, sideEffects: SideEffectCheck, hasIds: boolean) {
    this.#state = state;
    this.#sideEffects = sideEffects;
    this.#hasIds = hasIds;
    state.explorer.onPathEnd = () => {
      this.#iterations[state.explorer.depth] = 0;
      if (this.#sitesToMerge.size > 0) state.explorer.abort(RESTART);
    };
  }

  /** Returns the diagram of `run`, which calls a rewritten copy of `original`. */
  explore(original: SpecFunction, run: () => unknown): Diagram {
    const state = this.#state;
    for (;;) {
      try {
        return state.explore(() => state.runAs(original, () => toLeaf(run())), {
          states: ALL_STATES,
          support: new Set(),
          mergesQuantifiers: true,
          maxWork: Number.POSITIVE_INFINITY,
        });
      } catch (error) {
        if (error !== RESTART) throw error;
        for (const site of this.#sitesToMerge) this.#modes[site] = "merged";
        this.#sitesToMerge.clear();
      }
    }
  }

  addSite(): number {
    return this.#modes.push("plain") - 1;
  }

  merge(site: number, evaluate: () => unknown): unknown {
    if (this.#modes[site] === "plain") return this.#runPlain(site, evaluate);
    const result = this.#state.explorer.fork(MERGE_FORK, () => this.#listResults(site, evaluate));
    if (result === THROWS) throw UNKNOWN;
    return result === NOT_MERGED ? evaluate() : result === MINUS_ZERO ? -0 : result;
  }

  #runPlain<T>(site: number, evaluate: () => T): T {
    const { explorer } = this.#state;
    const { forkCount } = explorer;
    const result = evaluate();
    if (explorer.forkCount !== forkCount) this.#sitesToMerge.add(site);
    return result;
  }

  /** Returns each result of an operand, with the states in which it has that result. */
  #listResults(site: number, evaluate: () => unknown): Branch<unknown>[] {
    const always = (value: unknown) => [{ value, condition: TRUE, states: ALL_STATES }];
    if (this.#givesObjects(site)) return always(NOT_MERGED);
    const { explorer } = this.#state;
    const { diagrams } = explorer;
    const leaves = new Map<unknown, Diagram>();
    const results = explorer.exploreCallback(() => {
      const result = evaluate();
      if (Object(result) === result) this.#modes[site] = "objects";
      const key = Object.is(result, -0) ? MINUS_ZERO : result;
      if (!leaves.has(key)) leaves.set(key, diagrams.table.numberLeaf(leaves.size));
      return leaves.get(key)!;
    }, ALL_STATES);
    if (this.#givesObjects(site)) return always(NOT_MERGED);
    leaves.set(THROWS, ERROR);
    const branches: Branch<unknown>[] = [];
    for (const [value, leaf] of leaves) {
      if (leaf === results) return always(value);
      const condition = diagrams.select(results, leaf);
      if (condition !== NONE) branches.push({ value, condition, states: ALL_STATES });
    }
    return branches;
  }

  #givesObjects(site: number): boolean {
    return this.#modes[site] === "objects";
  }

  /** The first id is 0. Only the audit can tell whether a 0 that is tested is that id. */
  test(value: unknown): unknown {
    if (value === 0 && this.#hasIds) throw UNKNOWN;
    return value;
  }

  toConjunct(value: unknown): boolean {
    // A guard that stops at any other falsy value returns that value, which is an error.
    if (!value && value !== false) throw UNKNOWN;
    return Boolean(value);
  }

  tick(): void {
    const { depth, diagrams } = this.#state.explorer;
    this.#iterations[depth] = (this.#iterations[depth] ?? 0) + 1;
    if (this.#iterations[depth] > MAX_ITERATIONS_PER_PATH) throw UNKNOWN;
    diagrams.table.addWork(1);
  }

  requireBuiltIn(callee: unknown): unknown {
    if (!isNative(callee) || callee === Boolean) throw UNKNOWN;
    return callee;
  }

  call(callee: unknown, args: unknown[], receiver?: unknown): unknown {
    this.#state.explorer.diagrams.table.addWork(1);
    if (callee === Boolean) this.test(args[0]);
    // The audit checks these calls, or they would run the spec's code as it is written.
    if (callee === isDeepStrictEqual || callee === Function.prototype.apply) throw UNKNOWN;
    if (KEY_LISTERS.includes(callee) && isPartialMap(args[0])) throw UNKNOWN;
    if (this.#callDepth === MAX_CALL_DEPTH) throw UNKNOWN;
    this.#callDepth++;
    try {
      return Reflect.apply(this.#findCopy(callee) ?? (callee as SpecFunction), receiver, args);
    } finally {
      this.#callDepth--;
    }
  }

  /**
   * Returns the rewritten copy of a helper. Any other function is built in, belongs to a domain or
   * to the state, or was created by rewritten code.
   */
  #findCopy(callee: Untyped): SpecFunction | undefined {
    if (this.#rewritten.has(callee)) return this.#rewritten.get(callee);
    if (typeof callee !== "function" || !this.#sideEffects.hasReached(callee)) return undefined;
    let copy: SpecFunction | undefined;
    if (!isNative(callee)) {
      const closure = this.#sideEffects.closures.read(callee);
      copy = (closure && rewriteFunction(callee, closure, this)) ?? throwUnknown;
    }
    this.#rewritten.set(callee, copy);
    return copy;
  }

  callMethod(site: number, object: Untyped, name: PropertyKey, args: unknown[]): unknown {
    const method = object[name];
    const isBuiltIn =
      CALLBACK_POSITIONS.has(name as string) && this.#findCopy(method) === undefined;
    if (!isBuiltIn) return this.call(method, args, object);
    const isArrayMethod = method === Array.prototype[name as never] && Array.isArray(object);
    if (isArrayMethod && (name === "every" || name === "some") && args.length === 1)
      return this.#quantify(site, object, name, args[0]);
    if (isArrayMethod && name === "reduce" && args.length === 2)
      return this.#reduce(site, object, object.length, args);
    // The quantifiers of domains, sets and lazy arrays merge the paths of their callbacks already.
    const isMerged = Array.isArray(object)
      ? findLazySelection(object) !== undefined && /^(?:every|some|filter)$/.test(name as string)
      : !isNative(method);
    const prepared = this.prepareArguments(isMerged ? undefined : site, name as string, args);
    return this.call(method, prepared, object);
  }

  #quantify(
    site: number,
    array: readonly unknown[],
    name: "every" | "some",
    callback: unknown,
  ): boolean {
    const holds = (value: unknown, i: number) =>
      Boolean(this.test(this.call(callback, [value, i, array])));
    if (this.#modes[site] === "plain") return this.#runPlain(site, () => array[name](holds));
    const indexes = this.#state.quantifiers.select([...array.keys()], (i) => i in array);
    return indexes[name]((i) => holds(array[i as number], i as number));
  }

  /** Merges after each element, so that a sum has a path for each total and not for each way to it. */
  #reduce(site: number, array: readonly unknown[], length: number, args: unknown[]): unknown {
    const [callback, initial] = args;
    if (length === 0) return initial;
    const last = length - 1;
    const total = this.merge(site, () => this.#reduce(site, array, last, args));
    return last in array ? this.call(callback, [total, array[last], last, array]) : total;
  }

  prepareArguments(site: number | undefined, name: string, args: unknown[]): unknown[] {
    const position = CALLBACK_POSITIONS.get(name) ?? -1;
    const callback = args[position];
    if (typeof callback !== "function") return args;
    // A further argument would be the callback's `this`.
    if (args.length > position + 1 && !name.startsWith("reduce")) throw UNKNOWN;
    const isTested = TESTS_CALLBACK.test(name);
    const run = (...inputs: unknown[]) => {
      const evaluate = () => this.call(callback, inputs);
      const result = site === undefined ? evaluate() : this.merge(site, evaluate);
      return isTested ? this.test(result) : result;
    };
    // A lazy array stays lazy only for a callback that visibly takes one argument.
    const isUnary = site === undefined && usesOnlyFirstArgument(callback as () => unknown);
    return args.with(position, isUnary ? (value: unknown) => run(value) : run);
  }
}

const throwUnknown = (): never => {
  throw UNKNOWN;
};
