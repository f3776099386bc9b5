// Lets a step edit a frozen state as if in place, and returns a new state that shares the rest.
//
// This is what immer's `produce` does, for plain data only. Immer copies every object that a step
// reads through, and a core reads far more than it writes. Here only a write makes a copy. Whatever
// goes beyond plain data is left to immer, which is also the reference in the tests.
import { current, isDraftable, isDraft as isImmerDraft, produce } from "immer";
import { UNCHANGED } from "./peek.ts";

type Container = Record<PropertyKey, unknown>;

/** Registered, because a protocol may be loaded with another copy of this module. */
const DRAFT = Symbol.for("quorate.core-draft");
/** Immer reads this before it does anything else with an object. */
const IMMER_STATE = Symbol.for("immer-state");

/** The status of one edit, shared by all of its drafts. */
interface Scope {
  isOver: boolean;
  needsImmer: boolean;
}

/** Returns the frozen state after the edit. It is `state` itself if nothing has changed. */
export type Editor = <T extends object>(state: T, edit: (draft: T) => void) => T;

export const editWithImmer: Editor = (state, edit) =>
  produce(state, (draft) => void edit(draft as typeof state));

/** The first edit that needs immer is run again with it, and later edits use it from the start. */
export const createEditor = (): Editor => {
  let needsImmer = false;
  return (state, edit) => {
    if (needsImmer || !Object.isFrozen(state)) return editWithImmer(state, edit);
    const scope: Scope = { isOver: false, needsImmer: false };
    const root = new Draft(scope, state as Container, undefined);
    try {
      edit(root.proxy as typeof state);
      if (!scope.needsImmer) return root.finish() as typeof state;
    } catch (error) {
      if (!scope.needsImmer) throw error;
    } finally {
      scope.isOver = true;
    }
    needsImmer = true;
    return editWithImmer(state, edit);
  };
};

const isObject = (value: unknown): value is Container =>
  typeof value === "object" && value !== null;

const findDraft = (value: Container) => value[DRAFT] as Draft | undefined;

/** Whether a value is a part of a state that an editor is editing. */
export const isDraft = (value: unknown): boolean =>
  isObject(value) && (findDraft(value) !== undefined || isImmerDraft(value));

/** Returns the current value of a draft, because a draft must not outlive its step. */
export const undraft = <T>(value: T): T => {
  if (!isObject(value)) return value;
  const draft = findDraft(value);
  if (draft !== undefined) return draft.snapshot() as T;
  return isImmerDraft(value) ? (current(value as object) as T) : value;
};

/** One object or array of the state during an edit, and the handler of its proxy. */
class Draft implements ProxyHandler<object> {
  declare readonly proxy: object;
  declare private readonly scope: Scope;
  declare private readonly base: Container;
  declare private readonly parent: Draft | undefined;
  /** `base`, until this object or one within it changes. From then on, a copy. */
  declare private latest: Container;
  /** The drafts of the parts that were read, and are still in their place. */
  declare private children: Map<PropertyKey, Draft> | undefined;
  /** The keys to which an object was assigned. It may contain drafts. */
  declare private assigned: PropertyKey[] | undefined;

  constructor(scope: Scope, base: Container, parent: Draft | undefined) {
    this.scope = scope;
    this.base = base;
    this.parent = parent;
    this.latest = base;
    this.children = undefined;
    this.assigned = undefined;
    // The target is not `base`, because a proxy must return the real parts of a frozen target.
    this.proxy = new Proxy(Array.isArray(base) ? ARRAY_TARGET : OBJECT_TARGET, this);
  }

  get(_: object, key: string | symbol): unknown {
    const latest = this.read();
    if (typeof key === "symbol") {
      if (key === DRAFT) return this;
      if (key === UNCHANGED) return latest === this.base ? latest : undefined;
      if (key === IMMER_STATE) this.requestImmer();
    }
    const value = latest[key];
    if (!isObject(value)) return value;
    const known = this.children?.get(key);
    if (known !== undefined) return known.proxy;
    // An object that this edit has assigned is not a part of the earlier state.
    if (latest !== this.base && value !== this.base[key]) return value;
    if (key === "__proto__" && !Object.hasOwn(latest, key)) return value;
    if (!this.canDraft(value)) return value;
    const child = new Draft(this.scope, value, this);
    (this.children ??= new Map()).set(key, child);
    return child.proxy;
  }

  set(_: object, key: string | symbol, value: unknown): boolean {
    const latest = this.read();
    const child = this.children?.get(key);
    if (child !== undefined) {
      if (value === child.proxy) return true;
      this.children?.delete(key);
    }
    if (Object.is(latest[key], value) && Object.hasOwn(latest, key)) return true;
    if (Array.isArray(latest)) {
      if (key === "length")
        for (let i = value as number; i < latest.length; i++) this.children?.delete(String(i));
      else if (!Number.isInteger(Number(key))) this.requestImmer();
    } else if (key === "__proto__") this.requestImmer();
    this.makeWritable()[key] = value;
    if (isObject(value)) (this.assigned ??= []).push(key);
    return true;
  }

  deleteProperty(target: object, key: string | symbol): boolean {
    const latest = this.read();
    if (Array.isArray(latest)) return this.set(target, key, undefined);
    this.children?.delete(key);
    return !(key in latest) || delete this.makeWritable()[key];
  }

  has(_: object, key: string | symbol): boolean {
    return key in this.read();
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.read());
  }

  getOwnPropertyDescriptor(_: object, key: string | symbol): PropertyDescriptor | undefined {
    const latest = this.read();
    const own = Reflect.getOwnPropertyDescriptor(latest, key);
    return (
      own && {
        value: this.children?.get(key)?.proxy ?? latest[key],
        writable: true,
        enumerable: own.enumerable === true,
        configurable: key !== "length" || !Array.isArray(latest),
      }
    );
  }

  getPrototypeOf(): object | null {
    return Object.getPrototypeOf(this.read());
  }

  defineProperty(): never {
    return this.requestImmer();
  }

  setPrototypeOf(): never {
    return this.requestImmer();
  }

  preventExtensions(): never {
    return this.requestImmer();
  }

  /** Returns the present value, which later writes do not change. */
  snapshot(): Container {
    if (this.latest === this.base) return this.base;
    const copy = copyShallowly(this.latest);
    for (const key of this.assigned ?? NO_KEYS)
      if (isObject(copy[key])) copy[key] = this.snapshotAssigned(copy[key]);
    this.children?.forEach((child, key) => {
      copy[key] = child.snapshot();
    });
    return copy;
  }

  /** Replaces the drafts within this object by their values, and freezes it. */
  finish(): Container {
    const { latest, children, assigned } = this;
    if (latest === this.base) return latest;
    // A draft that was assigned to a second place is finished twice.
    this.children = this.assigned = undefined;
    if (assigned !== undefined)
      for (const key of assigned)
        if (isObject(latest[key])) latest[key] = this.finishAssigned(latest[key], 0);
    children?.forEach((child, key) => {
      if (child.latest !== child.base) latest[key] = child.finish();
    });
    return Object.freeze(latest);
  }

  private snapshotAssigned(value: Container): Container {
    const draft = findDraft(value);
    if (draft !== undefined) return draft.snapshot();
    if (Object.isFrozen(value) || !this.canDraft(value)) return value;
    const copy = copyShallowly(value);
    for (const key of Object.keys(copy))
      if (isObject(copy[key])) copy[key] = this.snapshotAssigned(copy[key]);
    return copy;
  }

  private finishAssigned(value: Container, depth: number): Container {
    const draft = findDraft(value);
    if (draft !== undefined)
      return draft.scope === this.scope ? draft.finish() : this.requestImmer();
    if (Object.isFrozen(value) || !this.canDraft(value)) return value;
    if (depth > MAX_DEPTH) this.requestImmer();
    for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
      const part = value[key];
      if (!isObject(part)) continue;
      const finished = this.finishAssigned(part, depth + 1);
      if (finished !== part) value[key] = finished;
    }
    return Object.freeze(value);
  }

  /** Class instances are not copied, unless immer can draft them. */
  private canDraft(value: Container): boolean {
    if (Array.isArray(value)) return true;
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return true;
    return isDraftable(value) && this.requestImmer();
  }

  private read(): Container {
    if (this.scope.isOver)
      throw new TypeError(
        "This part of the state belongs to an earlier step. Read it from the node's state again.",
      );
    return this.latest;
  }

  private makeWritable(): Container {
    if (this.latest === this.base) {
      this.latest = copyShallowly(this.base);
      this.parent?.makeWritable();
    }
    return this.latest;
  }

  private requestImmer(): never {
    this.scope.needsImmer = true;
    throw new Error("This step is run again on a draft of immer.");
  }
}

/** Node prints the target of a proxy, so `console.log` would show an empty object. */
const OBJECT_TARGET = {
  [Symbol.for("nodejs.util.inspect.custom")](): unknown {
    return undraft(this);
  },
};
const ARRAY_TARGET = Object.assign([], OBJECT_TARGET);
const NO_KEYS: readonly PropertyKey[] = [];
/** A deeper value is probably a cycle. */
const MAX_DEPTH = 200;

const copyShallowly = (container: Container): Container => {
  // `slice` is slow on a frozen array.
  if (Array.isArray(container)) return [...container] as unknown as Container;
  if (Object.getPrototypeOf(container) !== null) return { ...container };
  const copy: Container = Object.create(null);
  for (const key in container) copy[key] = container[key];
  return copy;
};
