// Finds the constants in which the functions of a spec may keep an id: those that are or hold a 0.
//
// The audit finds `if (id)` by putting a stand-in in place of the first id. With `const nodes =
// [...Node.values]`, it must replace `nodes[0]` too. So this file starts at the spec's functions,
// and follows the variables that they capture, which V8's inspector lists.
import { types } from "node:util";
import { isInterned } from "../../specs/language/intern.ts";
import {
  getProcessAction,
  isPartEffect,
  PROGRAM_CHECKS,
} from "../../specs/language/process-metadata.ts";
import { isNative, listBuiltIns } from "../loader/digest/built-ins.ts";
import { findFreeVariables } from "../loader/digest/free-variables.ts";
import { readFunctionSource } from "../loader/digest/function-source.ts";
import { Inspector, type Scope } from "../loader/digest/inspector.ts";
import { narrow } from "../loader/digest/namespaces.ts";
import {
  createCollectionSlot,
  createMemberSlot,
  hasZero,
  type IdConstant,
  type Slot,
} from "../model/audit/id-constants.ts";
import { holdsId, listIdDomains } from "../model/audit/id-types.ts";
import { isInitChoice } from "../model/definition/build-model.ts";
import {
  listDeclaredWitnesses,
  listStepPredicates,
  type Model,
} from "../model/definition/model.ts";
import type { Untyped } from "../model/schema/schema.ts";
import { mayTestTruth } from "./number-uses.ts";

export interface CapturedConstants {
  readonly replaceable: readonly IdConstant[];
  /** The names of those that an audit cannot replace, such as a plain number or a frozen array. */
  readonly fixed: readonly string[];
}

/** A spec that reaches more, for example through a large library, is not examined. */
const MAX_FUNCTIONS = 2_000;
const MAX_OBJECTS = 100_000;

/** Returns undefined if the spec's functions cannot be inspected. */
export const findCapturedConstants = (model: Model): CapturedConstants | undefined => {
  let inspector: Inspector | undefined;
  try {
    inspector = new Inspector();
    return new ConstantFinder(model, inspector).run();
  } catch {
    return undefined;
  } finally {
    inspector?.close();
  }
};

/** Lists the functions that the author wrote, without those that a `program` or a fault adds. */
const listRoots = (model: Model): unknown[] => {
  const { spec, actions } = model;
  const ofActions = actions.flatMap(({ name, parameters, conditions, effect }) => {
    const declared: Untyped = spec.actions[name];
    if (isPartEffect(effect)) return [];
    const functions: object[] = conditions.map(({ holds }) => holds);
    if (declared.upon === undefined) functions.push(effect);
    return [
      ...(getProcessAction(declared) ? functions.filter(isWrapper) : functions),
      ...parameters.map(({ source }) => source.kind === "from" && source.from),
    ];
  });
  const predicates = [
    ...model.invariants,
    ...listDeclaredWitnesses(model),
    ...model.within,
    ...listStepPredicates(model),
  ];
  const { liveness, refines, fairness = {}, fairTogether = {} }: Untyped = spec;
  return [
    ...ofActions,
    ...predicates.map(({ holds }) => holds),
    ...model.liveness.map(({ name, of }) => liveness?.[name]?.promised ?? of),
    ...model.refinements.map(({ name }) => refines[name].mapping),
    ...[fairness, fairTogether].flatMap(Object.values).map((fair) => fair?.where),
  ];
};

/** Lists the functions that stand for maps in an initial state. */
const listFunctions = (value: unknown): unknown[] =>
  typeof value === "object" && value !== null
    ? Object.values(value).flatMap(listFunctions)
    : [value].filter((one) => typeof one === "function");

/** The language and the checker give a wrapper the text of the author's function. */
const isWrapper = (fn: object): boolean => Object.hasOwn(fn, "toString");

/** A use of a variable: its path, such as `config.leader`, and the value there. */
type Capture = readonly [path: string, value: unknown];

class ConstantFinder {
  readonly #model: Model;
  readonly #inspector: Inspector;
  readonly #slots = new Map<string, Slot[]>();
  readonly #fixed = new Set<string>();
  readonly #functions = new Set<object>();
  readonly #visited: Set<unknown>;
  #objectCount = 0;

  constructor(model: Model, inspector: Inspector) {
    this.#model = model;
    this.#inspector = inspector;
    this.#visited = new Set([
      globalThis,
      process,
      ...listBuiltIns().names.keys(),
      model.instance.constants,
      ...model.variables.map(({ schema }) => schema),
      // The audit already replaces the ids in these.
      ...listIdDomains(model).map(({ values }) => values),
    ]);
  }

  run(): CapturedConstants {
    for (const root of [...listRoots(this.#model), ...this.#listWrappedRoots()])
      if (typeof root === "function") this.#functions.add(root);
    for (const fn of this.#functions) {
      if (this.#functions.size > MAX_FUNCTIONS) throw new RangeError("too many functions");
      this.#visitFunction(fn);
    }
    const replaceable = [...this.#slots].map(([name, slots]) => ({ name, slots }));
    return { replaceable, fixed: [...this.#fixed] };
  }

  /** Lists `terminal` and the functions of `init`. The wrappers in program.ts capture them by these names. */
  #listWrappedRoots(): unknown[] {
    const { spec, instance, variables } = this.#model;
    const unwrap = (wrapper: Untyped, name: string): Untyped =>
      this.#listCaptures(wrapper).find(([path]) => path === name)?.[1];
    const isProgram = PROGRAM_CHECKS in spec;
    const terminal = isProgram ? unwrap(spec.terminal, "terminal") : spec.terminal;
    const init: Untyped = instance.options.init ?? spec.init;
    if (!isInitChoice(init, variables)) return [terminal, ...listFunctions(init)];
    const written = isProgram && init === spec.init ? unwrap(init.state, "init") : init;
    return [terminal, written.guard, written.state];
  }

  #visitFunction(fn: object): void {
    const constants: Untyped = this.#model.instance.constants;
    for (const [path, value] of this.#listCaptures(fn)) {
      if (isWrapper(fn)) {
        if (typeof value === "function" && String(value) === String(fn)) this.#functions.add(value);
      } else if (value !== 0) {
        if (!this.#visitValue(path, value)) this.#fixed.add(path);
      } else if (constants?.[path] !== 0 && mayTestTruth(readFunctionSource(fn), path)) {
        this.#fixed.add(path);
      }
    }
  }

  #listCaptures(fn: object): Capture[] {
    const hidden = new Map(this.#inspector.readHidden(fn));
    if (hidden.has("[[TargetFunction]]")) return [["a bound function", [...hidden.values()]]];
    const scopes = Array.from((hidden.get("[[Scopes]]") ?? []) as readonly Scope[]).slice(0, -1);
    if (scopes.length === 0) return [];
    const paths = findFreeVariables(readFunctionSource(fn), this.#inspector);
    if (paths === undefined) throw new SyntaxError("a function cannot be parsed");
    return paths.map(([name, ...properties]) =>
      narrow(name, scopes.find(({ object }) => name in object)?.object[name], properties),
    );
  }

  /** Notes the slots and functions in a value. Returns false if it has a 0 outside any slot. */
  #visitValue(name: string, value: Untyped): boolean {
    if (Object(value) !== value || types.isProxy(value)) return value !== 0;
    if (isInterned(value)) return !hasZero(value);
    if (this.#visited.has(value) || types.isTypedArray(value)) return true;
    if (++this.#objectCount > MAX_OBJECTS) throw new RangeError("too many objects");
    // Each holder of a frozen object needs a slot of its own.
    if (!Object.isFrozen(value)) this.#visited.add(value);
    if (types.isSet(value) || types.isMap(value)) return this.#visitCollection(name, value);
    const members = listDataMembers(value);
    const { kind, values, nameOf } = Object.fromEntries(members);
    if (kind === "instance") return true;
    if (Array.isArray(values) && typeof nameOf === "function")
      return !holdsId(value) || this.#visitValue(name, values);
    this.#visitCode(name, value);
    const withZeros = members.filter(([, member]) => !this.#visitValue(name, member));
    if (Object.isFrozen(value)) return withZeros.length === 0;
    for (const [key, member] of withZeros)
      this.#addSlot(name, createMemberSlot(value, key), [member]);
    return true;
  }

  #visitCollection(name: string, collection: Set<unknown> | Map<unknown, unknown>): true {
    const parts = [...collection.entries()].flat();
    const withZeros = parts.filter((part) => !this.#visitValue(name, part));
    if (withZeros.length > 0)
      this.#addSlot(name, createCollectionSlot(collection, new Set(withZeros)), withZeros);
    return true;
  }

  /** Visits a function, the methods and getters of an object or a class, and its private fields. */
  #visitCode(name: string, value: Untyped): void {
    const isFunction = typeof value === "function";
    if (isFunction) this.#functions.add(value);
    const holders = [value, ...listPrototypes(value)];
    if (isFunction && value.prototype) holders.push(value.prototype);
    for (const holder of holders)
      for (const member of Object.values(Object.getOwnPropertyDescriptors(holder))) {
        const fn = member.get ?? member.value;
        if (typeof fn === "function") this.#functions.add(fn);
      }
    if (holders.length === 1) return;
    for (const [field, hidden] of this.#inspector.readHidden(value))
      if (field.startsWith("#") && !this.#visitValue(name, hidden)) this.#fixed.add(name);
  }

  #addSlot(name: string, slot: Slot, replaced: readonly unknown[]): void {
    if (!replaced.every(isPlainData)) this.#fixed.add(name);
    else if (this.#slots.has(name)) this.#slots.get(name)?.push(slot);
    else this.#slots.set(name, [slot]);
  }
}

/** Lists the prototypes that an object has from classes, up to the first built-in one. */
const listPrototypes = (object: object): object[] => {
  const prototype = Object.getPrototypeOf(object);
  if (prototype === null || types.isProxy(prototype) || isNative(prototype)) return [];
  const constructor = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  return isNative(constructor) ? [] : [prototype, ...listPrototypes(prototype)];
};

/** Lists the members of an object without calling its getters. */
const listDataMembers = (object: object): [key: string, value: Untyped][] =>
  Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([, { enumerable, get }]) => enumerable && get === undefined)
    .map(([key, { value }]) => [key, value]);

/** Whether a copy can stand for the value. Only frozen parts are copied, and they have no cycles. */
const isPlainData = (value: unknown): boolean =>
  typeof value !== "object" ||
  value === null ||
  isInterned(value) ||
  (Object.isFrozen(value) && Object.values(value).every(isPlainData));
