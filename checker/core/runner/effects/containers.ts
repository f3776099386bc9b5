// The records, maps and lists of a working copy. Each reads a member from the engine's draft when
// the effect first asks for it, since engines memoize an effect by what it reads. Writes stay here
// until the effect has ended.

import { createProxyTarget, makePrintable } from "../../../../specs/language/inspect.ts";
import { hasMembers } from "../../../../specs/language/iterable.ts";
import { SpecError } from "../../../../specs/language/spec-error.ts";
import { IMMER_DRAFTABLE, isProbedName, toText } from "../../../../specs/language/strict.ts";
import { isMapMethod, readMapMethod } from "../../../../specs/language/types/map-methods.ts";
import { formatUnknown } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import type { ListSchema, MapSchema, SparseMapSchema, Untyped } from "../schema/schema.ts";
import { normalize } from "../schema/values.ts";
import {
  isSparseMember,
  type Keys,
  listKeys,
  noteAddedKey,
  readSparseMember,
  SORTED_KEYS,
  setKeyPresence,
  sortKeys,
} from "../state/sparse-map.ts";
import { IS_WORKING_COPY } from "../structured-clone.ts";
import { isLiteral, isObject, noteStored, SEARCH_METHODS } from "./checked-writes.ts";
import { Collection } from "./collections.ts";
import type { Arguments, Effect } from "./effect.ts";
import type { EffectRun } from "./effect-run.ts";
import { freezeProxyTarget, withCopyingLibraries } from "./libraries.ts";
import type { StateLocation } from "./state-location.ts";
import { type Origin, Value } from "./values.ts";
import { type Part, WorkingCopy } from "./working-copy.ts";

/** The working copy on which an effect is running. */
let runningCopy: WorkingCopy | undefined;

/**
 * Lets `read` look at a value that the running effect hands over, such as a message. As in the
 * method of a set, the parts of the state in it are replaced by their content.
 */
export const readHandedValue = <T>(value: unknown, read: (data: Untyped) => T): T => {
  const copy = runningCopy;
  if (copy === undefined) return read(value);
  return copy.inChecker(() => {
    const data = copy.toData(value);
    copy.run.addValueToLog(data);
    return read(data);
  });
};

/** Calls an effect on a working copy of `draft`, and then writes the changes to `draft`. */
export const callOnWorkingCopy = (
  run: EffectRun,
  effect: Effect,
  root: StateLocation,
  draft: unknown,
  args: Arguments,
): unknown => {
  const copy = new WorkingCopy(run);
  const state = openPart(copy, root, draft);
  copy.lostEdits.state = state;
  runningCopy = copy;
  try {
    const returned = withCopyingLibraries(() => copy.inSpec(() => effect(state.show(), args)));
    if (run.isStopped) return returned;
    copy.lostEdits.check();
    state.writeBack({ draft }, "draft");
    return returned;
  } finally {
    runningCopy = undefined;
    copy.finish();
  }
};

/** Returns the part for what the engine's draft holds at a location. */
const openPart = (copy: WorkingCopy, location: StateLocation, draft: unknown): Part => {
  if (location.isValue) return new Value(copy, location, draft, "draft");
  if (location.isCollection) return new Collection(copy, location, draft, false);
  return new Container(copy, location, draft, "draft");
};

/** Returns the part for a value that the effect stores. A part from another location is copied. */
const storePart = (
  copy: WorkingCopy,
  location: StateLocation,
  value: Untyped,
  origin: Origin,
): Part => {
  if (location.isValue) return new Value(copy, location, copy.storeValue(location, value), origin);
  const given = copy.parts.get(value);
  copy.run.addToLog(given?.location);
  // As in `s.node[n] = { ...s.node[n], term: 0 }`, which keeps the node's sets and lists.
  if (given?.location === location) return given;
  requireShape(location, value);
  if (location.isCollection) {
    const members = copy.toData(value);
    copy.run.addValueToLog(members);
    if (Array.isArray(value)) noteStored(value);
    return new Collection(copy, location, members, true);
  }
  // A draft would share an assigned list or map of values, so a later write to the original is refused.
  if (given instanceof Container && origin === "assigned" && location.holdsOnlyValues)
    given.copiedTo = location;
  copy.run.addOwnObject(value);
  const original = given ?? copy.findEditable(value);
  let source = value;
  if (original) source = copy.lostEdits.copy(original, location);
  else if (!isLiteral(value)) source = copyMembers(location, value);
  return new Container(copy, location, source, origin);
};

const requireShape = (location: StateLocation, value: Untyped): void => {
  const { type, path, names, hasNamedParts } = location;
  const isIterable = isObject(value) && hasMembers(value);
  const fits =
    type.kind === "list" ? Array.isArray(value) : hasNamedParts ? isObject(value) : isIterable;
  if (type.kind === "network")
    throw new SpecError(
      `${path} was replaced. A network is edited in place: use its methods, such as send or add.`,
    );
  if (!fits)
    throw new SpecError(`${path} is a ${type.kind}, and cannot be set to ${formatUnknown(value)}.`);
  if (!hasNamedParts) return;
  // As in `init`, only a literal is checked for more fields. A message may stand for a record.
  const isChecked = isLiteral(value) || type.kind === "map";
  const unknown = isChecked && Object.keys(value).find((name) => !location.at(name));
  if (unknown) throw location.createWriteError(unknown);
  const missing = location.isPartialMap ? [] : names.filter((name) => !Object.hasOwn(value, name));
  if (missing.length > 0)
    throw new SpecError(
      `${path} was assigned without ${missing.join(", ")}. Give every ${type.kind === "map" ? "key" : "field"}, or keep the others with a spread: { ...old, name: value }.`,
    );
};

const copyMembers = ({ type }: StateLocation, value: Untyped): object =>
  type.kind === "list" ? Array.from(value) : { ...value };

/** An object lists 0, 1, 2 and so on before its other keys, whatever order their type declares. */
const listObjectKeys = memoizeByObject(({ names }: StateLocation) =>
  Object.keys(Object.fromEntries(names.map((name) => [name, true]))),
);

const ARRAY_MEMBERS: Untyped = makePrintable([]);
const RECORD_PROTOTYPE: Untyped = makePrintable(
  Object.create(Object.prototype, {
    [IMMER_DRAFTABLE]: { value: true },
    [Symbol.toPrimitive]: { value: toText },
  }),
);

/** A record, map or list, and the handler of its proxy. */
class Container implements Part, ProxyHandler<object> {
  readonly location: StateLocation;
  /** Set once the effect has assigned this list or map to another location. */
  copiedTo: StateLocation | undefined;
  readonly #copy: WorkingCopy;
  readonly #origin: Origin;
  /** The engine's draft, or the assigned object. The effect may go on to change the latter. */
  #source: Untyped;
  /** Whether writes go to `#source` too. */
  #writesToSource = false;
  /** The members that were read or written, each with the value that it was made from. */
  readonly #members = new Map<string, { readonly part: Part; readonly given: unknown }>();
  /** For a list from the draft: its current length, and how many of its old elements are left. */
  #length = 0;
  #keptLength = 0;
  /** For a list from the draft: the number of calls of `#shift`, and how many took an old element. */
  #shifts = 0;
  #shiftsOfSource = 0;
  /** For a sparse map from the draft: its keys, with the changes so far. */
  #keys: Keys;
  #proxy: object;

  constructor(copy: WorkingCopy, location: StateLocation, source: Untyped, origin: Origin) {
    this.#copy = copy;
    this.location = location;
    this.#source = source;
    this.#origin = origin;
    this.#proxy = this.#createProxy();
    // The parts of the state in an assigned object are copied now, before they change.
    if (origin !== "draft") for (const name of this.#listNames()) this.#getMember(name);
    else if (location.isList) this.#length = this.#keptLength = source.length;
    else if (location.isSparse) this.#keys = source[SORTED_KEYS];
  }

  #createProxy(): object {
    const { isArray } = this.location;
    const proxy = new Proxy(createProxyTarget(isArray ? [] : this), this);
    this.#copy.parts.set(proxy, this);
    return proxy;
  }

  #getLength(): number {
    if (!this.location.isList) return this.location.names.length;
    return this.#origin === "draft" ? this.#length : this.#source.length;
  }

  #getKeys(): Keys {
    if (this.#origin === "draft") return this.#keys;
    return sortKeys(this.location.type as MapSchema, this.#source);
  }

  /** After a `shift`, an element is still filed under the index that it had before. */
  #toFirstName(name: string): string {
    return this.#shifts === 0 ? name : String(Number(name) + this.#shifts);
  }

  #listNames(): readonly string[] {
    if (this.location.isSparse)
      return [...new Set([...listKeys(this.#getKeys()).map(String), ...this.#members.keys()])];
    if (!this.location.isList) return this.location.names;
    const names: string[] = [];
    for (let i = 0; i < this.#getLength(); i++) names.push(String(i));
    return names;
  }

  #getMember(name: string): Part {
    const { isList } = this.location;
    const isDraft = this.#origin === "draft";
    const firstName = this.#toFirstName(name);
    const known = this.#members.get(firstName);
    if (isDraft && known !== undefined) return known.part;
    const isGone = isDraft
      ? isList && Number(name) >= this.#keptLength
      : !Object.hasOwn(this.#source, name);
    const given = isGone ? this.#getMissingEntry(known?.given) : this.#source[firstName];
    if (known !== undefined && Object.is(known.given, given)) return known.part;
    const location = this.location.at(name) as StateLocation;
    const part = isDraft
      ? openPart(this.#copy, location, given)
      : storePart(this.#copy, location, given, "nested");
    this.#members.set(firstName, { part, given });
    return part;
  }

  /** `known` is the result of an earlier call for the same key, if there was one. */
  #getMissingEntry(known: unknown): unknown {
    const { isPartialMap, isSparse, type } = this.location;
    if (isPartialMap) return null;
    return isSparse ? (known ?? (type as SparseMapSchema).createDefault()) : undefined;
  }

  #write(name: string, value: Untyped): void {
    const { path, isList } = this.location;
    const location = this.location.at(name);
    const isLength = isList && name === "length";
    if (location === undefined && !isLength) throw this.location.createWriteError(name);
    // A `push` of no elements only sets the length that the list has.
    if (this.copiedTo !== undefined && !(isLength && value === this.#getLength()))
      throw new SpecError(
        `the effect changes ${path} after it has assigned it to ${this.copiedTo.path}. In JavaScript both would change, but the state holds a copy. To move it, give ${path} a new value. To copy it, use a spread.`,
      );
    this.#copy.run.addValueToLog([path, name, isLength && value]);
    if (location !== undefined)
      this.#members.set(this.#toFirstName(name), {
        part: storePart(this.#copy, location, value, "assigned"),
        given: value,
      });
    if (this.location.isSparse && this.#origin !== "draft" && (this.#source[name] ?? null) === null)
      noteAddedKey();
    if (this.#origin !== "draft") this.#getWritableSource()[name] = value;
    else if (isLength) this.#resize(value);
    else if (isList) this.#length = Math.max(this.#length, Number(name) + 1);
    else if (this.location.isSparse)
      this.#keys = setKeyPresence(
        this.location.type as MapSchema,
        this.#keys,
        name,
        value !== null,
      );
  }

  /** The built-in method would move each remaining element, which a running node cannot afford. */
  #shift(): unknown {
    if (this.#length === 0) return undefined;
    const first = this.get(this, "0");
    this.#copy.runWrite(() => {
      this.#copy.run.addValueToLog([this.location.path, "shift"]);
      this.#members.delete(this.#toFirstName("0"));
      this.#shifts++;
      this.#length--;
      if (this.#keptLength === 0) return;
      this.#keptLength--;
      this.#shiftsOfSource++;
    });
    return first;
  }

  /**
   * Returns the object that takes the writes to an assigned container. After `s.list = own`,
   * `s.list.push(x)` changes `own`, as it does on a draft. A constant or a record is copied first.
   */
  #getWritableSource(): Untyped {
    if (this.#writesToSource) return this.#source;
    const isLinked = this.#origin === "assigned" && this.location.holdsOnlyValues;
    if (!isLinked || !this.#copy.run.isCreatedByEffect(this.#source)) {
      noteStored(this.#source);
      this.#source = copyMembers(this.location, this.#source);
    }
    this.#writesToSource = true;
    return this.#source;
  }

  #resize(length: number): void {
    for (let i = length; i < this.#length; i++) this.#members.delete(String(i + this.#shifts));
    this.#length = length;
    this.#keptLength = Math.min(this.#keptLength, length);
  }

  show(): object {
    return this.#proxy;
  }

  toData(): Untyped {
    const data: Untyped = this.location.isArray ? [] : {};
    for (const name of this.#listNames()) data[name] = this.#getMember(name).toData();
    return data;
  }

  holds(object: unknown): boolean {
    const isHeldAt = (name: string) => this.#members.get(name)?.part.holds?.(object);
    const names = this.#origin === "draft" ? [...this.#members.keys()] : this.#listNames();
    return object === this || names.some(isHeldAt);
  }

  writeBack(parent: Untyped, name: string): void {
    if (this.#origin === "draft") return this.#writeChanges(this.#source);
    // The keys that only the old map has get their default entry.
    if (this.location.isSparse) for (const key of Object.keys(parent[name])) this.#getMember(key);
    if (this.location.isList) parent[name] = this.toData();
    else for (const key of this.#listNames()) this.#getMember(key).writeBack(parent[name], key);
  }

  #writeChanges(draft: Untyped): void {
    for (let i = 0; i < this.#shiftsOfSource; i++) draft.shift();
    if (this.location.isList)
      for (const length of [this.#keptLength, this.#length])
        if (draft.length !== length) draft.length = length;
    for (const [name, { part }] of this.#members)
      part.writeBack(draft, this.#shifts === 0 ? name : String(Number(name) - this.#shifts));
  }

  // The rest are the traps of the proxy.

  get(_: object, name: string | symbol): unknown {
    const { location } = this;
    if (typeof name === "symbol" || location.at(name) === undefined)
      return this.#getInherited(name);
    return this.#copy.inChecker(() => {
      this.#copy.run.addToLog(location);
      this.#copy.run.addToLog(name);
      return this.#getMember(name).show();
    });
  }

  #getInherited(name: string | symbol): unknown {
    const { type, isArray, isList, isPartialMap, isSparse } = this.location;
    if (isSparse && name === SORTED_KEYS) return this.#getKeys();
    if (isSparse && isSparseMember(type as MapSchema, name))
      return readSparseMember(type as MapSchema, name, this.#proxy);
    if (name === "shift" && this.#origin === "draft" && (type as ListSchema).atMost === Infinity)
      return () => this.#shift();
    if (isArray && name === "length") return this.#getLength();
    if (isPartialMap && isMapMethod(name, type as MapSchema))
      return readMapMethod(type as MapSchema, name, this.#proxy);
    if (isArray && SEARCH_METHODS.has(name))
      return (sought: unknown, ...rest: unknown[]) => this.#search(name, sought, rest);
    const inherited = isArray ? ARRAY_MEMBERS : RECORD_PROTOTYPE;
    if (isList || typeof name === "symbol" || name in inherited || isProbedName(name))
      return inherited[name];
    throw this.location.createReadError(name);
  }

  /** `includes` and `indexOf` compare values by content, as they do on a draft. */
  #search(method: string | symbol, sought: unknown, rest: unknown[]): unknown {
    const element = this.location.at("0") as StateLocation;
    if (!element.isValue) return ARRAY_MEMBERS[method].call(this.#proxy, sought, ...rest);
    return this.#copy.inChecker(() =>
      this.toData()[method](normalize(element.schema, this.#copy.toData(sought)), ...rest),
    );
  }

  set(_: object, name: string | symbol, value: unknown): boolean {
    return this.#copy.runWrite(() => this.#write(String(name), value));
  }

  deleteProperty(target: object, name: string | symbol): boolean {
    return this.set(target, name, this.location.isPartialMap ? null : undefined);
  }

  #hasOwn(name: string | symbol): boolean {
    if (typeof name === "symbol" || this.location.at(name) === undefined) return false;
    if (!this.location.isList) return true;
    if (this.#origin !== "draft") return this.#source[name] !== undefined;
    const known = this.#members.get(this.#toFirstName(name));
    return known === undefined ? Number(name) < this.#keptLength : known.given !== undefined;
  }

  has(target: object, name: string | symbol): boolean {
    return this.#hasOwn(name) || name === IS_WORKING_COPY || name in target;
  }

  ownKeys(): string[] {
    if (this.location.isSparse)
      return this.location.isPartialMap
        ? listKeys(this.#getKeys()).map(String)
        : [...this.#listNames()];
    return this.location.isArray ? [...this.#listNames(), "length"] : listObjectKeys(this.location);
  }

  getOwnPropertyDescriptor(target: object, name: string | symbol): PropertyDescriptor | undefined {
    if (Object.hasOwn(target, name)) return Reflect.getOwnPropertyDescriptor(target, name);
    // A getter keeps `Object.keys` from counting as a read of every value.
    const accessor = { get: () => this.get(target, name), set() {} };
    return this.#hasOwn(name) ? { ...accessor, enumerable: true, configurable: true } : undefined;
  }

  getPrototypeOf(): object {
    return this.location.isArray ? Array.prototype : RECORD_PROTOTYPE;
  }

  /** The state must stay writable, so later reads get a new proxy. */
  preventExtensions(target: object): boolean {
    if (!Object.isExtensible(target)) return true;
    const frozen = this.#proxy;
    this.#proxy = this.#createProxy();
    return freezeProxyTarget(frozen, target);
  }

  defineProperty(target: object, name: string | symbol, member: PropertyDescriptor): boolean {
    return !Object.isExtensible(target) && Reflect.defineProperty(target, name, member);
  }
}
