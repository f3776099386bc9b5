// A copy-on-write view of a state. It looks like the state and can be edited like it, but an edit
// goes to a private copy of the edited object. Nothing is copied for a read that edits nothing.
//
// A draft of immer cannot do this job: reading one entry of a dictionary would copy all of them.

type Collection = Map<unknown, unknown> | Set<unknown>;
type Method = (...args: unknown[]) => unknown;

/** Every view answers this key with the object that it shows. */
const ORIGINAL = Symbol("original");

/** Returns the object that a view shows, or the value itself if it is not a view. */
export const unwrapView = <T extends object>(value: T): T =>
  (value as { [ORIGINAL]?: T })[ORIGINAL] ?? value;

/** The views that one call has opened. */
export class StateViews {
  /** Each object has one view, so that an edit shows wherever the object appears. */
  readonly #views = new Map<unknown, unknown>();
  /** Whether an instance of a class was reached. Its methods may reject a view as `this`. */
  hasInstances = false;
  /** Whether such a class has private fields, which no view can show. */
  hasPrivateFields = false;

  /** Returns the view of a part of the state. */
  open<T>(value: T): T {
    if (typeof value !== "object" || value === null) return value;
    let view = this.#views.get(value);
    if (view === undefined) {
      view = this.#createView(value);
      this.#views.set(value, view);
    }
    return view as T;
  }

  /** Marks a value that the caller has stored. It is a view or its own, and so needs no view. */
  adopt<T>(value: T): T {
    if (typeof value === "object" && value !== null) this.#views.set(value, value);
    return value;
  }

  #createView(value: object): object {
    if (Array.isArray(value)) return new Proxy([], new ObjectView(value, this));
    const prototype: object | null = Object.getPrototypeOf(value);
    if (prototype === Map.prototype || prototype === Set.prototype)
      return new Proxy({}, new CollectionView(value as Collection, this));
    if (prototype === Date.prototype) return new Date(value as Date);
    if (prototype !== null && prototype !== Object.prototype) {
      this.hasInstances = true;
      this.hasPrivateFields ||= usesPrivateFields(prototype);
    }
    return new Proxy({}, new ObjectView(value, this));
  }
}

const privateFieldUse = new WeakMap<object, boolean>();

/** Private fields are invisible to reflection, so this looks at the source of the class. */
const usesPrivateFields = (prototype: object | null): boolean => {
  if (prototype === null) return false;
  let result = privateFieldUse.get(prototype);
  if (result === undefined) {
    result =
      /\bthis\.#/.test(String(prototype.constructor)) ||
      usesPrivateFields(Object.getPrototypeOf(prototype));
    privateFieldUse.set(prototype, result);
  }
  return result;
};

/**
 * The proxy's target is an empty stand-in, because a proxy must report the real fields of a frozen
 * target, and not views of them.
 */
class ObjectView implements ProxyHandler<object> {
  readonly #original: object;
  readonly #views: StateViews;
  /** The original, until the first edit replaces it with a copy. */
  #current: object;

  constructor(original: object, views: StateViews) {
    this.#original = original;
    this.#current = original;
    this.#views = views;
  }

  get(_: object, key: PropertyKey, view: object): unknown {
    if (key === ORIGINAL) return this.#original;
    return this.#views.open(Reflect.get(this.#current, key, view));
  }

  has(_: object, key: PropertyKey): boolean {
    return key in this.#current;
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.#current);
  }

  getPrototypeOf(): object | null {
    return Object.getPrototypeOf(this.#current);
  }

  getOwnPropertyDescriptor(target: object, key: PropertyKey): PropertyDescriptor | undefined {
    const field = Reflect.getOwnPropertyDescriptor(this.#current, key);
    if (field === undefined) return undefined;
    field.configurable = key !== "length" || !Array.isArray(target);
    if ("value" in field) {
      field.value = this.#views.open(field.value);
      field.writable = true;
    }
    return field;
  }

  set(_: object, key: PropertyKey, value: unknown, view: object): boolean {
    // This calls a setter with the view as `this`, and otherwise ends in `defineProperty`.
    return Reflect.set(this.#ensureCopy(), key, value, view);
  }

  defineProperty(_: object, key: PropertyKey, field: PropertyDescriptor): boolean {
    this.#views.adopt(field.value);
    return Reflect.defineProperty(this.#ensureCopy(), key, field);
  }

  deleteProperty(_: object, key: PropertyKey): boolean {
    return Reflect.deleteProperty(this.#ensureCopy(), key);
  }

  preventExtensions(): boolean {
    throw new UnsupportedByViewError();
  }

  #ensureCopy(): object {
    const original = this.#original;
    if (this.#current !== original) return this.#current;
    if (Array.isArray(original)) return (this.#current = original.slice());
    const fields = Object.getOwnPropertyDescriptors(original);
    for (const field of Object.values(fields))
      Object.assign(field, { configurable: true }, "value" in field && { writable: true });
    return (this.#current = Object.create(Object.getPrototypeOf(original), fields));
  }
}

/** A caller did something, such as freezing, that only a real copy of the state allows. */
export class UnsupportedByViewError extends Error {}

/** A Map or a Set. Their methods reject a proxy as `this`, so this class supplies its own. */
class CollectionView implements ProxyHandler<object> {
  readonly #original: Collection;
  readonly #views: StateViews;
  /** Holds views. It is made for any method that could edit, and for a lookup by object. */
  #copy: Collection | undefined;

  constructor(original: Collection, views: StateViews) {
    this.#original = original;
    this.#views = views;
  }

  getPrototypeOf(): object {
    return Object.getPrototypeOf(this.#original);
  }

  has(_: object, key: PropertyKey): boolean {
    return key in this.#original;
  }

  get(_: object, key: PropertyKey, view: object): unknown {
    if (key === ORIGINAL) return this.#original;
    const member: unknown = Reflect.get(this.#copy ?? this.#original, key);
    if (typeof member !== "function" || key === "constructor") return member;
    return (...args: unknown[]) => {
      const result = this.#call(member as Method, args);
      return result !== undefined && result === this.#copy ? view : result;
    };
  }

  #call(method: Method, args: unknown[]): unknown {
    const original = this.#original;
    if (this.#copy === undefined) {
      const { name } = method;
      if ((name === "get" || name === "has") && typeof args[0] !== "object")
        return this.#views.open(method.apply(original, args));
      if (name === "keys" || name === "values" || name === "entries")
        return this.#openEach(method.call(original) as Iterable<unknown>, name === "entries");
      const entries = this.#openEach(original, original instanceof Map);
      this.#copy = original instanceof Map ? new Map(entries as never) : new Set(entries);
    }
    return method.apply(this.#copy, args);
  }

  *#openEach(items: Iterable<unknown>, arePairs: boolean): Iterable<unknown> {
    const open = (value: unknown): unknown => this.#views.open(value);
    for (const item of items) yield arePairs ? (item as unknown[]).map(open) : open(item);
  }
}
